package dev.millrace.targets.postgres;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.FreshnessCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;

@NeedsServers
@GuardsData
class PostgresFreshnessTest extends FreshnessCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected String rejectWritesSql() {
    return """
    CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql
      AS 'BEGIN RAISE insufficient_privilege; END';
    CREATE TRIGGER refuse BEFORE INSERT ON orders EXECUTE FUNCTION refuse()
    """;
  }

  @Override
  protected FreshDatabase place() {
    return schema;
  }
}
