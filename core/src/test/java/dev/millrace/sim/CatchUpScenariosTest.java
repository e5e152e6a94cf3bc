package dev.millrace.sim;

import static dev.millrace.sim.World.A;
import static dev.millrace.sim.World.B;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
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
}
