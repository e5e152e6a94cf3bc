package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Generation;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.testing.SnapshotMarkers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Dead letters in a CrateDB: when they end, and how a person sees them. */
class CrateDeadLettersTest extends CrateFixture {
  private Sink sink;

  @BeforeEach
  void start() {
    sink = reopened();
    deliver(sink, source.insert(ORDERS, json("{_id: 0, n: 1}")));
  }

  private Sink reopened() {
    return started(CrateObjects.DYNAMIC, OnMisfit.DEAD_LETTER);
  }

  private DeadLetterStore box() {
    CrateTarget config = crate.config();
    return config.parts().deadLetters().orElseThrow().open("orders");
  }

  private Change bad(int id) {
    return source.insert(ORDERS, json("{_id: %d, n: 'x'}".formatted(id)));
  }

  private List<String> ids() {
    try (DeadLetterStore box = box()) {
      List<DeadLetter> letters = box.page(DeadLetterFilter.ALL, Optional.empty(), 1_000);
      assertThat(box.count(DeadLetterFilter.ALL)).isEqualTo(letters.size());
      assertThat(box.countByCollection())
          .isEqualTo(
              letters.stream()
                  .collect(Collectors.groupingBy(DeadLetter::namespace, Collectors.counting())));
      return letters.stream().map(letter -> letter.namespace() + " " + letter.id()).toList();
    }
  }

  @Test
  void removesADeadLetterWithALaterAcceptedVersionOrADelete() {
    deliver(sink, bad(1), bad(2), bad(3), bad(4));
    assertThat(sink.parts().deadLetters()).isEqualTo(4);
    deliver(
        sink,
        source.update(ORDERS, json("{_id: 1, n: 2}")),
        source.delete(ORDERS, new BsonInt32(2)),
        source.update(ORDERS, json("{_id: 3, n: 'y'}")));
    assertThat(sink.parts().deadLetters()).isEqualTo(2);
    assertThat(ids()).containsExactly("shop.orders 3", "shop.orders 4");
    // Whoever starts anew knows of them.
    sink = reopened();
    assertThat(sink.parts().deadLetters()).isEqualTo(2);
    deliver(
        sink,
        new Change.Renewed(
            ORDERS, RawValue.of(new BsonInt32(3)), RawValue.of(json("{_id: 3, n: 5}")), 1),
        new Change.Renewed(ORDERS, RawValue.of(new BsonInt32(4)), null, 1));
    assertThat(ids()).isEmpty();
    assertThat(sink.parts().deadLetters()).isZero();
    assertHolds(ORDERS, json("{_id: 0, n: 1}"), json("{_id: 1, n: 2}"), json("{_id: 3, n: 5}"));
  }

