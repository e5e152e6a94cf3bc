package dev.millrace.testing;

import static dev.millrace.sink.SinkTraits.Flag.HANDLES_KEPT_ROWS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;

/** What every sink keeps to when a collection is copied anew: part of its contract. */
public abstract class SweepContractTest extends CopyContractTest {
  /** Begins a new copy of a collection, and delivers that. */
  private Generation resetOrders(Sink sink) {
    Generation next = source.generation();
    deliverCopy(sink, COPYING, SnapshotMarkers.reset(ORDERS, next));
    return next;
  }

  @Test
  void removesRowsThatNeitherTheNewSnapshotNorTheStreamWrote() {
    Sink sink = started();
    deliverCopy(
        sink,
        COPYING,
        source.read(ORDERS, doc(1, "a"), Generation.NONE),
        source.read(ORDERS, doc(2, "a"), Generation.NONE),
        source.read(ORDERS, doc(3, "a"), Generation.NONE),
        source.insert(ORDERS, doc(4, "a")),
        source.insert(ORDERS, doc(5, "a")),
        source.insert(ITEMS, doc(3, "a")));
    Generation next = resetOrders(sink);
    deliverCopy(
        sink,
        COPYING,
        source.read(ORDERS, doc(1, "b"), next),
        source.update(ORDERS, doc(2, "b")),
        source.insert(ORDERS, doc(6, "b")));
    deliverCopy(sink, COPYING, source.read(ORDERS, doc(4, "b"), next));
    deliverCopy(sink, COPYING, SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS, doc(1, "b"), doc(2, "b"), doc(4, "b"), doc(6, "b"));
    assertHolds(ITEMS, doc(3, "a"));
  }

  @Test
  void keepsTheRowOfARejectedDocumentUntilASnapshotLacksIt() {
    assumeTrue(
        kind() == Kind.TABLES && has(Trait.KEEPS_MISFITS) && has(Trait.COPIES_BESIDE),
        "the sink declines tables with dead letters and versions");
    BsonDocument accepted = doc(0, "a").append("_id", new BsonString("malformed"));
    Sink sink = started();
    deliverCopy(sink, COPYING, source.insert(ORDERS, accepted), source.insert(ORDERS, doc(1, "a")));
    Generation next = resetOrders(sink);
    deliverCopy(sink, COPYING, source.malformedRead(ORDERS, next));
    sink.close();
    Sink again = started();
    deliverCopy(again, COPYING, SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS, accepted);

    source.highWater();
    deliverCopy(again, COPYING, SnapshotMarkers.swept(ORDERS, resetOrders(again)));
    assertHolds(ORDERS);
    assertThat(again.parts().deadLetters()).isZero();
  }

  @Test
  void removesNothingInASnapshotThatKeepsRows() {
    Sink sink = started();
    deliverCopy(
        sink, COPYING, source.insert(ORDERS, doc(1, "a")), source.insert(ORDERS, doc(2, "a")));
    Generation next = source.generation();
    if (sink.traits().has(HANDLES_KEPT_ROWS)) {
      deliverCopy(sink, COPYING, new Change.Reset(ORDERS, next, true));
    }
    deliverCopy(sink, COPYING, source.read(ORDERS, doc(1, "b"), next));
    if (sink.traits().has(HANDLES_KEPT_ROWS)) {
      deliverCopy(sink, COPYING, new Change.Swept(ORDERS, next, true));
    }
    assertHolds(ORDERS, doc(1, "b"), doc(2, "a"));
  }

  @Test
  void removesOldRowsWithinOneBatch() {
    Sink sink = started();
    deliverCopy(
        sink,
        COPYING,
        source.insert(ORDERS, doc(1, "a")),
        source.insert(ORDERS, doc(2, "a")),
        source.insert(ITEMS, doc(1, "a")));
    Change late = source.insert(ORDERS, doc(3, "a"));
    Generation next = source.generation();
    deliverCopy(
        sink,
        COPYING,
        late,
        SnapshotMarkers.reset(ORDERS, next),
        source.read(ORDERS, doc(1, "b"), next),
        source.insert(ORDERS, doc(4, "b")),
        SnapshotMarkers.swept(ORDERS, next),
        source.insert(ORDERS, doc(5, "b")));
    assertHolds(ORDERS, doc(1, "b"), doc(4, "b"), doc(5, "b"));
    assertHolds(ITEMS, doc(1, "a"));
  }

  @Test
  void acceptsANewSnapshotOfAnUnknownCollection() {
    Sink sink = started();
    Generation next = source.generation();
    deliverCopy(
        sink, COPYING, SnapshotMarkers.reset(ORDERS, next), SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS);
    deliverCopy(sink, COPYING, source.read(ORDERS, doc(1, "a"), next));
    assertHolds(ORDERS, doc(1, "a"));
  }

