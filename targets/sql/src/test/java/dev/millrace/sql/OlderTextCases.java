package dev.millrace.sql;

import static dev.millrace.sql.ColumnSetup.hiding;
import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.model.Change;
import dev.millrace.model.MissingField;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows in which version 1.3.0 has left text out of number and time columns. */
public abstract class OlderTextCases extends ColumnFixture {
  private static final String FIRST =
      "{_id: 1, n: 0.5, at: {$date: 0}, ok: true, items: [{n: 0.5}]}";
  private static final String TEXTS =
      "{_id: 2, n: '10.50', at: '2026-05-01T10:30:00.123456Z', ok: 'x', items: [{n: 1}, {n: '10.50'}]}";
  private static final String OTHERS = "{_id: 3, n: {$oid: '123456789012345678901234'}, at: 'n/a'}";

  /** Makes the matching rows look as that version has written them. */
  private void leaveOut(String table, String condition, String columns, String listed) {
    execute(
        "UPDATE %s SET %s = NULL, _mismatches = %s WHERE %s"
            .formatted(
                table,
                columns.replace(",", " = NULL,"),
                place()
                    .dialect()
                    .columnValues()
                    .mismatchesParameter()
                    .replace("?", "'" + listed + "'"),
                condition));
    execute(
        "UPDATE millrace_column_settings SET settings = replace(settings, ', \"reads_text\": true', '')");
  }

  private void writeOlderRows(TableOptions options) {
    open(options);
    deliver(order(FIRST));
    deliver(order(TEXTS), order(OTHERS));
    close();
    leaveOut("orders", "id = '2'", "n, at", "[\"n\", \"at\", \"ok\"]");
    leaveOut("orders__items", "position = 1", "n", "[\"n\"]");
  }

  private boolean hasPostponedChanges() {
    return !sink.parts().postponing().orElseThrow().postponedChanges().isEmpty();
  }

  /** Sends empty batches on request, as the engine does. */
  private void complete() {
    await()
        .until(() -> {
          if (sink.needsParcel()) {
            deliver();
          }
          return !hasPostponedChanges();
        });
    assertThat(lines("SELECT change FROM millrace_postponed")).isEmpty();
  }

  /** Also checks that the row is no difference. */
  private List<String> missingValues(TableOptions options, String json) {
    BsonDocument document = BsonDocument.parse(json);
    try (TableView view = place().view(options, "orders")) {
      assertSame(view, Integer.toString(document.getInt32("_id").getValue()), document);
      return view.missingValues(ORDERS, RawValue.of(document)).stream()
          .map(MissingField::path)
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "document: 'rest'"})
  void countsThemAsMissingValuesUntilItHasFilledThemOnce(String setting) {
    TableOptions options = settings("{child_tables: ['items'], %s}".formatted(setting));
    writeOlderRows(options);
    String untouched = "SELECT document, version, changed_at FROM orders ORDER BY id";
    List<String> before = lines(untouched);
    assertThat(missingValues(options, TEXTS)).containsExactlyInAnyOrder("n", "at", "ok", "items.n");
    assertThat(missingValues(options, OTHERS)).containsExactly("n", "at");

    open(options);
    restart(options);
    complete();

    assertThat(missingValues(options, TEXTS)).containsExactly("ok");
    assertThat(missingValues(options, OTHERS)).containsExactly("n", "at");
    assertThat(lines("SELECT id FROM orders WHERE n > 1 AND at IS NOT NULL")).containsExactly("2");
    assertThat(lines("SELECT n FROM orders__items WHERE _mismatches IS NOT NULL")).isEmpty();
    assertThat(lines(untouched)).isEqualTo(before);
    assertThat(warnings("POSTPONED")).contains("table orders need a full load", "orders__items");
    assertThat(sink.parts().suspended()).isEmpty();
    restart(options);
    assertThat(lines("SELECT change FROM millrace_postponed")).isEmpty();
  }

  @Test
  void fillsPastStatesAndDeletedRows() {
    TableOptions options = settings("{history: true, soft_deletes: true}");
    open(options);
    deliver(order("{_id: 1, n: 1}"));
    deliver(order("{_id: 1, n: '2'}"));
    deliver(order("{_id: 1, n: '3'}"), order("{_id: 2, n: '4'}"));
    deliver(source.delete(ORDERS, new BsonInt32(1)));
    close();
    leaveOut("orders", "n > 1", "n", "[\"n\"]");
    leaveOut("orders_history", "n > 1", "n", "[\"n\"]");

    open(options);
    complete();

    String filled = "SELECT n FROM %s WHERE _mismatches IS NULL ORDER BY n";
    assertThat(lines(filled.formatted("orders"))).containsExactly("3", "4");
    assertThat(lines(filled.formatted("orders_history"))).containsExactly("1", "2", "3", "4");
  }

  @Test
  void fillsNoPrivateField() {
    TableOptions options = settings("{child_tables: ['items']}");
    writeOlderRows(options);

    open(options.with(hiding("n", "items")));
    complete();

    assertThat(lines("SELECT n FROM orders WHERE id = '2' AND at IS NOT NULL"))
        .containsExactly("null");
    assertThat(lines("SELECT n FROM orders__items WHERE position = 1")).containsExactly("null");
  }

  @Test
  void resumesAfterTheLastCommittedRowAndPassesARejectedOne() {
    open(settings("{}"));
    deliver(order("{_id: 0, n: 0}"));
    deliver(
        IntStream.range(1_000, 2_200)
            .mapToObj(id -> order("{_id: %d, n: '%d'}".formatted(id, id == 1_700 ? 0 : id)))
            .toArray(Change[]::new));
    close();
    leaveOut("orders", "id <> '0'", "n", "[\"n\"]");
    execute("CREATE UNIQUE INDEX once ON orders (n)");
    open(settings("{}"));
    close();
    execute("UPDATE millrace_postponed SET field_path = '>1000'");

    open(settings("{}"));
    complete();

    assertThat(lines("SELECT id FROM orders WHERE _mismatches IS NOT NULL ORDER BY id"))
        .containsExactly("1000", "1700");
    assertThat(warnings("POSTPONED")).contains("stay without");
  }
}