  @Test
  void addsTheirNumberToTheCommitPointsOfAnOlderRelease() {
    String commits = crate.quoted("millrace_commits");
    crate.run("DROP TABLE " + commits);
    crate.run(
        "CREATE TABLE %s (pipeline TEXT PRIMARY KEY, committed_at TIMESTAMP WITH TIME ZONE, cluster_time TEXT, consistent BOOLEAN, reason TEXT, excluded ARRAY(TEXT)) CLUSTERED INTO 1 SHARDS"
            .formatted(commits));
    sink = reopened();
    String query = "SELECT dead_letters::TEXT FROM %s WHERE consistent".formatted(commits);
    deliver(sink, new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(crate.query(query)).containsExactly(List.of("0"));
    deliver(
        sink, bad(1), new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(crate.query(query)).containsExactly(List.of("1"));
  }

  @Test
  void keepsANewerDeadLetterWhenAnOlderChangeIsRepeated() {
    Change older = source.insert(ORDERS, json("{_id: 1, n: 2}"));
    Change newer = source.update(ORDERS, json("{_id: 1, n: 'x'}"));
    deliver(sink, older);
    deliver(sink, newer);
    deliver(reopened(), older);
    assertThat(ids()).containsExactly("shop.orders 1");
  }

  /** The row is written and its letter not removed yet: a crash came between. */
  @Test
  void verifyIgnoresADeadLetterWhoseDocumentWasWritten() {
    deliver(sink, bad(1), bad(2));
    String table = crate.quoted(DeadLetterTable.NAME);
    crate.run("REFRESH TABLE " + table);
    List<String> letter =
        crate.query("SELECT version, code FROM " + table + " WHERE id = '1'").getFirst();
    deliver(sink, source.update(ORDERS, json("{_id: 1, n: 2}")));
    try (TableView view = crate.config().parts().tables().orElseThrow().open("orders")) {
      assertThat(view.deadLetters(ORDERS, List.of("0", "1", "2"))).containsExactly("2");
      crate.run(
          "INSERT INTO %s (pipeline, database_name, collection_name, id, version, code) VALUES (?, ?, ?, ?, ?, ?)"
              .formatted(table),
          "orders",
          ORDERS.database(),
          ORDERS.collection(),
          "1",
          letter.get(0),
          letter.get(1));
      assertThat(view.deadLetters(ORDERS, List.of("0", "1", "2"))).containsExactly("2");
    }
  }

  @Test
  void movesAndRemovesDeadLettersWithTheirCollection() {
    deliver(sink, bad(1), source.insert(ITEMS, json("{_id: 1, n: 1}")));
    deliver(sink, source.insert(ITEMS, json("{_id: 9, n: 'x'}")));
    assertThat(ids()).containsExactly("shop.items 9", "shop.orders 1");
    Change rename = source.rename(ORDERS, ITEMS);
    deliver(sink, rename);
    assertThat(ids()).containsExactly("shop.items 1");
    assertThat(sink.parts().deadLetters()).isEqualTo(1);
    deliver(reopened(), rename);
    assertThat(ids()).containsExactly("shop.items 1");
    deliver(sink, source.drop(ITEMS));
    assertThat(ids()).isEmpty();
  }

  @Test
  void removesDeadLettersOfDocumentsThatANewSnapshotDoesNotContain() {
    deliver(sink, bad(1), bad(2));
    Generation next = source.generation();
    source.highWater();
    deliver(
        sink,
        SnapshotMarkers.reset(ORDERS, next),
        source.read(ORDERS, json("{_id: 2, n: 'x'}"), next),
        SnapshotMarkers.swept(ORDERS, next));
    assertThat(ids()).containsExactly("shop.orders 2");
  }

  @Test
  void listsShowsAndDiscardsDeadLetters() {
    String odd = "x' OR 'a'='a";
    deliver(
        sink, bad(1), source.insert(ORDERS, json("{n: 'x'}").append("_id", new BsonString(odd))));
    try (DeadLetterStore box = box()) {
      DeadLetter found = box.find(new DeadLetterId(ORDERS, "1")).orElseThrow();
      assertThat(found.key()).contains(new BsonInt32(1));
      assertThat(found.code()).isEqualTo("MR-CRATE-MISFIT");
      assertThat(found.document()).isEqualTo("{\"_id\": 1, \"n\": \"x\"}");
      List<DeadLetter> seen = box.page(DeadLetterFilter.ALL, Optional.empty(), 10);
      assertThat(seen).extracting(DeadLetter::id).containsExactly("1", odd);
      deliver(sink, source.update(ORDERS, json("{_id: 1, n: 'y'}")));
      assertThat(box.discard(seen)).isEqualTo(1);
      assertThat(box.discard(seen)).isZero();
    }
    assertThat(ids()).containsExactly("shop.orders 1");
    deliver(sink, new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(sink.parts().deadLetters()).isEqualTo(1);
  }

  @Test
  void returnsAThousandDeadLettersInPages() {
    List<Change> changes = new ArrayList<>();
    for (int i = 1; i <= 1_000; i++) {
      changes.add(bad(i));
    }
    deliver(sink, changes.toArray(Change[]::new));
    List<DeadLetterId> seen = new ArrayList<>();
    try (DeadLetterStore box = box()) {
      List<DeadLetter> page;
      do {
        Optional<DeadLetterId> after =
            seen.isEmpty() ? Optional.empty() : Optional.of(seen.getLast());
        page = box.page(DeadLetterFilter.ALL, after, 300);
        page.forEach(letter -> seen.add(letter.address()));
      } while (page.size() == 300);
    }
    assertThat(seen).hasSize(1_000).doesNotHaveDuplicates();
  }

  @Test
  void storesInvalidBsonAsADeadLetter() {
    deliver(sink, source.malformed(ORDERS), source.insert(ORDERS, json("{_id: 7, n: 2}")));
    try (DeadLetterStore box = box()) {
      assertThat(box.page(DeadLetterFilter.ALL, Optional.empty(), 10))
          .singleElement()
          .satisfies(letter -> assertThat(letter.code()).isEqualTo("MR-SINK-MALFORMED"));
    }
    assertThat(sink.parts().deadLetters()).isEqualTo(1);
  }

  @Test
  void returnsNoDeadLettersIfThereIsNoTable() {
    assertThat(ids()).isEmpty();
  }

  @Test
  void retriesDeadLettersUntilTheUserDropsTheColumn() {
    deliver(sink, bad(1), bad(2));
    try (DeadLetterStore store = box()) {
      List<DeadLetter> before = store.page(DeadLetterFilter.ALL, Optional.empty(), 10);
      assertThat(sink.parts().rejections().orElseThrow().rejected().get(ORDERS))
          .containsExactly(new BsonInt32(1), new BsonInt32(2));
      store.discard(List.of(before.getLast()));
      deliver(sink, retry(1), retry(2));
      assertThat(store.newest(10)).containsExactly(before.getFirst());
    }

    crate.run("ALTER TABLE %s DROP COLUMN data['n']".formatted(table(ORDERS)));
    assertThat(sink.parts().rejections().orElseThrow().rejected().get(ORDERS))
        .containsExactly(new BsonInt32(1));
    deliver(sink, retry(1));
    assertThat(ids()).isEmpty();
    assertThat(documents(ORDERS)).containsKey("1");
  }

  @Test
  void retriesNothingIfARejectionCouldStopThePipeline() {
    deliver(sink, bad(1));
    assertThat(
            started(CrateObjects.DYNAMIC, OnMisfit.TEXT)
                .parts()
                .rejections()
                .orElseThrow()
                .rejected())
        .containsOnlyKeys(ORDERS);
    assertThat(
            started(CrateObjects.DYNAMIC, OnMisfit.STOP)
                .parts()
                .rejections()
                .orElseThrow()
                .rejected())
        .isEmpty();
  }

  @Test
  void keepsTheTimeAndVersionOfASoftDeleteWhenARetryIsRejected() {
    CrateTarget usual = crate.config();
    TableOptions soft = new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, true);
    sink =
        fenced(
            new CrateTarget(
                usual.nodes(),
                usual.login(),
                usual.schema(),
                soft,
                CrateObjects.DYNAMIC,
                OnMisfit.DEAD_LETTER));
    deliver(sink, bad(1));
    String select =
        "SELECT version, deleted_at::TEXT FROM %s WHERE oid = '1'".formatted(table(ORDERS));
    List<List<String>> before = crate.query(select);
    assertThat(sink.parts().rejections().orElseThrow().rejected()).containsOnlyKeys(ORDERS);
    deliver(sink, retry(1));
    assertThat(crate.query(select)).hasSize(1).isEqualTo(before);
  }

  private Change retry(int id) {
    source.highWater();
    RawValue document = RawValue.of(json("{_id: %d, n: 'x'}".formatted(id)));
    return new Change.Renewed(ORDERS, RawValue.of(new BsonInt32(id)), document, source.time());
  }

  @Test
  void createsItsTableAtTheRetryAfterAPersonDroppedIt() {
    deliver(sink, bad(1));
    crate.run("DROP TABLE " + crate.quoted(DeadLetterTable.NAME));
    Change next = bad(2);
    assertFails("MR-CRATE-TABLE-GONE", () -> deliver(sink, next));
    deliver(reopened(), next);
    assertThat(ids()).containsExactly("shop.orders 2");
  }
}
