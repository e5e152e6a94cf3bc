package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Dead letters as a person sees them, over a connection beside the sink's. */
public abstract class DeadLetterStoreCases {
  protected static final Namespace ORDERS = new Namespace("shop", "orders");
  protected static final Namespace ITEMS = new Namespace("shop", "items");
  private static final Term TERM = new Term(1);

  private final Changes source = new Changes();
  private final List<AutoCloseable> opened = new ArrayList<>();

  /** The same place each time within a test, where nothing is yet. */
  protected abstract Sink openSink(String pipeline);

  protected abstract DeadLetterStore openBox(String pipeline);

  /** Has a collection's target take no document whose {@code value} is {@code bad}. */
  protected abstract void rejectBad(Namespace namespace);

  /** What was stored is of this format from now on. */
  protected abstract void storeFormat(int format);

  /** Of the letters of such documents. */
  protected abstract String code();

  /** A word of the reason that the server gives. */
  protected abstract String reason();

  private DeadLetterStore box() {
    DeadLetterStore box = openBox("orders");
    opened.add(box);
    return box;
  }

  private Sink sink() {
    Sink sink = openSink("orders");
    opened.add(sink);
    sink.fence(TERM, Optional.empty());
    return sink;
  }

  @BeforeEach
  void rejectBadDocuments() {
    rejectBad(ORDERS);
    rejectBad(ITEMS);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
  }

  private static BsonDocument doc(BsonValue id, String value) {
    return new BsonDocument("_id", id).append("value", new BsonString(value));
  }

  private Change bad(Namespace namespace, int id) {
    return source.insert(namespace, doc(new BsonInt32(id), "bad"));
  }

  private void deliver(Sink sink, Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
  }

  /** The highest format that this version stores. */
  protected int newestFormat() {
    return Checkpoint.FORMAT;
  }

  @Test
  void isEmptyBeforeAnySinkHasWritten() {
    DeadLetterStore box = box();
    assertThat(box.count(DeadLetterFilter.ALL)).isZero();
    assertThat(box.countByCollection()).isEmpty();
    assertThat(box.page(DeadLetterFilter.ALL, Optional.empty(), 10)).isEmpty();
    assertThat(box.find(new DeadLetterId(ORDERS, "1"))).isEmpty();
    assertThat(box.discard(List.of())).isZero();
  }

  @Test
  void refusesStateOfANewerFormat() {
    sink();
    storeFormat(newestFormat() + 1);
    assertThatThrownBy(() -> box().count(DeadLetterFilter.ALL))
        .hasMessageContaining("MR-STATE-NEWER");
  }

  @Test
  void showsEveryDetailOfADeadLetter() {
    Sink sink = sink();
    Change change = bad(ORDERS, 7);
    deliver(sink, change);
    DeadLetter found = box().find(new DeadLetterId(ORDERS, "7")).orElseThrow();
    assertThat(found.key()).contains(new BsonInt32(7));
    assertThat(found.time()).isEqualTo(((Change.Streamed) change).event().clusterTime());
    assertThat(found.code()).isEqualTo(code());
    assertThat(found.reason()).containsIgnoringCase(reason());
    assertThat(found.document()).isEqualTo("{\"_id\": 7, \"value\": \"bad\"}");
    assertThat(box().page(DeadLetterFilter.ALL, Optional.empty(), 10))
        .singleElement()
        .satisfies(listed -> {
          assertThat(listed.address()).isEqualTo(found.address());
          assertThat(listed.key()).isEqualTo(found.key());
          assertThat(listed.document()).isNull();
        });
  }

  @Test
  void findsSeveralDeadLettersInTheGivenOrder() {
    deliver(sink(), bad(ORDERS, 1), bad(ORDERS, 2), bad(ORDERS, 3), bad(ITEMS, 1));
    DeadLetterId third = new DeadLetterId(ORDERS, "3");
    DeadLetterId item = new DeadLetterId(ITEMS, "1");
    DeadLetterId first = new DeadLetterId(ORDERS, "1");

    assertThat(box().findAll(List.of(third, new DeadLetterId(ITEMS, "2"), item, first)))
        .allMatch(it -> it.document() == null)
        .extracting(DeadLetter::address)
        .containsExactly(third, item, first);
  }

  @Test
  void findsDeadLettersByIdsOfAnyTypeEvenIfHashed() {
    List<BsonValue> ids =
        List.of(
            new BsonString("7"),
            new BsonString("o'brien"),
            new BsonString("x' OR 'a'='a"),
            new BsonString("long ".repeat(1_000)),
            new BsonDocument("a", new BsonInt32(1)).append("b", new BsonString("x")));
    Sink sink = sink();
    for (BsonValue id : ids) {
      deliver(sink, source.insert(ORDERS, doc(id, "bad")));
    }
    DeadLetterStore box = box();
    List<DeadLetter> letters = box.page(DeadLetterFilter.ALL, Optional.empty(), 10);
    assertThat(letters)
        .extracting(letter -> letter.key().orElseThrow())
        .containsExactlyInAnyOrderElementsOf(ids);
    assertThat(letters).extracting(DeadLetter::document).containsOnlyNulls();
    assertThat(box.newest(10)).extracting(DeadLetter::document).containsOnlyNulls();
    for (DeadLetter letter : letters) {
      assertThat(box.find(letter.address()).orElseThrow().document()).isNotNull();
      assertThat(DeadLetterId.parse(letter.address().toText())).contains(letter.address());
      DeadLetterFilter one = new DeadLetterFilter(Set.of(), Optional.of(letter.id()));
      assertThat(box.page(one, Optional.empty(), 10)).containsExactly(letter);
    }
  }

