package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tables of other programs in a SQL database. */
abstract class SqlOccupiedTableCases extends OccupiedTableCases {
  abstract Connection connect() throws SQLException;

  /** The program's versions sort above Millrace's. */
  @Override
  void plant(String table) throws SQLException {
    execute(
        "CREATE TABLE %s (id TEXT PRIMARY KEY, document JSON, version TEXT)".formatted(table),
        "INSERT INTO %s VALUES ('1', '{}', 'v2'), ('100', '{}', 'v2')".formatted(table));
  }

  @Override
  List<String> planted(String table) throws SQLException {
    try (Connection target = connect()) {
      return Queries.texts(
          target,
          "SELECT id || CAST(document AS TEXT) || version FROM %s ORDER BY id".formatted(table));
    }
  }

  void execute(String... statements) throws SQLException {
    try (Connection target = connect()) {
      for (String sql : statements) {
        Queries.execute(target, sql);
      }
    }
  }

  @Test
  void anEmptyTableOfTheUserNeedsNoConsent() throws Exception {
    plant("orders");
    insert("orders", 0, 3);
    Neighbour shop = pipeline("", "", "").start();
    shop.awaitSuspended("orders");

    execute("DELETE FROM orders");
    shop.requestSnapshot("orders");

    shop.awaitRows("orders", 3).awaitConsistent();
  }

  @Test
  void aTableStaysThePipelinesWhileAnyRecordNamesIt() throws Exception {
    insert("orders", 0, 3);
    Neighbour shop = pipeline("", "", "").start().awaitConsistent();
    shop.close();
    execute("DELETE FROM millrace_state", "DELETE FROM millrace_collections");
    insert("orders", 3, 4);
    shop.start().awaitRows("orders", 4).awaitConsistent().close();

    execute("DELETE FROM millrace_state", "DELETE FROM millrace_owners");

    assertThat(shop.start().awaitSuspended("orders")).contains("table orders", "--overwrite");
    assertThat(shop.start().awaitSuspended("orders")).contains("table orders", "--overwrite");
  }

  @Test
  void addingTheMissingColumnsIsNoConsent() throws Exception {
    execute("CREATE TABLE orders (id TEXT PRIMARY KEY)", "INSERT INTO orders VALUES ('1')");
    insert("orders", 0, 3);
    insert("users", 0, 1);
    Neighbour shop = pipeline("", "", "").start();
    assertThat(shop.awaitSuspended("orders")).contains("document");

    execute(
        "ALTER TABLE orders ADD COLUMN document JSON DEFAULT '{}'",
        "ALTER TABLE orders ADD COLUMN version TEXT DEFAULT 'v2'");
    shop.requestSnapshot("orders");

    Neighbourhood.patiently().until(() -> shop.awaitSuspended("orders").contains("--overwrite"));
    awaitDelivery(shop.start());
    assertThat(planted("orders")).containsExactly("1{}v2");
  }

  @Test
  void aHistoryMakesTheWholePipelineWait() throws Exception {
    plant("orders");
    Neighbour shop = pipeline("", ", collections: {orders: {history: true}}", "").start();

    insert("orders", 0, 1);

    assertThat(shop.awaitStopped().message()).contains("table orders", "The whole pipeline waits");
  }
}
