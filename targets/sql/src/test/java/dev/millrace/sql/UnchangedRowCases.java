package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.SnapshotMarkers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Millrace writes what has changed, and a sweep keeps the rows that were not written for that
 * reason.
 */
public abstract class UnchangedRowCases extends ColumnFixture {
  private static final String A =
      "{_id: 'a', n: 1.5, ok: true, at: {$date: '2026-01-01T00:00:00Z'}, bytes: {$binary: {base64: 'AAE=', subType: '00'}}, o: {b: 1, a: 2}, items: [1, 2]}";
  private static final String B = "{_id: 'b', n: 2, ok: 'a mismatch'}";
  private static final String C = "{_id: 'c', n: 3}";
  private static final String RELATED = "{child_tables: ['items'], history: true}";

  private void fill(TableOptions options) {
    open(options);
    deliver(order(A));
    deliver(order(B), order(C));
  }

  private Generation begin(String... found) {
    source.created(new Namespace("shop", "later"));
    Generation snapshot = source.generation();
    deliver(SnapshotMarkers.reset(ORDERS, snapshot));
    read(snapshot, found);
    return snapshot;
  }

  private void read(Generation snapshot, String... found) {
    deliver(
        Stream.of(found)
            .map(it -> source.read(ORDERS, BsonDocument.parse(it), snapshot))
            .toArray(Change[]::new));
  }

  private void sweep(Generation snapshot) {
    deliver(SnapshotMarkers.swept(ORDERS, snapshot));
  }

  private List<String> ids() {
    assertThat(sink.parts().suspended()).isEmpty();
    return lines("SELECT id FROM orders ORDER BY id");
  }

  /** Logs each written row of these tables in table {@code writes}. */
  private void logWrites(String... tables) {
    execute("CREATE TABLE writes (what TEXT)");
    boolean isSqlite = place().dialect().code("").contains("SQLITE");
    if (!isSqlite) {
      execute(
          "CREATE FUNCTION log_write() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO %s VALUES (TG_OP); RETURN NULL; END'"
              .formatted(place().dialect().quoted("writes")));
    }
    for (String table : tables) {
      for (String operation : List.of("INSERT", "UPDATE", "DELETE")) {
        String action =
            isSqlite
                ? "BEGIN INSERT INTO writes VALUES ('" + operation + "'); END"
                : "EXECUTE FUNCTION log_write()";
        execute(
            "CREATE TRIGGER %1$s_%2$s AFTER %2$s ON %1$s FOR EACH ROW %3$s"
                .formatted(table, operation, action));
      }
    }
  }

  private List<String> writes() {
    assertThat(sink.parts().suspended()).isEmpty();
    return lines("SELECT what FROM writes ORDER BY 1");
  }

  private void assertNoNotes() {
    assertThat(lines("SELECT id FROM millrace_unchanged_rows")).isEmpty();
    assertThat(lines("SELECT format FROM millrace_state")).containsExactly("2");
  }

  @Test
  void usesTheTablesOfSweepsOnlyForASnapshotThatFindsRows() {
    open(settings("{}"));
    sweep(begin(A, B));
    for (String table : List.of("sweeps", "unchanged_rows", "related_tables", "state_parts")) {
      if (place().dialect().mayReplicateWithoutDdl() && !table.equals("related_tables")) {
        assertThat(lines("SELECT * FROM millrace_" + table)).isEmpty();
      } else {
        assertThatThrownBy(() -> lines("SELECT * FROM millrace_" + table))
            .hasStackTraceContaining("millrace_" + table);
      }
    }
    sweep(begin(A));
    assertThat(lines("SELECT count(*) FROM millrace_sweeps")).containsExactly("1");
    assertThat(ids()).hasSize(1);
  }

  @Test
  void writesNothingInASnapshotOfUnchangedDocuments() {
    fill(settings(RELATED));
    logWrites("orders", "orders__items", "orders_history");
    sweep(begin(A, B, C));
    assertThat(writes()).isEmpty();
    assertThat(((SqlSink) sink).missingValues())
        .isEqualTo(Map.of(ORDERS, Map.of(MissingField.of("ok"), 1L)));
    assertNoNotes();
  }

  @Test
  void keepsUnchangedRowsAcrossARestartAndARepeatedSweep() {
    fill(TableOptions.USUAL);
    logWrites("orders");
    Generation snapshot = begin(A);
    restart(TableOptions.USUAL);
    assertThat(lines("SELECT format FROM millrace_state")).containsExactly("3");
    read(snapshot, A, B);
    sweep(snapshot);
    sweep(snapshot);
    assertThat(ids()).containsExactly("a", "b");
    assertThat(writes()).containsExactly("DELETE");
  }

  @Test
  void removesARowThatOnlyAnAbandonedSnapshotHasFound() {
    fill(settings("{}"));
    begin(A, B);
    sweep(begin(B, C));
    assertThat(ids()).containsExactly("b", "c");
  }

  @Test
  void completesASnapshotThatBeganWithoutNotes() {
    fill(settings("{}"));
    sweep(begin(A, B, C));
    deliver(order(C));
    Generation snapshot = source.generation();
    read(snapshot, A, B);
    sweep(snapshot);
    assertThat(ids()).containsExactly("a", "b");
  }

  @Test
  void keepsUnchangedRowsIfTheListOfSweepsIsLost() {
    fill(settings("{}"));
    Generation snapshot = begin(A);
    execute("DELETE FROM millrace_sweeps");
    read(snapshot, B);
    sweep(snapshot);
    assertThat(ids()).containsExactly("a", "b");
  }

