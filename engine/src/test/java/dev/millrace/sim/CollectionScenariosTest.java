package dev.millrace.sim;

import static dev.millrace.sim.World.A;
import static dev.millrace.sim.World.B;
import static dev.millrace.sim.World.C;
import static dev.millrace.sim.World.OUTSIDE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CopyRequest;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sim.Chaos.SinkFault;
import dev.millrace.sim.Scenario.Hold;
import dev.millrace.sim.World.Shape;
import dev.millrace.source.CopySource.Outcome;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Collections that come, go and are asked for while others are copied. */
class CollectionScenariosTest {
  private static final List<String> NAMED_OUTSIDE = List.of(OUTSIDE.toString());

  private static int lastCopied(Scenario s, Namespace namespace) {
    return s.witness.written().lastIndexOf(s.witness.copied(namespace).getLast());
  }

  /** Where in what was written the first commit point behind this is. */
  private static int commitBehind(Scenario s, int index) {
    List<Item> written = s.witness.written();
    for (int n = index + 1; n < written.size(); n++) {
      if (written.get(n) instanceof Item.Committed point && point.point().consistent()) {
        return n;
      }
    }
    return -1;
  }

  @ParameterizedTest
  @EnumSource(names = {"LOG_WITH_STATE", "TABLE_WITH_STATE"})
  void doesNotMoveRowsThatWereReadAheadWithAnEarlierCollectionOfTheirName(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.world.variations.add(
              kind.isLog() ? Variation.ORDERED_SNAPSHOTS : Variation.COPIES_FIRST);
          Hold stream = s.hold("read", "poll");
          Hold clock = s.hold("errands", "now");
          s.start();
          s.untilHeld(clock);
          s.given(A, 0);
          s.rename(A, B);
          s.given(A, 1);
          clock.release();
          s.untilCopied(A);
          s.untilCopied(B);
          stream.release();
          s.settle();
          assertThat(s.inSink(B, 1)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void reachesNoCommitPointUntilAnAddedCollectionIsComplete(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          s.given(OUTSIDE, 0, 1, 2);
          s.start();
          s.untilCommitted();
          Hold read = s.holdReader("read", OUTSIDE);
          s.ask(new CopyRequest.Add(NAMED_OUTSIDE));
          s.untilHeld(read);
          int asked = s.witness.written().size();
          s.untilStored(s.put(A, 0));
          s.let(5);
          assertThat(s.isCommitted()).isFalse();
          assertThat(commitBehind(s, asked)).isNegative();
          read.release();
          s.settle();
          assertThat(commitBehind(s, asked)).isGreaterThan(lastCopied(s, OUTSIDE));
        });
  }