  @Test
  void keepsOldRowsUntilTheNewSnapshotEndsOrRemovesThemAtItsStart() {
    Sink sink = started();
    deliverCopy(
        sink,
        COPYING,
        source.read(ORDERS, doc(1, "a"), Generation.NONE),
        source.insert(ORDERS, doc(2, "a")),
        source.insert(ITEMS, doc(1, "a")));
    Generation next = resetOrders(sink);
    Change[] copied = {source.read(ORDERS, doc(2, "b"), next), source.insert(ORDERS, doc(3, "b"))};
    if (has(Trait.COPIES_BESIDE) && has(Trait.KEEPS_OLD_DOCUMENTS)) {
      assertHolds(ORDERS, doc(1, "a"), doc(2, "a"));
      deliverCopy(sink, COPYING, copied);
      assertHolds(ORDERS, doc(1, "a"), doc(2, "b"), doc(3, "b"));
    } else {
      assertHolds(ORDERS);
      deliverCopy(sink, COPYING, copied);
    }
    deliverCopy(sink, COPYING, SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS, doc(2, "b"), doc(3, "b"));
    assertHolds(ITEMS, doc(1, "a"));
  }

  @Test
  void removesRowsOfTheStartTimeAndNoLaterOnes() {
    Sink sink = started();
    source.begin();
    deliverCopy(
        sink,
        COPYING,
        source.insert(ORDERS, doc(1, "a")),
        source.insert(ORDERS, doc(2, "a")),
        source.insert(ORDERS, doc(3, "a")),
        source.insert(ORDERS, doc(4, "a")));
    source.commit();
    Generation next = resetOrders(sink);
    deliverCopy(
        sink,
        COPYING,
        source.read(ORDERS, doc(2, "b"), next),
        source.read(ORDERS, doc(3, "b"), next),
        source.insert(ORDERS, doc(5, "b")),
        source.delete(ORDERS, id(3)),
        source.read(ORDERS, doc(6, "b"), next));
    deliverCopy(sink, COPYING, SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS, doc(2, "b"), doc(5, "b"), doc(6, "b"));
    deliverCopy(
        sink, COPYING, source.insert(ORDERS, doc(7, "c")), SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS, doc(2, "b"), doc(5, "b"), doc(6, "b"), doc(7, "c"));
  }

  @Test
  void removesRowsThatARestartedSnapshotDidNotReadAgain() {
    Sink sink = started();
    deliverCopy(sink, COPYING, source.insert(ORDERS, doc(1, "a")));
    Generation broken = resetOrders(sink);
    deliverCopy(
        sink,
        COPYING,
        source.read(ORDERS, doc(2, "b"), broken),
        source.read(ORDERS, doc(3, "b"), broken),
        source.insert(ORDERS, doc(4, "b")));
    Generation next = resetOrders(sink);
    deliverCopy(sink, COPYING, source.read(ORDERS, doc(3, "c"), next));
    deliverCopy(sink, COPYING, SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS, doc(3, "c"));
  }

  @Test
  void removesOldRowsAfterItWasReopened() {
    Sink sink = started();
    deliverCopy(
        sink,
        COPYING,
        source.insert(ORDERS, doc(1, "a")),
        source.insert(ORDERS, doc(2, "a")),
        source.insert(ITEMS, doc(1, "a")));
    Generation next = resetOrders(sink);
    deliverCopy(sink, COPYING, source.read(ORDERS, doc(2, "b"), next));
    sink.close();
    Sink again = started();
    deliverCopy(again, COPYING, source.insert(ORDERS, doc(3, "b")));
    deliverCopy(again, COPYING, SnapshotMarkers.swept(ORDERS, next));
    assertHolds(ORDERS, doc(2, "b"), doc(3, "b"));
    assertHolds(ITEMS, doc(1, "a"));
  }

  @Test
  void listsItsCollectionsUnlessItIsALog() {
    Sink sink = started();
    deliver(sink, FIRST, source.insert(ORDERS, doc(1, "a")));
    sink.close();
    if (kind() == Kind.TABLES) {
      assertThat(started().parts().collections()).contains(ORDERS);
    } else {
      assertThat(started().parts().collections()).isEmpty();
    }
  }

  @Test
  void acceptsSnapshotRowsDuringStreamingInItsOwnTables() {
    Namespace begun = new Namespace("shop", "begun");
    Namespace unseen = new Namespace("shop", "unseen");
    Sink sink = started();
    assertThat(allowsChangesDuringSnapshot(sink, begun)).isTrue();
    deliver(sink, FIRST, source.insert(begun, doc(1, "a")), source.insert(ORDERS, doc(1, "a")));
    sink.close();
    Sink again = started();
    for (int time = 0; time < 2; time++) {
      assertThat(allowsChangesDuringSnapshot(again, begun)).isTrue();
      assertThat(allowsChangesDuringSnapshot(again, unseen)).isTrue();
      assertThat(allowsChangesDuringSnapshot(again, ORDERS)).isEqualTo(has(Trait.COPIES_BESIDE));
      assertThat(
              again
                  .parts()
                  .constraints()
                  .map(it -> it.needingSnapshotFirst(Set.of(begun, unseen, ORDERS)))
                  .orElse(Set.of()))
          .isEqualTo(has(Trait.COPIES_BESIDE) ? Set.of() : Set.of(ORDERS));
    }
    deliver(again, FIRST, source.drop(ORDERS), source.insert(ORDERS, doc(2, "b")));
    assertThat(allowsChangesDuringSnapshot(again, ORDERS)).isTrue();
  }
}