  @Test
  void removesNothingAndAsksForASnapshotIfTheNotesAreLost() {
    fill(settings("{}"));
    Generation snapshot = begin(A);
    execute("DELETE FROM millrace_unchanged_rows");
    read(snapshot, B);
    sweep(snapshot);
    assertThat(lines("SELECT id FROM orders")).hasSize(3);
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }

  private void emptyBothTables() {
    execute("DELETE FROM millrace_sweeps");
    execute("DELETE FROM millrace_unchanged_rows");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removesNothingUntilTheNextSnapshotIfBothTablesAreEmptied(boolean restarts) {
    fill(settings("{}"));
    Generation snapshot = begin(A);
    emptyBothTables();
    if (restarts) {
      restart(settings("{}"));
    }
    read(snapshot, B);
    sweep(snapshot);

    assertThat(lines("SELECT id FROM orders")).hasSize(3);
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);

    sweep(begin(A, B));
    assertThat(ids()).containsExactly("a", "b");
    assertNoNotes();
  }

  @Test
  void noticesThatBothTablesWereEmptiedAfterOtherSnapshotsHaveEnded() {
    Namespace filled = new Namespace("shop", "filled");
    Namespace empty = new Namespace("shop", "empty");
    fill(settings("{}"));
    deliver(source.update(filled, BsonDocument.parse(C)));
    Generation snapshot = begin(A, B);
    emptyBothTables();

    Parcel batch = sink.newParcel();
    for (Namespace other : List.of(filled, empty)) {
      batch.add(SnapshotMarkers.reset(other, snapshot));
      batch.add(SnapshotMarkers.swept(other, snapshot));
    }
    CopyState ordersPending =
        CopyState.NEW.with(Map.of(ORDERS, CollectionCopy.pending(null, snapshot, true)));
    batch.send(source.checkpoint(TERM).with(ordersPending)).await();
    sweep(snapshot);

    assertThat(lines("SELECT id FROM orders")).hasSize(3);
    assertThat(lines("SELECT id FROM filled")).isEmpty();
    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS);
  }

  @Test
  void sweepsRightAfterARenameDuringASnapshot() {
    Namespace other = new Namespace("shop", "other");
    fill(settings("{}"));
    begin(A, B);
    deliver(source.rename(ORDERS, other));
    assertNoNotes();
    deliver(source.rename(other, ORDERS));
    sweep(begin(B, C));
    assertThat(ids()).containsExactly("b", "c");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "n = 7",
        "ok = NULL",
        "document = '{}'",
        "_mismatches = '{}'",
        "changed_at = NULL",
        "deleted_at = '2001-01-01'",
        "version = ''"
      })
  void repairsARowThatAUserChanged(String change) {
    fill(settings("{soft_deletes: true}"));
    String row =
        "SELECT n, ok, document, _mismatches, changed_at IS NULL, deleted_at, length(version) FROM orders WHERE id = 'a'";
    List<List<String>> before = new Reading(place()).query(row);
    execute("UPDATE orders SET " + change + " WHERE id = 'a'");
    sweep(begin(A, B));
    assertThat(new Reading(place()).query(row)).isEqualTo(before);
    assertThat(lines("SELECT id FROM orders WHERE deleted_at IS NOT NULL")).containsExactly("c");
  }

  @Test
  void writesANumberThatDiffersOnlyInItsDigits() {
    open(settings("{}"));
    deliver(order("{_id: 'a', n: {$numberDecimal: '1.5'}}"));
    sweep(begin("{_id: 'a', n: {$numberDecimal: '1.50'}}"));
    assertThat(lines("SELECT document FROM orders").getFirst()).contains("1.50");
  }

  @Test
  void namesOnlyKeptRowsInTheWarningOfPrivateValues() {
    TableOptions options = settings("{}");
    fill(options);
    restart(options.with(options.columns().with(ColumnSetup.hiding("secret"))));
    deliver(new Change.Swept(ORDERS, begin(A, B), true));
    String condition =
        ((SqlSink) sink)
            .columnWarnings()
            .toString()
            .replaceAll(".*orders WHERE (.*?) can have clear.*", "$1");
    assertThat(lines("SELECT id FROM orders WHERE " + condition)).containsExactly("c");
  }

  @Test
  void repairsTheChildRowsOfAnUnchangedRow() {
    fill(settings(RELATED));
    execute("UPDATE orders__items SET value = 9 WHERE position = 1");
    execute("INSERT INTO orders__items (parent_id, position) VALUES ('a', -1), ('a', 5), ('b', 0)");
    sweep(begin(A, B, C));
    assertThat(lines("SELECT value FROM orders__items ORDER BY position"))
        .containsExactly("1", "2");
  }

  @Test
  void writesOnlyTheElementsThatChanged() {
    fill(settings(RELATED));
    logWrites("orders__items");
    deliver(order("{_id: 'a', items: [1, 2, 3]}"));
    assertThat(writes()).containsExactly("INSERT");
    deliver(order("{_id: 'a', items: [1, 7, 3]}"));
    assertThat(writes()).containsExactly("DELETE", "INSERT", "INSERT");
  }

  @Test
  void followsAnyChangeOfAnArrayWithUniqueValues() {
    fill(settings(RELATED));
    execute("CREATE UNIQUE INDEX once ON orders__items (parent_id, value)");
    Random random = new Random(1);
    List<String> all = new ArrayList<>(List.of("1", "2", "3", "4", "5", "6"));
    for (int round = 0; round < 25; round++) {
      Collections.swap(all, random.nextInt(6), random.nextInt(6));
      List<String> items = all.subList(0, random.nextInt(7));
      deliver(order("{_id: 'a', items: " + items + "}"));
      assertThat(lines("SELECT value FROM orders__items ORDER BY position")).isEqualTo(items);
    }
  }
}
