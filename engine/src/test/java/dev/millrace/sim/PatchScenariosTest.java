package dev.millrace.sim;

import static dev.millrace.sim.SinkKind.LOG_WITH_STATE;
import static dev.millrace.sim.World.A;
import static dev.millrace.sim.World.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.engine.CopyRequest;
import dev.millrace.model.Failure;
import dev.millrace.sim.Scenario.Hold;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates without their documents, which arrive between the read of a row and its delivery. */
class PatchScenariosTest {
  private static final Failure THROTTLED = new Failure.Transient("MR-SOURCE-BUSY", "too busy");

  /** Returns when the first rows were read, and wait. */
  private static Hold startAndRead(Scenario s) {
    s.world.variations.add(Variation.DELTA);
    Hold read = s.holdReader("have read", A);
    s.start();
    s.untilHeld(read);
    return read;
  }

  /** Returns when both documents were patched, and are about to be read again. */
  private static Hold patchAndHoldSecondRead(Scenario s, boolean isCapped) {
    s.given(A, isCapped, 0, 1);
    Hold read = startAndRead(s);
    s.update(A, 0);
    s.untilStored(s.update(A, 1));
    Hold again = s.hold("deliver", "find");
    read.release();
    s.untilHeld(again);
    return again;
  }

  @ParameterizedTest
  @EnumSource
  void deliversTheWholeDocumentAfterItsPatch(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.given(A, 0, 1);
          Hold read = startAndRead(s);
          Op patch = s.update(A, 0);
          s.untilStored(patch);
          read.release();
          s.settle();
          assertThat(s.witness.copied(A, 0)).extracting(Item.Row::doc).containsExactly(patch.doc());
        });
  }

  @Test
  void skipsTheRowIfAnInsertPrecedesThePatch() {
    Scenario.play(
        LOG_WITH_STATE,
        s -> {
          s.given(A, 0, 1);
          Hold read = startAndRead(s);
          s.delete(A, 0);
          s.put(A, 0);
          s.untilStored(s.update(A, 0));
          read.release();
          s.settle();
          assertThat(s.witness.copied(A, 0)).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void endsAlthoughADocumentChangesDuringEveryRead(boolean isCapped) {
    Scenario.play(
        LOG_WITH_STATE,
        s -> {
          Hold again = patchAndHoldSecondRead(s, isCapped);
          for (int reads = 0; !s.isCopied(A, 2); reads++) {
            assertThat(reads).isLessThan(6);
            s.update(A, 0);
            again.pass();
            s.until("a read, or the end", () -> again.isHeld() || s.isCopied(A, 2));
          }
        });
  }

  @Test
  void readsThePresentIfMongoDbHasForgottenTheStreamsTime() {
    Scenario.play(
        LOG_WITH_STATE,
        s -> {
          Hold again = patchAndHoldSecondRead(s, false);
          s.delete(A, 0);
          s.mongo.forgetSnapshotsBefore(s.update(A, 1).time());
          again.release();
          s.settle();
          assertThat(s.witness.copied(A, 1)).hasSize(1);
        });
  }

  @ParameterizedTest
  @EnumSource
  void doesNotTakeARenameDuringTheSecondReadForDeletes(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          Hold again = patchAndHoldSecondRead(s, true);
          s.rename(A, B);
          for (int i = 0; i < 20; i++) {
            s.mongo.majorityWrite();
          }
          again.release();
          s.settle();
          assertThat(s.inSink(B, 0)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void deliversTheDocumentAfterAKillDuringTheSecondRead(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          patchAndHoldSecondRead(s, false);
          s.crash();
          s.settle();
          assertThat(s.inSink(A, 0)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource
  void repeatsAFailedSecondReadWithoutARestart(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          Hold again = patchAndHoldSecondRead(s, false);
          Hold stopping = s.hold("main", "stopping");
          s.world.chaos.failNext("find", THROTTLED);
          again.release();
          s.until("the end, or a restart", () -> s.isCopied(A, 2) || stopping.isHeld());
          assertThat(stopping.isHeld()).isFalse();
          stopping.release();
        });
  }

  @Test
  void aFailedSecondReadOfARefreshFailsOnlyTheRequest() {
    Scenario.play(
        LOG_WITH_STATE,
        s -> {
          Hold found = patchDuringRefresh(s);
          s.world.chaos.failNext("find", THROTTLED);
          found.release();
          s.until("the answer", () -> s.answer().isDone());
          assertThatThrownBy(s.answer()::join).hasMessageContaining(THROTTLED.message());
        });
  }

  /** Returns when a document was read for a refresh and then patched, and the reply is held. */
  private static Hold patchDuringRefresh(Scenario s) {
    s.given(A, 0, 1);
    startAndRead(s).release();
    s.untilCommitted();
    Hold found = s.hold("errands", "found");
    s.ask(new CopyRequest.Renew(A, List.of(s.mongo.keys.anySpelling(0, s.world.random))));
    s.untilHeld(found);
    s.untilStored(s.update(A, 0));
    return found;
  }

  @Test
  void anOrderedSnapshotDeliversADocumentThatWasUpdatedDuringItsPause() {
    Scenario.play(
        LOG_WITH_STATE,
        s -> {
          s.world.variations.add(Variation.ORDERED_SNAPSHOTS);
          s.given(A, 0, 1);
          Hold read = s.holdReader("have read", A);
          s.start();
          s.untilHeld(read);
          s.demand(new CopyRequest.Pause(List.of()));
          s.untilStored(s.update(A, 0));
          s.demand(new CopyRequest.Resume(List.of()));
          s.settle();
          assertThat(s.witness.copied(A, 0)).hasSize(1);
        });
  }

  @Test
  void refreshesADocumentThatIsPatchedDuringTheRequest() {
    Scenario.play(
        LOG_WITH_STATE,
        s -> {
          Hold found = patchDuringRefresh(s);
          Op patch = s.update(A, 0);
          s.untilStored(patch);
          // A further round would stay held, as a document that changes all the time would cause
          // them for ever.
          found.pass();
          s.until("the answer", () -> s.answer().isDone());
          assertThat(s.answer()).isCompleted();
          assertThat(s.witness.rows(A, 0))
              .filteredOn(Item.Row::isRenewed)
              .extracting(Item.Row::doc)
              .containsExactly(patch.doc());
        });
  }
}