  @ParameterizedTest
  @EnumSource
  void replicatesANewCollectionByItsEventsAlone(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.world.configured.add(C);
          s.given(A, 0, 1);
          s.start();
          s.untilCommitted();
          s.create(C);
          s.put(C, 0);
          s.settle();
          s.put(C, 1);
          s.settle();
          assertThat(s.witness.copied(C)).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void takesNoSnapshotOfACollectionThatWasCreatedAgainEmpty(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          s.given(B, 0, 1, 2, 3);
          Hold read = s.holdReader("read", B);
          s.start();
          s.untilHeld(read);
          s.drop(B);
          s.create(B);
          read.release();
          s.untilCommitted();
          assertThat(s.witness.copied(B)).isEmpty();
          Op insert = s.put(B, 0);
          s.settle();
          assertThat(s.witness.rows(B)).hasSize(1);
          assertThat(s.inSink(B, 0)).isSameAs(insert.doc());
        });
  }

  @ParameterizedTest
  @EnumSource
  void discardsRowsOfACollectionThatWasDroppedAfterTheRead(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1, 2);
          s.given(B, 0);
          Hold read = s.holdReader("have read", A);
          s.start();
          s.untilHeld(read);
          s.untilWritten(s.drop(A));
          read.release();
          s.settle();
          assertThat(s.witness.copied(A)).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void replacesACollectionWhenAnotherOneTakesItsName(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          s.given(OUTSIDE, 1, 2, 3);
          s.start();
          s.untilCommitted();
          s.rename(OUTSIDE, A);
          s.settle();
          assertThat(s.inSink(A, 0)).isNull();
          assertThat(s.witness.copied(A, 3)).hasSize(1);
          s.put(A, 2);
          s.settle();
        });
  }

  @ParameterizedTest
  @EnumSource
  void takesASnapshotOfACollectionThatIsRenamedToAReplicatedName(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(OUTSIDE, 1, 2, 3);
          Hold read = s.holdReader("read", A);
          s.start();
          s.untilCommitted();
          s.rename(OUTSIDE, A);
          s.untilHeld(read);
          s.delete(A, 1);
          assertThat(s.isCommitted()).isFalse();
          read.release();
          s.settle();
          assertThat(s.inSink(A, 1)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void removesTheOldRowsWhenARenameReplacesACollection(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          s.given(B, 2, 3);
          s.start();
          s.untilCommitted();
          s.untilWritten(s.rename(A, B));
          s.settle();
          assertThat(s.inSink(B, 2)).isNull();
          assertThat(s.inSink(A, 0)).isNull();
          assertThat(s.inSink(B, 0)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void removesTheOldRowsWhenAnIncompleteCollectionReplacesAnother(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1, 2, 3, 4, 5);
          s.given(B, 2, 5);
          s.world.chaos.unreadable(A, true);
          s.start();
          s.untilCopied(B);
          s.world.chaos.unreadable(A, false);
          Hold half = s.holdReader("read", A);
          s.untilHeld(half);
          half.pass();
          s.untilCopied(A, 2);
          half.release();
          Hold read = s.holdReader("have read", A);
          s.untilHeld(read);
          s.untilWritten(s.rename(A, B));
          s.delete(B, 5);
          read.release();
          s.settle();
          assertThat(s.inSink(B, 5)).isNull();
          assertThat(s.inSink(A, 0)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void endsTheSnapshotOfACollectionThatIsDropped(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1, 2, 3);
          s.given(B, 0);
          Hold read = s.holdReader("read", A);
          s.start();
          s.untilHeld(read);
          read.pass();
          s.untilCopied(A, 2);
          s.untilHeld(read);
          s.drop(A);
          read.release();
          s.untilCommitted();
          assertThat(s.witness.reads(A)).anyMatch(it -> it.outcome() instanceof Outcome.Gone);
          assertThat(s.inSink(A, 0)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void reachesNoCommitPointIfACollectionIsAddedAsTheLastSnapshotEnds(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          s.given(OUTSIDE, 0, 1, 2);
          Hold read = s.holdReader("have read", A);
          s.start();
          s.untilHeld(read);
          read.pass();
          s.untilCopied(A, 2);
          s.untilHeld(read);
          s.ask(new CopyRequest.Add(NAMED_OUTSIDE));
          read.release();
          s.settle();
          assertThat(commitBehind(s, -1)).isGreaterThan(lastCopied(s, OUTSIDE));
        });
  }

  @ParameterizedTest
  @EnumSource
  void acceptsARequestAgainAfterItCouldNotBeStored(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          s.given(OUTSIDE, 0, 1, 2);
          s.start();
          s.untilCommitted();
          s.let(2);
          if (kind.keepsCheckpoint) {
            s.world.chaos.sinkFaultNext(SinkFault.REFUSED);
          } else {
            s.world.chaos.storeFailsNext(3);
          }
          s.ask(new CopyRequest.Add(NAMED_OUTSIDE));
          s.until("an answer", () -> s.answer().isDone());
          // The store is asked again by itself; a sink that refuses ends the attempt.
          assertThat(s.answer().isCompletedExceptionally()).isEqualTo(kind.keepsCheckpoint);
          if (kind.keepsCheckpoint) {
            s.settle();
            assertThat(s.witness.copied(OUTSIDE)).isEmpty();
            s.demand(new CopyRequest.Add(NAMED_OUTSIDE));
          }
          s.until("it is followed", () -> s.world.followed().contains(OUTSIDE));
          s.settle();
          assertThat(s.inSink(OUTSIDE, 2)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void reachesACommitPointWithoutAnyCollection(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.world.configured.remove(World.VIEW);
          s.start();
          s.until("a commit point", s::isCommitted);
          assertThat(s.witness.reads()).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void doesNotWaitForeverAfterALostReply(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          Hold asked = s.hold("errands", "now done");
          s.start();
          s.untilHeld(asked);
          // The write is there, its answer is not, and another one follows in its place.
          s.mongo.majorityWrite();
          s.mongo.stepDown();
          asked.release();
          s.untilCommitted();
        });
  }

  @ParameterizedTest
  @EnumSource
  void readsNothingWhilePausedAndCompletesAfterwards(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1, 2, 3, 4, 5);
          Hold read = s.holdReader("read", A);
          s.start();
          s.untilHeld(read);
          read.pass();
          s.untilCopied(A, 2);
          s.demand(new CopyRequest.Pause(List.of()));
          s.demand(new CopyRequest.Pause(List.of()));
          read.release();
          s.let(1);
          int reads = s.witness.reads(A).size();
          s.untilStored(s.put(A, 5));
          s.crash();
          s.untilStored(s.delete(A, 0));
          s.let(5);
          assertThat(s.witness.reads(A)).hasSize(reads);
          assertThat(s.isCommitted()).isFalse();
          s.demand(new CopyRequest.Resume(List.of()));
          s.demand(new CopyRequest.Resume(List.of()));
          s.settle();
          assertThat(s.witness.copied(A, 3)).hasSize(1);
        });
  }

  @ParameterizedTest
  @EnumSource
  void showsTheEffectOfARequestAsSoonAsItIsAnswered(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0);
          s.start();
          s.untilCommitted();
          s.demand(new CopyRequest.Pause(List.of()));
          assertThat(s.view().edits().paused()).containsExactly("*");
          s.demand(new CopyRequest.Again(List.of(), true));
          assertThat(s.view().collections()).anyMatch(it -> it.status().isPending());
          s.demand(new CopyRequest.Resume(List.of()));
          assertThat(s.view().edits().paused()).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void resumesOnlyTheNamedCollectionHoweverItWasPaused(SinkKind kind) {
    for (List<String> paused :
        List.of(List.<String>of(), List.of(A.collection(), B.collection()))) {
      Scenario.play(
          kind,
          s -> {
            s.given(A, 0);
            s.given(B, 0);
            s.start();
            s.untilCommitted();
            s.demand(new CopyRequest.Pause(paused));
            s.demand(new CopyRequest.Again(List.of(), true));
            int reads = s.witness.reads(B).size();
            s.demand(new CopyRequest.Resume(List.of(A.toString())));
            s.untilCopied(A);
            s.let(5);
            assertThat(s.witness.reads(B)).hasSize(reads);
            s.demand(new CopyRequest.Resume(List.of(B.collection())));
            s.untilCopied(B);
          });
    }
  }

  @ParameterizedTest
  @EnumSource
  void takesANewSnapshotOfACollectionThatIsNamedTwice(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0);
          s.start();
          s.untilCommitted();
          s.ask(new CopyRequest.Again(List.of(A.collection(), A.toString()), true));
          s.until("an answer", () -> s.answer().isDone());
          assertThat(s.answer()).isCompleted();
        });
  }

  @ParameterizedTest
  @EnumSource
  void deliversWhatChangedWhileACollectionWasRemovedForAMoment(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0);
          s.given(B, 0);
          s.start();
          s.untilCommitted();
          // Without a listing, nothing notices that the collection is not followed.
          Hold listing = s.hold("errands", "list");
          s.demand(new CopyRequest.Remove(List.of(B.toString())));
          s.untilHeld(listing);
          s.put(B, 1);
          s.untilStored(s.put(A, 1));
          s.demand(new CopyRequest.Add(List.of(B.toString())));
          listing.release();
          s.settle();
          assertThat(s.inSink(B, 1)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void deletesWhatWasDeletedWhileACollectionWasRemovedBeforeItsSnapshot(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0);
          s.given(B, 0);
          Hold listing = s.hold("errands", "list");
          s.start();
          s.untilHeld(listing);
          s.untilStored(s.put(B, 1));
          s.demand(new CopyRequest.Remove(List.of(B.toString())));
          s.delete(B, 1);
          s.untilStored(s.put(A, 1));
          s.demand(new CopyRequest.Add(List.of(B.toString())));
          listing.release();
          s.settle();
          assertThat(s.inSink(B, 1)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void acceptsRepeatedChangesOfTheCollectionsDuringASnapshot(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1, 2, 3);
          s.given(B, 0, 1, 2, 3);
          s.given(OUTSIDE, 4, 5);
          Hold ofA = s.holdReader("read", A);
          Hold ofB = s.holdReader("read", B);
          s.start();
          s.until("a reader held", () -> ofA.isHeld() || ofB.isHeld());
          s.demand(new CopyRequest.Remove(List.of(A.toString(), B.toString())));
          s.demand(new CopyRequest.Add(NAMED_OUTSIDE));
          s.demand(new CopyRequest.Add(NAMED_OUTSIDE));
          ofA.release();
          ofB.release();
          s.untilCommitted();
          assertThat(s.witness.copied(OUTSIDE, 4)).hasSize(1);
          s.demand(new CopyRequest.Add(List.of(A.toString())));
          s.settle();
          assertThat(s.inSink(A, 3)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void reachesNoCommitPointWhileACollectionIsUnreadable(SinkKind kind) {
    Scenario.play(
        kind,
        Shape.SMALL.withReaders(2),
        s -> {
          s.given(A, 0, 1, 2);
          s.given(B, 0, 1, 2);
          s.world.chaos.unreadable(B, true);
          s.start();
          s.untilCopied(A);
          s.until(
              "it shows",
              () ->
                  s.view().collections().stream()
                      .anyMatch(it ->
                          it.namespace().equals(B)
                              && it.status() == Status.UNREADABLE
                              && it.reason().equals(Reason.other("not allowed"))));
          s.untilStored(s.put(A, 3));
          s.untilStored(s.put(B, 3));
          s.let(40);
          assertThat(s.isCommitted()).isFalse();
          s.world.chaos.unreadable(B, false);
          s.settle();
          assertThat(s.inSink(B, 0)).isNotNull();
        });
  }

  /** Opened before the new copy began, and emitted behind that one's row of the same document. */
  @ParameterizedTest
  @EnumSource
  void keepsARefreshedDocumentWhenANewSnapshotBegins(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1, 2, 3, 4, 5);
          s.start();
          s.untilCommitted();
          Hold stream = s.hold("read", "poll");
          s.untilHeld(stream);
          Op first = s.put(A, 5);
          for (int n = 0; n < 20; n++) {
            s.put(A, 5);
          }
          // No longer to be had as of its opening: read as it is, it waits for the stream for long.
          s.mongo.forgetSnapshotsBefore(first.time());
          s.ask(new CopyRequest.Renew(A, List.of(s.mongo.keys.anySpelling(0, s.world.random))));
          s.let(1);
          stream.pass();
          s.untilHeld(stream);
          Hold rest = s.hold("copy", "read", reader -> s.witness.copied(A, 0).size() > 1);
          s.ask(new CopyRequest.Again(List.of(A.toString()), true));
          s.pass(stream, () -> s.witness.copied(A, 0).stream().anyMatch(Item.Row::isRenewed));
          rest.release();
          s.settle();
          assertThat(s.inSink(A, 0)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = ".*TABLE_WITH_STATE")
  void deliversOtherCollectionsWhileOneIsSuspended(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          s.given(B, 0, 1);
          s.start();
          s.untilCommitted();
          s.world.chaos.unwritable(A, true);
          s.delete(A, 0);
          s.until("A is suspended", () -> s.view().suspended().equals(List.of(A)));
          Op later = s.put(B, 0);
          s.untilStored(later);
          assertThat(s.inSink(B, 0)).isSameAs(later.doc());
          assertThat(s.inSink(A, 0)).isNotNull();
          s.let(60);
          assertThat(s.isCommitted()).isFalse();
          // Tried after 5, 15 and 35 seconds.
          assertThat(s.witness.all(Item.Reset.class, A)).hasSizeLessThan(5);
          s.kill();
          s.world.chaos.unwritable(A, false);
          s.start();
          s.settle();
          assertThat(s.inSink(A, 0)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = ".*TABLE_WITH_STATE")
  void theCommitPointCallsNoCollectionSuspendedThatWorksAgain(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0);
          s.given(B, 0);
          s.start();
          s.untilCommitted();
          s.world.chaos.unwritable(A, true);
          s.delete(A, 0);
          s.until("A is suspended", () -> s.view().suspended().equals(List.of(A)));
          s.world.chaos.unwritable(B, true);
          s.delete(B, 0);
          s.until("both are suspended", () -> s.view().suspended().size() == 2);
          s.world.chaos.unwritable(A, false);
          s.until(
              "only B is suspended",
              () -> s.view().suspended().equals(List.of(B)) && s.inSink(A, 0) == null);
          assertThat(s.view().commit().reason()).endsWith(" was suspended");
          s.world.chaos.unwritable(B, false);
          s.settle();
        });
  }
}
