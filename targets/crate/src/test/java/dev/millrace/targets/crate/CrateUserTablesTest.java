package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.targets.crate.client.CrateHttp;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.net.http.HttpClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table that the user has created keeps its definition. */
class CrateUserTablesTest extends CrateFixture {
  private static final String SEARCHABLE =
      "(oid TEXT PRIMARY KEY, data OBJECT AS (value TEXT INDEX USING FULLTEXT)) CLUSTERED INTO 1 SHARDS";
  private static final String PARTITIONED =
      """
      (oid TEXT, data OBJECT AS (taken TIMESTAMPTZ),
        part TIMESTAMPTZ GENERATED ALWAYS AS date_trunc('month', data['taken']), PRIMARY KEY (oid, part))
      CLUSTERED INTO 1 SHARDS PARTITIONED BY (part) WITH (refresh_interval = 0)
      """;

  private void create(String table, String definition) {
    crate.run("CREATE TABLE %s %s".formatted(crate.quoted(table), definition));
  }

  private List<String> rows(String table, String columns, String condition) {
    crate.run("REFRESH TABLE " + crate.quoted(table));
    return crate
        .query(
            "SELECT %s FROM %s WHERE %s ORDER BY 1"
                .formatted(columns, crate.quoted(table), condition))
        .stream()
        .map(row -> String.join(" ", row))
        .toList();
  }

  private List<String> found(String table, String word) {
    return rows(table, "oid", "match(data['value'], '%s')".formatted(word));
  }

  private List<String> readings(String condition) {
    return rows("orders", "oid, extract(MONTH FROM part), data['n']::INTEGER", condition);
  }

  private Change reading(int id, int month, int n) {
    return source.update(
        ORDERS,
        json("{_id: %d, n: %d, taken: {$date: '2024-0%d-05T00:00:00Z'}}".formatted(id, n, month)));
  }

