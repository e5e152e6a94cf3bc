package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.SqlSink;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables of MongoDB's temporary collections, if an event trigger customizes each new table. */
@NeedsServers
@SystemTest
class TemporaryTablesTest extends ColumnFixture {
  private static final Namespace OUT = new Namespace("shop", "tmp.agg_out.1");
  private static final BsonDocument ORDER = BsonDocument.parse("{_id: 1, items: [{n: 1}]}");

  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @AfterEach
  void dropEventTrigger() {
    execute("DROP EVENT TRIGGER IF EXISTS " + schema.name());
  }

  /** In the statement, {@code %s} stands for the new table. */
  private void onEachNewTable(String statement) {
    execute(
        """
        CREATE FUNCTION customize() RETURNS event_trigger LANGUAGE plpgsql AS $$
        DECLARE made text;
        BEGIN
          FOR made IN SELECT object_identity FROM pg_event_trigger_ddl_commands()
              WHERE object_type = 'table' AND schema_name = '%s' LOOP
            EXECUTE format($sql$%s$sql$, made);
          END LOOP;
        END $$
        """
            .formatted(schema.name(), statement));
    execute(
        "CREATE EVENT TRIGGER %s ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION customize()"
            .formatted(schema.name()));
  }

  private List<String> tables() {
    return schema.tables().stream().filter(it -> !it.startsWith("millrace_")).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER TABLE %s ENABLE ROW LEVEL SECURITY",
        "CREATE POLICY one ON %s USING (version <> '')",
        "GRANT SELECT ON %s TO pg_monitor",
        "ALTER TABLE %s OWNER TO pg_monitor",
        "ALTER TABLE %s ADD COLUMN number BIGSERIAL, ADD CHECK (version <> '')",
        "ALTER TABLE %s ADD COLUMN size INT GENERATED ALWAYS AS (length(version)) STORED"
      })
  void dropsThemAndKeepsTheTableOfTheResult(String statement) {
    open(settings("{}"));
    onEachNewTable(statement);
    deliver(source.insert(OUT, ORDER), source.rename(OUT, ORDERS));
    List<String> table = lines("SELECT 'orders'::regclass::oid");

    Namespace next = new Namespace("shop", "tmp.mr.orders_2");
    deliver(source.insert(next, BsonDocument.parse("{_id: 2}")));
    deliver(source.rename(next, ORDERS));

    assertThat(tables()).containsExactly("orders");
    assertThat(lines("SELECT 'orders'::regclass::oid")).isEqualTo(table);
    assertThat(lines("SELECT id FROM orders")).containsExactly("2");
    assertThat(lines("SELECT table_name FROM millrace_collections")).containsExactly("orders");
  }

  @Test
  void dropsThoseOfAFailedRunWithTheirChildTables() {
    open(settings("{child_tables: ['items']}"));
    onEachNewTable("ALTER TABLE %s ENABLE ROW LEVEL SECURITY");
    deliver(source.insert(OUT, ORDER), source.insert(ORDERS, ORDER));
    assertThat(tables()).hasSize(4);

    deliver(source.drop(OUT), source.drop(ORDERS));

    assertThat(tables()).containsExactlyInAnyOrder("orders", "orders__items");
  }

  @Test
  void keepsOneThatAViewUses() {
    open(settings("{}"));
    deliver(source.insert(OUT, ORDER));
    execute("CREATE VIEW seen AS SELECT id FROM \"tmp.agg_out.1\"");

    deliver(source.rename(OUT, ORDERS));

    assertThat(lines("SELECT id FROM seen")).isEmpty();
    assertThat(lines("SELECT id FROM orders")).containsExactly("1");
    assertThat(((SqlSink) sink).parts().postponing().orElseThrow().postponedChanges()).isEmpty();
  }
}
