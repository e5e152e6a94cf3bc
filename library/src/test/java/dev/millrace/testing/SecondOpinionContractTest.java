package dev.millrace.testing;

import static dev.millrace.sink.SinkTraits.Flag.SWEEPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.Reason;
import dev.millrace.sink.Sink;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A sink with tables asks the source before a sweep deletes rows: part of its contract. */
public abstract class SecondOpinionContractTest extends SweepContractTest {
  private Sink startedWith(SourceIds documents) {
    sweeps = documents.secondOpinion();
    Sink sink = open();
    assumeTrue(sink.traits().has(SWEEPS), "the sink declines a second opinion on its sweeps");

    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  /** Returns a sink whose table has the rows 1 to 3. */
  private Sink filledFrom(SourceIds documents) {
    assumeTrue(
        kind() == Kind.TABLES && has(Trait.COPIES_BESIDE) && has(Trait.KEEPS_OLD_DOCUMENTS),
        "the sink declines tables with versions");
    Sink sink = startedWith(documents);
    deliverCopy(
        sink,
        COPYING,
        source.insert(ORDERS, doc(1, "a")),
        source.insert(ORDERS, doc(2, "a")),
        source.insert(ORDERS, doc(3, "a")));
    return sink;
  }

  /** Delivers a snapshot that has found these documents, but not its end. */
  private Generation snapshotOf(Sink sink, int... ids) {
    source.highWater();
    Generation next = source.generation();
    deliverCopy(sink, COPYING, SnapshotMarkers.reset(ORDERS, next));
    for (int id : ids) {
      deliverCopy(sink, COPYING, source.read(ORDERS, doc(id, "b"), next));
    }
    return next;
  }

  @Test
  void deletesNothingUntilASnapshotHasFoundEveryDocument() {
    SourceIds documents = new SourceIds().has(1, 2);
    Sink sink = filledFrom(documents);

    deliverCopy(sink, COPYING, SnapshotMarkers.swept(ORDERS, snapshotOf(sink, 1)));

    assertHolds(ORDERS, doc(1, "b"), doc(2, "a"), doc(3, "a"));
    sink.close();
    Sink again = startedWith(documents);
    assertThat(again.parts().suspended().get(ORDERS))
        .asString()
        .contains("MR-SWEEP-REFUSED", "_id 2");
    assertThat(again.parts().suspended().get(ORDERS).root().kind())
        .isEqualTo(Reason.Kind.SWEEP_REFUSED);

    deliverCopy(again, COPYING, SnapshotMarkers.swept(ORDERS, snapshotOf(again, 1, 2)));

    assertHolds(ORDERS, doc(1, "b"), doc(2, "b"));
    assertThat(again.parts().suspended()).isEmpty();
  }

  @Test
  void keepsTheRowsOfASweepWhoseVersionIsWrong() {
    Sink sink = filledFrom(new SourceIds().has(1, 2, 3));
    Generation right = snapshotOf(sink, 1, 2, 3);

    Generation anHourLate = new Generation(right.id(), right.since() + (3_600L << 32));
    deliverCopy(sink, COPYING, SnapshotMarkers.swept(ORDERS, anHourLate));

    assertHolds(ORDERS, doc(1, "b"), doc(2, "b"), doc(3, "b"));
  }

  @Test
  void deletesOnlyConfirmedRowsIfTheSourceCannotTellWhenADocumentWasInserted() {
    Sink sink = filledFrom(new SourceIds().has(1).insertedMeanwhile(2).withoutHistory());

    deliverCopy(sink, COPYING, SnapshotMarkers.swept(ORDERS, snapshotOf(sink, 1)));

    assertHolds(ORDERS, doc(1, "b"), doc(2, "a"));
    assertThat(sink.parts().suspended()).isEmpty();
  }

  @Test
  void sweepsOnlyAfterAnOutageOfTheSourceHasEnded() {
    SourceIds away =
        new SourceIds() {
          @Override
          public Outcome find(Wanted wanted) {
            throw Failure.transientFailure("MR-SOURCE", "the source is away", null);
          }
        };
    Sink sink = filledFrom(away);
    Change.Swept end = SnapshotMarkers.swept(ORDERS, snapshotOf(sink, 1));

    assertThatThrownBy(() -> deliverCopy(sink, COPYING, end)).hasMessageContaining("is away");

    sink.close();
    Sink again = startedWith(new SourceIds().has(1));
    deliverCopy(again, COPYING, end);
    assertHolds(ORDERS, doc(1, "b"));
    assertThat(again.parts().suspended()).isEmpty();
  }
}
