package dev.millrace.sim;

import static dev.millrace.sim.World.A;
import static dev.millrace.sim.World.B;
import static dev.millrace.sim.World.OUTSIDE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.sim.Chaos.SinkFault;
import dev.millrace.sim.Scenario.Hold;
import dev.millrace.sim.World.Shape;
import dev.millrace.source.CopySource.Outcome;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** Crashes, second instances, lost answers and lost history while collections are copied. */
class RecoveryScenariosTest {
  private static final int[] ALL_SIX = {0, 1, 2, 3, 4, 5};

  @ParameterizedTest
  @EnumSource
  void doesNotReadACompleteCollectionAgainAfterAStop(SinkKind kind) {
    Scenario.play(
        kind,
        Shape.SMALL.withReaders(2),
        s -> {
          s.given(A, ALL_SIX);
          s.given(B, ALL_SIX);
          s.world.chaos.unreadable(B, true);
          s.start();
          s.untilCopied(A);
          s.world.chaos.unreadable(B, false);
          Hold read = s.holdReader("read", B);
          s.pass(read, () -> s.isCopied(B, 1));
          s.kill();
          int before = s.witness.reads(A).size();
          read.release();
          s.delete(A, 0);
          s.put(A, 1);
          s.delete(B, 0);
          s.put(B, 1);
          s.start();
          s.settle();
          assertThat(s.witness.reads(A)).hasSize(before);
        });
  }

  @ParameterizedTest
  @EnumSource
  void missesNoDocumentIfKilledInTheMiddleOfAChunk(SinkKind kind) {
    Scenario.play(
        kind,
        Shape.SMALL.withReaders(3),
        s -> {
          s.given(A, ALL_SIX);
          Hold written =
              s.holdParcel(
                  kind.isAtomic() ? "acknowledging" : "writing",
                  item -> item instanceof Item.Row row && row.isCopied());
          s.start();
          for (int n = 0; n < 3; n++) {
            s.until("some rows written, or all", () -> written.isHeld() || s.isCommitted());
            if (written.isHeld()) {
              s.put(A, n);
              s.crash();
            }
          }
          s.settle();
        });
  }

  @ParameterizedTest
  @EnumSource
  void readsAChunkAgainIfKilledBeforeItsDelivery(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, ALL_SIX);
          Hold stream = s.hold("read", "poll");
          s.start();
          s.until("a chunk read", () -> !s.witness.reads(A).isEmpty());
          s.let(1);
          assertThat(s.witness.copied(A)).isEmpty();
          s.kill();
          s.delete(A, 0);
          stream.release();
          int before = s.witness.reads(A).size();
          s.start();
          s.settle();
          assertThat(s.witness.reads(A).get(before).chunk().span())
              .isEqualTo(s.witness.reads(A).get(0).chunk().span());
          assertThat(s.witness.copied(A, 0)).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void keepsADocumentDeletedIfKilledBeforeThePositionIsStored(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          Hold read = s.holdReader("have read", A);
          s.start();
          s.untilHeld(read);
          Op delete = s.delete(A, 0);
          Hold acknowledged =
              s.holdParcel("acknowledging", item -> delete.token().equals(Item.tokenOf(item)));
          s.untilWritten(delete);
          s.untilHeld(acknowledged);
          s.kill();
          read.release();
          acknowledged.release();
          int before = s.witness.reads(A).size();
          Hold stream = s.hold("read", "poll");
          s.start();
          s.until("read again", () -> s.witness.reads(A).size() > before);
          stream.release();
          s.settle();
          assertThat(s.witness.reads(A).subList(before, s.witness.reads(A).size()))
              .noneMatch(it -> ClusterTime.isAfter(delete.time(), it.chunk().at()));
          assertThat(s.witness.copied(A, 0)).isEmpty();
          assertThat(s.inSink(A, 0)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void keepsADocumentDeletedAfterARestartWithinTheSameTerm(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          Hold read = s.holdReader("have read", A);
          s.start();
          s.untilHeld(read);
          s.let(2);
          s.world.chaos.sinkFaultNext(SinkFault.LOST_ACK);
          Op delete = s.delete(A, 0);
          s.untilWritten(delete);
          int before = s.witness.reads(A).size();
          Hold stream = s.hold("read", "poll");
          s.untilHeld(stream);
          read.release();
          s.until("read again", () -> s.witness.reads(A).size() > before);
          stream.release();
          s.settle();
          assertThat(s.world.store.term().toString()).isEqualTo("1");
          assertThat(s.witness.reads(A).subList(before, s.witness.reads(A).size()))
              .noneMatch(it -> ClusterTime.isAfter(delete.time(), it.chunk().at()));
          assertThat(s.witness.copied(A, 0)).isEmpty();
        });
  }

