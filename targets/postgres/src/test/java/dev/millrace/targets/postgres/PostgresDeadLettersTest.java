package dev.millrace.targets.postgres;

import dev.millrace.sql.DeadLetterCases;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;

@NeedsServers
@GuardsData
class PostgresDeadLettersTest extends DeadLetterCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }
}
