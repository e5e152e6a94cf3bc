package dev.millrace.targets.postgres;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.TableViewCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;

@NeedsServers
@GuardsData
class PostgresTableViewTest extends TableViewCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }
}
