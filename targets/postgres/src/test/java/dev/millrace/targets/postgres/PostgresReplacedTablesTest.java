package dev.millrace.targets.postgres;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.ReplacedTableCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;

@NeedsServers
@GuardsData
class PostgresReplacedTablesTest extends ReplacedTableCases {
  private final FreshDatabase place = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return place;
  }

  @Override
  protected void restore(String table) {
    execute(
        "CREATE TABLE dump (LIKE %1$s INCLUDING ALL); INSERT INTO dump TABLE %1$s; DROP TABLE %1$s; ALTER TABLE dump RENAME TO %1$s"
            .formatted(table));
  }

  @Override
  protected void vacuum() {
    execute("VACUUM FULL orders, orders__items");
  }
}
