package dev.millrace.targets.postgres;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.postgres.transaction.LockBudget;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

/** Publications, locks, and the size of the lock table. */
@NeedsServers
@GuardsData
class PostgresServerSettingsTest extends ColumnFixture {
  private final PostgresSchema schema = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return schema;
  }

  @Test
  void continuesAHistoryThatBecomesPublished() {
    open(settings("{history: true}"));
    deliver(order("{_id: 1, n: 1}"));
    execute("CREATE PUBLICATION %s FOR TABLE orders_history".formatted(schema.name()));
    try {
      deliver(order("{_id: 1, n: 2}"));
    } finally {
      execute("DROP PUBLICATION " + schema.name());
    }
    assertThat(lines("SELECT n FROM orders_history ORDER BY n")).containsExactly("1", "2");
  }

  @Test
  void altersNoExistingHistoryForAnUnrelatedPublication() {
    String identity = "SELECT relreplident FROM pg_class WHERE oid = 'orders_history'::regclass";
    open(settings("{history: true}"));
    execute("CREATE PUBLICATION " + schema.name());
    try {
      deliver(order("{_id: 1, n: 1}"));
      assertThat(lines(identity)).containsExactly("f");
      execute("ALTER TABLE orders_history REPLICA IDENTITY DEFAULT");
      restart(settings("{history: true}"));
      assertThat(lines(identity)).containsExactly("d");
    } finally {
      execute("DROP PUBLICATION " + schema.name());
    }
  }

  /** A lasting lock leads to a new connection, and only then to a suspension. */
  @Test
  void startsWhileTheTablesOfACollectionAreLocked() throws SQLException {
    TableOptions related = settings("{history: true, child_tables: ['items']}");
    open(related);
    deliver(order("{_id: 1, items: [{n: 1}]}"));
    try (Connection other = schema.connect()) {
      other.setAutoCommit(false);
      Queries.execute(other, "LOCK TABLE orders, orders_history, orders__items");

      restart(related);
    }

    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void compressesWithLz4IfTheServerHasIt() {
    open(settings("{}"));
    deliver(order("{_id: 1, note: '%s'}".formatted("x".repeat(5_000))));

    assertThat(lines("SELECT pg_column_compression(document) FROM orders"))
        .isEqualTo(
            lines(
                "SELECT min(method) FROM pg_settings, unnest(enumvals) method WHERE name = 'default_toast_compression'"));
  }

  @Test
  void wideRowOfShortValuesThatLz4CompressesIsNotRejected() {
    StringBuilder document = new StringBuilder("{_id: 1");
    for (int i = 0; i < 430; i++) {
      document.append(", f%d: 'abcd%s'".formatted(i, "x".repeat(24)));
    }
    open(settings("{max_columns: 500}"));
    deliver(order(document + "}"));

    assertThat(lines("SELECT id FROM orders")).containsExactly("1");
  }

  @Test
  void endsABatchBeforeItsTablesFillTheLockTable() {
    open(settings("{history: true}"));
    Parcel parcel = sink.newParcel();
    while (!parcel.isFull()) {
      parcel.add(source.created(new Namespace("shop", "c" + parcel.changes())));
    }
    int locks =
        Integer.parseInt(lines("SHOW max_connections").getFirst())
            * Integer.parseInt(lines("SHOW max_locks_per_transaction").getFirst());
    assertThat(parcel.changes()).isBetween(2, locks / 20);
  }

  @Test
  void forgetsAReductionWhenTheLockTableGrows() {
    LockBudget budget = new LockBudget(schema.name());
    budget.fitInto(40);
    budget.exceeded();
    budget.fitInto(4000);
    assertThat(budget.tables()).isEqualTo(200);
  }

  @Test
  void triesFewerTablesAfterTheLockTableWasFull() throws SQLException {
    LockBudget first = new LockBudget(schema.name());
    LockBudget next = new LockBudget(schema.name());
    try (Connection connection = schema.connect()) {
      first.read(connection);
      first.exceeded();
      next.read(connection);
    }
    assertThat(next.tables()).isEqualTo(first.tables() / 2);
  }
}
