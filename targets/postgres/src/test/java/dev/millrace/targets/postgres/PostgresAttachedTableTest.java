package dev.millrace.targets.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sql.AttachedTableCases;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.targets.postgres.dialect.PostgresAttachments;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@SystemTest
class PostgresAttachedTableTest extends AttachedTableCases {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  private List<String> attachments() throws SQLException {
    try (Connection connection = schema.connect()) {
      return PostgresAttachments.of(connection, schema.name(), "orders", List.of());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE MATERIALIZED VIEW one AS SELECT id FROM orders",
        "CREATE TABLE notes (about TEXT REFERENCES orders)",
        "CREATE RULE one AS ON DELETE TO orders DO ALSO NOTIFY deleted",
        "CREATE POLICY one ON orders",
        "CREATE PUBLICATION one FOR TABLE orders",
        "CREATE STATISTICS one ON id, version FROM orders",
        "ALTER TABLE orders ADD COLUMN note TEXT",
        "ALTER TABLE orders ADD CHECK (id <> '')",
        "ALTER TABLE orders ENABLE ROW LEVEL SECURITY",
        "ALTER TABLE orders SET (fillfactor = 50)",
        "ALTER TABLE orders REPLICA IDENTITY FULL",
        "COMMENT ON COLUMN orders.id IS 'the _id'",
        "GRANT SELECT ON orders TO pg_monitor",
        "GRANT SELECT (id) ON orders TO PUBLIC",
        "REVOKE UPDATE ON orders FROM CURRENT_USER",
        "ALTER TABLE orders OWNER TO pg_monitor",
      })
  void findsWhatAPersonAttached(String statement) throws SQLException {
    execute("DROP VIEW revenue");
    execute("DROP INDEX by_version");
    assertThat(attachments()).isEmpty();
    execute(statement);
    assertThat(attachments()).isNotEmpty();
  }

  @Test
  void ignoresPrivilegesThatEveryNewTableGets() throws SQLException {
    execute(
        "ALTER DEFAULT PRIVILEGES IN SCHEMA %s GRANT SELECT ON TABLES TO pg_monitor"
            .formatted(schema.name()));
    execute("DROP VIEW revenue");
    deliver(source.drop(ORDERS));
    execute("DROP TABLE orders");
    execute("DELETE FROM millrace_collections");
    deliver(source.insert(ORDERS, doc(1, "a")));
    assertThat(lines("SELECT has_table_privilege('pg_monitor', 'orders', 'SELECT')"))
        .containsExactly("t");
    assertThat(attachments()).isEmpty();
    execute("REVOKE SELECT ON orders FROM pg_monitor");
    assertThat(attachments()).containsExactly("privileges of pg_monitor");
  }

  @Test
  void storesRowsThatOtherTablesReferToAsDeadLetters() {
    execute("CREATE TABLE notes (about TEXT REFERENCES orders)");
    execute("INSERT INTO notes VALUES ('1')");
    deliver(source.drop(ORDERS), source.insert(ORDERS, doc(3, "b")));
    assertHolds(ORDERS, "1|a", "3|b");
    assertThat(lines("SELECT collection_name, id, document FROM millrace_dead_letters"))
        .containsExactly("orders|1|null");
    deliver(source.insert(ORDERS, doc(1, "again")));
    assertHolds(ORDERS, "1|again", "3|b");
    assertThat(lines("SELECT id FROM millrace_dead_letters")).isEmpty();
  }

  @Test
  void keepsTheNumbersOfAnIdentityColumnThroughOut() {
    execute("ALTER TABLE orders ADD COLUMN number bigint GENERATED ALWAYS AS IDENTITY");
    List<String> numbers = lines("SELECT number FROM orders WHERE id = '2'");
    Namespace out = new Namespace("shop", "tmp.agg_out.2");
    deliver(source.insert(out, doc(2, "b")), source.rename(out, ORDERS));

    assertHolds(ORDERS, "2|b");
    assertThat(lines("SELECT number FROM orders")).isEqualTo(numbers);
  }
}