  // The engine asks a server for whole images or for none that can be missing; where one is, the
  // source ends it with this failure. Copying by itself could lose the same image again for ever.
  @ParameterizedTest
  @EnumSource
  void stopsIfAnImageIsMissing(SinkKind kind) {
    assertThatThrownBy(() ->
            Scenario.play(
                kind,
                s -> {
                  s.given(A, 0, 1);
                  s.start();
                  s.untilCommitted();
                  Hold stream = s.hold("read", "poll");
                  s.untilHeld(stream);
                  Op update = s.put(A, 0);
                  s.world.chaos.failNext(
                      "poll", new Failure.Fatal("MR-SOURCE-IMAGE-MISSING", "none"));
                  Hold stopping = s.hold("main", "stopping");
                  stream.release();
                  s.untilHeld(stopping);
                  s.let(20);
                  assertThat(s.isStored(update)).isFalse();
                  stopping.release();
                  s.let(20);
                }))
        .hasMessageContaining("stopped: Fatal[code=MR-SOURCE-IMAGE-MISSING");
  }

  @ParameterizedTest
  @EnumSource
  void deliversALargeEventWholeIfKilledBetweenItsFragments(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, ALL_SIX);
          Hold read = s.holdReader("have read", A);
          s.start();
          s.untilHeld(read);
          Hold stream = s.hold("read", "polled");
          s.world.chaos.splitNext();
          Op small = s.write(() -> s.mongo.put(A, 0));
          Op large = s.put(A, 1);
          s.untilHeld(stream);
          stream.pass();
          s.until("the next part", stream::isHeld);
          assertThat(s.isStored(large)).isFalse();
          s.crash();
          stream.release();
          read.release();
          s.settle();
          assertThat(s.witness.times(small)).isPositive();
          assertThat(s.inSink(A, 1)).isSameAs(large.doc());
        });
  }

  @ParameterizedTest
  @EnumSource
  void takesANewSnapshotAndRemovesDeletedDocumentsAfterHistoryWasLost(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, ALL_SIX);
          s.given(B, 0, 1);
          Hold read = s.holdReader("read", A);
          s.start();
          s.untilHeld(read);
          read.pass();
          s.untilCopied(A, 2);
          s.kill();
          read.release();
          s.delete(A, 0);
          s.put(A, 1);
          s.delete(A, 5);
          s.loseHistory();
          assertThat(s.inSink(A, 0)).isNotNull();
          s.start();
          s.settle();
          assertThat(s.inSink(A, 0)).isNull();
          assertThat(s.witness.all(Item.Reset.class, A)).isNotEmpty();
          assertThat(s.witness.all(Item.Swept.class, A)).isNotEmpty();
        });
  }

  // What a log's readers have they keep themselves.
  @ParameterizedTest
  @EnumSource(mode = Mode.MATCH_ANY, names = ".*TABLE.*")
  void removesDeletedDocumentsFromATableWhosePositionWasLost(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, ALL_SIX);
          s.given(B, ALL_SIX);
          s.start();
          s.untilCommitted();
          s.kill();
          s.world.store.lose();
          s.delete(A, 0);
          s.drop(B);
          assertThat(s.inSink(A, 0)).isNotNull();
          assertThat(s.inSink(B, 0)).isNotNull();
          Hold listed = s.hold("errands", "listed");
          s.start();
          s.untilHeld(listed);
          // Nothing is copied of one that comes after the listing.
          s.create(B);
          s.put(B, 1);
          s.settle();
          assertThat(s.inSink(A, 0)).isNull();
          assertThat(s.inSink(B, 0)).isNull();
        });
  }

  /** A listing has an entry for a view, and for a configured name without a collection. */
  @ParameterizedTest
  @EnumSource
  void removesTheRowsOfACollectionThatBecameAViewWhileHistoryWasLost(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0);
          s.given(World.VIEW, 0, 1);
          s.start();
          s.untilCommitted();
          s.kill();
          s.drop(World.VIEW);
          s.loseHistory();
          assertThat(s.inSink(World.VIEW, 0)).isNotNull();
          s.start();
          s.settle();
          assertThat(s.inSink(World.VIEW, 0)).isNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void keepsACollectionThatIsCreatedAgainAfterHistoryWasLost(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, ALL_SIX);
          s.given(B, ALL_SIX);
          s.start();
          s.untilCommitted();
          s.kill();
          s.drop(B);
          s.loseHistory();
          Hold listed = s.hold("errands", "listed");
          s.start();
          s.untilHeld(listed);
          listed.pass();
          s.untilHeld(listed);
          s.create(B);
          Op made = s.put(B, 1);
          s.untilWritten(made);
          s.untilWritten(s.put(A, 0));
          listed.release();
          s.settle();
          assertThat(s.inSink(B, 0)).isNull();
          assertThat(s.inSink(B, 1)).isSameAs(made.doc());
        });
  }

  @ParameterizedTest
  @EnumSource
  void stopsIfHistoryIsLostThreeTimesWithoutProgress(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, ALL_SIX);
          Hold stream = s.hold("read", "poll");
          Running first = s.start();
          for (int loss = 0; loss < 3; loss++) {
            s.untilHeld(stream);
            s.mongo.majorityTo(s.mongo.noop());
            s.loseHistory();
            s.world.chaos.failNext("poll", new Failure.Transient("MR-SOURCE", "away"));
            stream.pass();
          }
          s.until("it stopped", first::isFinished);
          assertThat(first.ended)
              .isInstanceOf(Failure.PositionLost.class)
              .hasFieldOrPropertyWithValue("code", "MR-HISTORY-LOST-AGAIN");
          stream.release();
          s.delete(A, 0);
          s.crash();
          s.settle();
        });
  }

  @ParameterizedTest
  @EnumSource
  void missesNoDocumentIfSeveralReadersAreKilled(SinkKind kind) {
    int[] keys = java.util.stream.IntStream.range(0, 17).toArray();
    Scenario.play(
        kind,
        Shape.SMALL.withKeys(17).withReaders(4),
        s -> {
          s.given(A, keys);
          Hold read = s.holdReader("have read", A);
          s.start();
          for (int n = 0; n < 3; n++) {
            int rows = 3 * n + 1;
            s.pass(read, () -> s.isCopied(A, rows));
            s.crash();
          }
          read.release();
          s.settle();
          for (int key : keys) {
            assertThat(s.witness.copied(A, key)).isNotEmpty();
          }
        });
  }

  @ParameterizedTest
  @EnumSource
  void resumesAQuietCollectionWhoseLastChangeHasLeftTheOplog(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, ALL_SIX);
          s.given(OUTSIDE, 0);
          s.start();
          s.untilCommitted();
          long quiet = s.mongo.now();
          for (int n = 0; n < 30; n++) {
            s.put(OUTSIDE, n % 6);
            s.let(1);
          }
          s.kill();
          assertThat(ClusterTime.isAfter(s.world.auditor.covered().time(), quiet)).isTrue();
          s.mongo.forgetBefore(quiet);
          int reads = s.witness.reads().size();
          s.start();
          s.settle();
          s.put(A, 0);
          s.settle();
          assertThat(s.witness.reads()).hasSize(reads);
          assertThat(s.witness.all(Item.Reset.class, null)).isEmpty();
        });
  }

  @ParameterizedTest
  @EnumSource
  void deliversTheRestOfATransactionAfterAStartInItsMiddle(SinkKind kind) {
    Scenario.play(
        kind,
        Shape.SMALL.withParcelsOf(1).withTransactionsInParts(),
        s -> {
          s.given(A, ALL_SIX);
          s.given(B, 0, 1);
          s.start();
          s.untilCommitted();
          Hold stream = s.hold("read", "poll");
          s.untilHeld(stream);
          Op last =
              s.write(() -> {
                s.mongo.delete(A, 0);
                s.mongo.put(B, 0);
                s.mongo.delete(A, 1);
                s.mongo.put(B, 1);
              });
          List<Op> all = s.mongo.oplog().stream().filter(op -> op.time() == last.time()).toList();
          Hold second = s.holdParcel("send", item -> all.get(1).token().equals(Item.tokenOf(item)));
          stream.release();
          s.untilHeld(second);
          s.untilStored(all.get(0));
          s.kill();
          second.release();
          // The first answer of a stream may be empty, and says nothing of what is behind it.
          Hold answered = s.hold("read", "poll");
          s.start();
          s.untilHeld(answered);
          answered.pass();
          s.untilHeld(answered);
          s.let(3);
          answered.release();
          s.settle();
          for (Op op : all) {
            assertThat(s.witness.times(op)).isPositive();
          }
        });
  }

  @ParameterizedTest
  @EnumSource
  void deliversEveryChangeOfATransactionThatIsSplitOverTwoBatches(SinkKind kind) {
    Scenario.play(
        kind,
        Shape.SMALL.withTransactionsInParts(),
        s -> {
          s.given(A, ALL_SIX);
          s.start();
          s.untilCommitted();
          Hold stream = s.hold("read", "poll");
          s.untilHeld(stream);
          Op last =
              s.write(() -> {
                for (int key : ALL_SIX) {
                  s.mongo.delete(A, key);
                }
              });
          List<Op> all = s.mongo.oplog().stream().filter(op -> op.time() == last.time()).toList();
          stream.pass();
          s.untilHeld(stream);
          s.untilStored(all.get(0));
          assertThat(s.isStored(last)).isFalse();
          s.let(2);
          s.crash();
          stream.release();
          s.settle();
          for (Op op : all) {
            assertThat(s.witness.times(op)).isPositive();
            if (kind == SinkKind.LOG_WITH_STATE) {
              assertThat(s.witness.times(op)).isOne();
            }
          }
          assertThat(s.witness.reads()).noneMatch(it -> it.outcome() instanceof Outcome.Refused);
        });
  }
}
