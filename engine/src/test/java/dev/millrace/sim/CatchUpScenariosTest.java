package dev.millrace.sim;

import static dev.millrace.sim.World.A;
import static dev.millrace.sim.World.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Checkpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A suspended collection gets the changes that it has missed, and a snapshot only if it must. */
class CatchUpScenariosTest {
  private static final String SUSPENDING = ".*TABLE_WITH_STATE";

  /** Returns as soon as the sink has left out a change, before the engine knows of it. */
  private static Op suspendA(Scenario s) {
    s.given(A, 0, 1);
    s.given(B, 0, 1);
    s.start();
    s.untilCommitted();
    s.world.chaos.unwritable(A, true);
    Scenario.Hold answer = s.hold("deliver", "acknowledging", any -> s.world.sink.wasSuspended(A));
    Op first = s.delete(A, 0);
    s.untilHeld(answer);
    answer.release();
    return first;
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = SUSPENDING)
  void deliversEachMissedChangeOnceDespiteCrashesAndRejections(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          List<Op> missed = new ArrayList<>(List.of(suspendA(s)));
          s.crash();
          for (int i = 0; i < 20; i++) {
            missed.add(s.put(A, 2));
            missed.add(s.delete(A, 2));
            s.let(1);
          }
          s.untilStored(s.put(B, 0));
          s.world.chaos.unwritable(A, false);
          s.untilWritten(missed.get(3));
          s.world.chaos.unwritable(A, true);
          s.crash();
          s.let(2);
          s.settle();
          assertThat(missed).allMatch(op -> s.witness.times(op) == 1);
          assertThat(s.witness.copied(A)).hasSize(2);
        });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = SUSPENDING)
  void snapshotsOnlyThatCollectionIfTheOplogHasLostItsChanges(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          suspendA(s);
          Op later = s.put(B, 0);
          s.untilStored(later);
          s.mongo.forgetBefore(later.time());
          s.settle();
          assertThat(s.witness.all(Item.Swept.class, null))
              .extracting(Item::namespace)
              .containsExactly(A);
        });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = SUSPENDING)
  void takesASnapshotAfterASuspensionWithoutABookmark(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.world.storesBookmarks = false;
          suspendA(s);
          s.settle();
          assertThat(s.witness.all(Item.Swept.class, A)).hasSize(1);
        });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = SUSPENDING)
  void isExactAfterCatchingUpWithoutAnotherReplyOfTheStream(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          suspendAAndHoldTheStream(s);
          assertThat(catchUp(s).isExact()).isTrue();
        });
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ANY, names = SUSPENDING)
  void isNotExactWhileReplayedDocumentsMayBeAheadOfTheStream(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          suspendAAndHoldTheStream(s);
          s.put(A, 1);
          assertThat(catchUp(s).isExact()).isFalse();
          s.settle();
          assertThat(stored(s).isExact()).isTrue();
        });
  }

  /** The stream stops after it has passed all writes. */
  private static void suspendAAndHoldTheStream(Scenario s) {
    s.world.marksExactCommits = true;
    suspendA(s);
    s.until("a withdrawn commit point", () -> !stored(s).copy().consistent());
    // The next commit point needs a later time than the withdrawn one.
    s.untilStored(s.put(B, 0));
    s.let(5);
    s.untilHeld(s.hold("read", "poll"));
    assertThat(stored(s).isExact()).isFalse();
  }

  /** Returns the checkpoint of the first commit point after the suspension. */
  private static Checkpoint catchUp(Scenario s) {
    s.world.chaos.unwritable(A, false);
    s.until("a commit point", () -> stored(s).copy().consistent());
    return stored(s);
  }

  private static Checkpoint stored(Scenario s) {
    return Objects.requireNonNull(s.world.auditor.newestDurable());
  }
}