  @SystemTest
  @Test
  void returnsThousandsOfDeadLettersInPages() {
    Sink sink = sink();
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      changes.add(bad(ORDERS, i));
    }
    for (int i = 0; i < 50; i++) {
      changes.add(bad(ITEMS, i));
    }
    deliver(sink, changes.toArray(new Change[0]));
    DeadLetterStore box = box();
    assertThat(box.count(DeadLetterFilter.ALL)).isEqualTo(1_050);
    assertThat(box.countByCollection()).isEqualTo(Map.of(ORDERS, 1_000L, ITEMS, 50L));
    List<DeadLetterId> seen = new ArrayList<>();
    List<DeadLetter> page;
    do {
      Optional<DeadLetterId> after =
          seen.isEmpty() ? Optional.empty() : Optional.of(seen.getLast());
      page = box.page(DeadLetterFilter.ALL, after, 400);
      page.forEach(letter -> seen.add(letter.address()));
    } while (page.size() == 400);
    assertThat(seen).hasSize(1_050).doesNotHaveDuplicates();
    assertThat(seen.subList(0, 50)).allMatch(address -> address.namespace().equals(ITEMS));
    DeadLetterFilter items = new DeadLetterFilter(Set.of(ITEMS), Optional.empty());
    assertThat(box.count(items)).isEqualTo(50);
    DeadLetterFilter sevenOfAny = new DeadLetterFilter(Set.of(), Optional.of("7"));
    assertThat(box.page(sevenOfAny, Optional.empty(), 10))
        .extracting(DeadLetter::namespace)
        .containsExactly(ITEMS, ORDERS);
  }

  @Test
  void discardsTheListedVersionsButNoNewerOnes() {
    Sink sink = sink();
    deliver(sink, bad(ORDERS, 1), bad(ORDERS, 2), bad(ORDERS, 3));
    DeadLetterStore box = box();
    List<DeadLetter> seen = box.page(DeadLetterFilter.ALL, Optional.empty(), 10);
    deliver(sink, source.update(ORDERS, doc(new BsonInt32(2), "bad")));
    assertThat(box.discard(seen)).isEqualTo(2);
    assertThat(box.page(DeadLetterFilter.ALL, Optional.empty(), 10))
        .extracting(DeadLetter::id)
        .containsExactly("2");
    deliver(sink, new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(sink.parts().deadLetters()).isEqualTo(1);
    assertThat(box.discard(seen)).isZero();
  }

  private Change stillBad(int id) {
    BsonValue key = new BsonInt32(id);
    return new Change.Renewed(
        ORDERS, RawValue.of(key), RawValue.of(doc(key, "bad")), source.time());
  }

  private static void beginRetry(Sink sink) {
    assumeFalse(
        sink.parts().rejections().orElseThrow().rejected().isEmpty(),
        "this target has no automatic retries");
  }

  @Test
  void aRejectedRetryChangesNeitherTimeNorOrder() {
    Sink sink = sink();
    deliver(sink, bad(ORDERS, 1), bad(ORDERS, 3), bad(ORDERS, 2));
    DeadLetterStore box = box();
    List<DeadLetter> listed = box.newest(10);

    beginRetry(sink);
    deliver(sink, stillBad(1), stillBad(2), stillBad(3));

    assertThat(box.newest(10)).extracting(DeadLetter::id).containsExactly("2", "3", "1");
    assertThat(box.newest(10))
        .extracting(DeadLetter::time)
        .isEqualTo(listed.stream().map(DeadLetter::time).toList());
    assertThat(box.discard(listed)).isEqualTo(3);
  }

  @Test
  void aRejectedRetryDoesNotBringBackADiscardedDeadLetter() {
    Sink sink = sink();
    deliver(sink, bad(ORDERS, 1));
    DeadLetterStore box = box();

    beginRetry(sink);
    assertThat(box.discard(box.newest(1))).isEqualTo(1);
    deliver(sink, stillBad(1));
    assertThat(box.count(DeadLetterFilter.ALL)).isZero();

    deliver(sink, stillBad(1));
    assertThat(box.count(DeadLetterFilter.ALL)).as("after a repair by the user").isEqualTo(1);
  }

  @Test
  void aSweepKeepsDeadLettersThatWereRetriedInTheBatchOfTheirSnapshotRows() {
    Sink sink = sink();
    deliver(sink, bad(ORDERS, 1), bad(ORDERS, 2));
    Generation snapshot = source.generation();
    deliver(sink, SnapshotMarkers.reset(ORDERS, snapshot));

    Parcel parcel = sink.newParcel();
    parcel.add(source.read(ORDERS, doc(new BsonInt32(1), "bad"), snapshot));
    beginRetry(sink);
    parcel.add(stillBad(1));
    parcel.add(stillBad(2));
    parcel.add(source.read(ORDERS, doc(new BsonInt32(2), "bad"), snapshot));
    parcel.send(source.checkpoint(TERM).with(CopyState.NEW)).await();
    deliver(sink, SnapshotMarkers.swept(ORDERS, snapshot));

    assertThat(box().count(DeadLetterFilter.ALL)).isEqualTo(2);
  }

  @Test
  void returnsOnlyDeadLettersOfItsOwnPipeline() {
    Sink sink = sink();
    deliver(sink, bad(ORDERS, 1));
    DeadLetterStore other = openBox("other");
    opened.add(other);
    assertThat(other.count(DeadLetterFilter.ALL)).isZero();
    assertThat(other.discard(box().page(DeadLetterFilter.ALL, Optional.empty(), 10))).isZero();
    assertThat(box().count(DeadLetterFilter.ALL)).isEqualTo(1);
  }
}
