package dev.millrace.targets.postgres;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.SoftDeletesCases;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;

@NeedsServers
@SystemTest
class PostgresSoftDeletesTest extends SoftDeletesCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }
}
