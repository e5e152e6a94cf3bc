package dev.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every target does with documents that a user's table or collection rejects. */
public abstract class DeadLetterContractTest extends RejectionFixture {
  protected static final Namespace ITEMS = new Namespace("shop", "items");

  /** Opens a sink on this test's target. */
  protected abstract Sink open(MisfitPolicy misfits);

  /** Creates {@code ORDERS}, which accepts no document with the value {@code bad}. */
  protected abstract void rejectBadOrders();

  /** The code of these rejections. */
  protected abstract String code();

  /** The stored dead letters, sorted, as {@code orders 1 MR-…}: collection, id and code. */
  protected abstract List<String> letters();

  /** The number of dead letters in the last commit point. */
  protected abstract int committedLetters();

  @BeforeEach
  final void start() {
    rejectBadOrders();
    sink = closedAfterwards(open(MisfitPolicy.DEAD_LETTER));
    sink.fence(TERM, Optional.empty());
  }

  protected final Checkpoint deliver(Change... changes) {
    return deliver(sink, CopyState.NEW, changes);
  }

  protected final void assertLetters(String... expected) {
    assertThat(letters()).containsExactly(expected);
    assertThat(sink.parts().deadLetters()).isEqualTo(expected.length);
  }

  @Test
  void storesRejectedDocumentsAsDeadLettersAndWritesTheOthers() {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      changes.add(source.insert(ORDERS, doc(i, i % 10 == 3 ? "bad" : "good")));
      changes.add(source.insert(ITEMS, doc(i, "bad")));
    }
    Checkpoint last = deliver(changes.toArray(new Change[0]));
    assertThat(documents(ORDERS)).hasSize(90).noneMatch(row -> row.endsWith("bad"));
    assertThat(documents(ITEMS)).hasSize(100);
    assertThat(letters()).hasSize(10).contains("orders 3 " + code(), "orders 93 " + code());
    Sink again = closedAfterwards(open(MisfitPolicy.DEAD_LETTER));
    assertThat(again.fence(TERM, Optional.empty())).contains(last);
    assertThat(again.parts().deadLetters()).isEqualTo(10);
  }

  @Test
  void removesADeadLetterWhenTheTargetAcceptsALaterVersion() {
    deliver(source.insert(ORDERS, doc(1, "a")), source.insert(ORDERS, doc(2, "a")));
    deliver(
        source.update(ORDERS, doc(1, "bad")),
        source.update(ORDERS, doc(2, "bad")),
        source.insert(ORDERS, doc(3, "bad")),
        source.insert(ORDERS, doc(4, "bad")));
    // The last accepted version stays.
    assertThat(documents(ORDERS)).containsExactly("1 a", "2 a");
    assertThat(sink.parts().deadLetters()).isEqualTo(4);
    deliver(source.update(ORDERS, doc(1, "b")), source.delete(ORDERS, new BsonInt32(2)));
    assertThat(documents(ORDERS)).containsExactly("1 b");
    assertLetters("orders 3 " + code(), "orders 4 " + code());
    deliver(source.read(ORDERS, doc(3, "copied"), Generation.NONE));
    assertLetters("orders 4 " + code());
    deliver(source.drop(ORDERS));
    assertLetters();
  }

  @Test
  void movesDeadLettersWhenTheirCollectionIsRenamed() {
    deliver(source.insert(ORDERS, doc(1, "bad")), source.insert(ORDERS, doc(2, "good")));
    deliver(source.rename(ORDERS, ITEMS));
    assertLetters("items 1 " + code());
    assertThat(documents(ITEMS)).containsExactly("2 good");
  }

  @Test
  void removesDeadLettersOfDocumentsThatANewSnapshotDoesNotContain() {
    deliver(source.insert(ORDERS, doc(1, "bad")), source.insert(ORDERS, doc(2, "bad")));
    Generation next = source.generation();
    source.highWater();
    deliver(
        SnapshotMarkers.reset(ORDERS, next),
        source.read(ORDERS, doc(2, "bad"), next),
        SnapshotMarkers.swept(ORDERS, next));
    assertLetters("orders 2 " + code());
  }

  @Test
  void keepsTheLastAcceptedVersionsThroughANewSnapshot() {
    for (int id = 1; id <= 4; id++) {
      deliver(source.insert(ORDERS, doc(id, "a")));
    }
    deliver(source.update(ORDERS, doc(1, "bad")), source.update(ORDERS, doc(4, "bad")));
    Generation next = next();
    deliver(
        SnapshotMarkers.reset(ORDERS, next),
        source.read(ORDERS, doc(1, "bad"), next),
        source.update(ORDERS, doc(2, "bad")),
        source.read(ORDERS, doc(3, "a"), next),
        SnapshotMarkers.swept(ORDERS, next));
    assertThat(documents(ORDERS)).containsExactly("1 a", "2 a", "3 a");
    assertLetters("orders 1 " + code(), "orders 2 " + code());
  }

  @Test
  void removesTheRowOfARejectedDocumentThatARestartedSnapshotLacks() {
    deliver(source.insert(ORDERS, doc(1, "a")));
    Generation broken = next();
    deliver(SnapshotMarkers.reset(ORDERS, broken), source.read(ORDERS, doc(1, "bad"), broken));
    Generation next = next();
    deliver(SnapshotMarkers.reset(ORDERS, next), SnapshotMarkers.swept(ORDERS, next));
    assertThat(documents(ORDERS)).isEmpty();
    assertLetters();
  }

  @Test
  void storesTheNumberOfDeadLettersWithTheCommitPoint() {
    deliver(
        source.insert(ORDERS, doc(1, "bad")),
        source.insert(ORDERS, doc(2, "bad")),
        new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
    assertThat(committedLetters()).isEqualTo(2);
  }

  @Test
  void stopsAtARejectedDocumentIfConfiguredToStop() {
    sink.close();
    Sink stopping = closedAfterwards(open(MisfitPolicy.STOP));
    stopping.fence(TERM, Optional.empty());
    assertThatThrownBy(() ->
            deliver(
                stopping,
                CopyState.NEW,
                source.insert(ORDERS, doc(1, "good")),
                source.insert(ORDERS, doc(2, "bad"))))
        .isInstanceOfSatisfying(
            MillraceException.class,
            e -> {
              assertThat(e.failure().code()).isEqualTo(code());
              assertThat(e.failure().message()).contains("document 2 of shop.orders");
            });
    assertThat(documents(ORDERS)).isEmpty();
    assertThat(letters()).isEmpty();
  }

  /** In full with {@code -Dmisfits.rows=100000}. */
  @Test
  void findsManyRejectedDocumentsAmongThousands() {
    int rejected = Repeats.of(200, 1_000);
    int rows = Integer.getInteger("misfits.rows", Repeats.of(2_000, 5_000));
    for (int id = 0; id < rows; ) {
      Parcel parcel = sink.newParcel();
      for (; id < rows && !parcel.isFull(); id++) {
        parcel.add(source.insert(ORDERS, doc(id, id % (rows / rejected) == 0 ? "bad" : "good")));
      }
      parcel.send(source.checkpoint(TERM)).await();
    }
    assertThat(documents(ORDERS)).hasSize(rows - rejected);
    assertThat(sink.parts().deadLetters()).isEqualTo(rejected);
  }

  @Test
  void returnsTheRejectedDocumentsInTurn() {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < 700; i++) {
      changes.add(source.insert(ORDERS, doc(i, "bad")));
    }
    deliver(changes.toArray(new Change[0]));
    List<BsonValue> first = sink.parts().rejections().orElseThrow().rejected().get(ORDERS);
    List<BsonValue> second = sink.parts().rejections().orElseThrow().rejected().get(ORDERS);
    assertThat(first).hasSize(500).doesNotContainAnyElementsOf(second);
    assertThat(second).hasSize(200);
    assertThat(sink.parts().rejections().orElseThrow().rejected().get(ORDERS)).isEqualTo(first);
  }

  @Test
  void logsItsFirstDeadLettersAtOnceAndTheOthersWhenItCloses() {
    try (LoggedWarnings log = new LoggedWarnings()) {
      deliver(source.insert(ORDERS, doc(1, "bad")), source.insert(ORDERS, doc(2, "bad")));
      deliver(source.insert(ORDERS, doc(3, "bad")));

      assertThat(log.text().lines().filter(it -> it.contains("dead letters")))
          .singleElement()
          .asString()
          .contains(code(), "shop.orders", "Number: 2");
      sink.close();
      assertThat(log.text()).contains("Number: 1.");
    }
  }

  @Test
  void logsADocumentOnceHoweverOftenItIsRejected() {
    try (LoggedWarnings log = new LoggedWarnings()) {
      deliver(source.insert(ORDERS, doc(1, "bad")), source.insert(ORDERS, doc(2, "bad")));
      deliver(source.replace(ORDERS, doc(1, "bad")), source.insert(ORDERS, doc(3, "bad")));
      deliver(source.replace(ORDERS, doc(3, "bad")));
      sink.close();

      assertThat(log.text().lines().filter(it -> it.contains("Number: ")))
          .map(it -> it.replaceAll(".*Number: (\\d+).*", "$1"))
          .containsExactly("2", "1");
    }
  }
}
