package dev.millrace.targets.postgres;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.SqlCopyCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;

@NeedsServers
@GuardsData
class PostgresCopyTest extends SqlCopyCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }
}
