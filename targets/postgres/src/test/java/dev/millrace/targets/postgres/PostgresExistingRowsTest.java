package dev.millrace.targets.postgres;

import dev.millrace.sql.ExistingRowsCases;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;

@NeedsServers
@GuardsData
class PostgresExistingRowsTest extends ExistingRowsCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }
}