  private static TableOptions options(boolean softDeletes) {
    return new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, softDeletes);
  }

  /** Ends a new sink after so many writes, as a kill would. Returns whether it finished before. */
  private boolean deliversWithin(int writes, TableOptions options, Change... changes) {
    AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
    try (HttpClient http = CrateHttp.connections(Patience.LIMIT);
        ReplayedCrate gateway =
            new ReplayedCrate(asked ->
                asked.statement().matches("(?s)(SELECT|SHOW|REFRESH).*")
                        || left.decrementAndGet() >= 0
                    ? LiveCrate.forward(http, asked)
                    : "504\ntimeout");
        Sink sink = fenced(crate.config(gateway.node(), options))) {
      left.set(writes);
      Throwable error = catchThrowable(() -> deliver(sink, changes));
      if (left.get() >= 0) {
        assertThat(error).isNull();
      }
      return error == null;
    }
  }

  @SystemTest
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refillsTheTableWhereverTheRenameIsInterrupted(boolean softDeletes) {
    create("orders", SEARCHABLE);
    Sink sink = started(false, softDeletes);
    deliver(sink, source.insert(ORDERS, doc(0, "old shoes")));
    boolean isDone = false;
    for (int n = 1; !isDone; n++) {
      String title = "shoes no" + n;
      deliver(sink, source.insert(ITEMS, doc(0, title)));
      Change[] changes = {
        source.update(ORDERS, doc(0, "old shoes")),
        source.insert(ITEMS, doc(n, title)),
        source.rename(ITEMS, ORDERS)
      };
      deliver(sink, changes[0], changes[1]);
      isDone = deliversWithin(n, options(softDeletes), changes[2]);
      sink = started(false, softDeletes);
      deliver(sink, changes);

      assertHolds(ORDERS, doc(0, title), doc(n, title));
      assertThat(found("orders", "no" + n)).hasSize(2);
      assertThat(crate.tables()).noneMatch(it -> it.equals("items") || it.contains("refill"));
      assertThat(crate.tables().stream().filter(it -> it.startsWith("orders_until_")))
          .hasSize(softDeletes ? n : 0)
          .allSatisfy(kept -> assertThat(found(kept, "old")).containsExactly("0"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {SEARCHABLE, "(oid TEXT PRIMARY KEY, data OBJECT) CLUSTERED INTO 1 SHARDS"})
  void keepsTheTableOfADroppedCollectionForTheNextOne(String definition) {
    create("orders", definition);
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, doc(1, "a")));
    String show = "SHOW CREATE TABLE " + table(ORDERS);
    var before = crate.query(show);
    deliver(sink, source.drop(ORDERS));
    assertThat(rows("orders", "oid", "true")).isEmpty();
    deliver(sink, source.insert(ITEMS, doc(2, "b")), source.rename(ITEMS, ORDERS));
    assertHolds(ORDERS, doc(2, "b"));
    assertThat(crate.query(show)).isEqualTo(before);
    assertThat(crate.tables()).doesNotContain("items");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hasOneRowForEachDocumentInAPartitionedTable(boolean softDeletes) {
    String live = softDeletes ? "deleted_at IS NULL" : "true";
    create("orders", PARTITIONED);
    Sink sink = started(false, softDeletes);
    Change[] first = {reading(1, 1, 0), reading(2, 1, 0)};
    deliver(sink, first);
    deliver(sink, reading(3, 1, 0), reading(4, 2, 0));
    deliver(
        sink,
        reading(1, 1, 1),
        reading(2, 2, 1),
        source.delete(ORDERS, id(3)),
        source.update(ORDERS, json("{_id: 4, n: 1}")));
    deliver(sink, first);
    assertThat(readings(live)).containsExactly("1 1 1", "2 2 1");
    assertThat(sink.parts().deadLetters()).as("the document without a date").isEqualTo(1);
    assertThat(rows("orders", "oid", "true")).hasSize(softDeletes ? 4 : 2);

    Generation next = source.generation();
    deliver(
        sink,
        SnapshotMarkers.reset(ORDERS, next),
        reading(4, 1, 2),
        SnapshotMarkers.swept(ORDERS, next));
    assertThat(readings(live)).containsExactly("4 1 2");
    assertThat(sink.parts().deadLetters()).isZero();
  }

  @Test
  void completesAnInterruptedChangeOfAPartitionedTable() {
    create("orders", PARTITIONED);
    deliver(started(), reading(1, 1, 0), reading(2, 1, 0));
    boolean isDone = false;
    for (int n = 1; !isDone; n++) {
      int month = 1 + n % 2;
      Change[] changes = {reading(1, 1, n), reading(2, month, n)};
      isDone = deliversWithin(n, options(false), changes);
      deliver(started(), changes);
      assertThat(readings("true")).containsExactly("1 1 " + n, "2 %d %d".formatted(month, n));
    }
  }

  @Test
  void anIdInTwoPartitionsEqualsNoDocumentUntilItIsWrittenAgain() {
    create("orders", PARTITIONED);
    Sink sink = started();
    deliver(sink, reading(1, 1, 0), reading(2, 1, 0));
    crate.run(
        "INSERT INTO %s (oid, data) VALUES ('1', {taken = '2024-02-05'})".formatted(table(ORDERS)));
    assertThat(hasDocumentByKey()).isEqualTo(Map.of("1", false, "2", true));

    deliver(sink, reading(1, 1, 0));
    assertThat(hasDocumentByKey()).isEqualTo(Map.of("1", true, "2", true));
  }

  private Map<String, Boolean> hasDocumentByKey() {
    Map<String, Boolean> shown = new HashMap<>();
    try (TableView view = crate.config().parts().tables().orElseThrow().open("orders")) {
      view.rows(ORDERS, List.of("1", "2"), (key, row, version) -> shown.put(key, row != null));
    }
    return shown;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void outKeepsTheValuesOfAnOwnColumn(boolean needsSnapshot) {
    Sink sink = started();
    deliver(sink, source.insert(ORDERS, doc(1, "a")), source.insert(ORDERS, doc(2, "a")));
    crate.run("ALTER TABLE %s ADD COLUMN note TEXT".formatted(table(ORDERS)));
    crate.run("UPDATE %s SET note = 'mine' WHERE oid = '1'".formatted(table(ORDERS)));
    Namespace out = new Namespace("shop", "tmp.agg_out.1");
    if (needsSnapshot) {
      Change rename = source.rename(out, ORDERS);
      Generation snapshot = source.generation();
      deliver(
          sink,
          rename,
          SnapshotMarkers.reset(ORDERS, snapshot),
          source.update(ORDERS, doc(1, "b")),
          SnapshotMarkers.swept(ORDERS, snapshot));
    } else {
      deliver(sink, source.insert(out, doc(1, "b")), source.rename(out, ORDERS));
    }

    assertHolds(ORDERS, doc(1, "b"));
    assertThat(crate.query("SELECT note FROM %s WHERE oid = '1'".formatted(table(ORDERS))))
        .containsExactly(List.of("mine"));
  }
}
