package dev.millrace.sim;

import static dev.millrace.sim.World.A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.sim.Scenario.Hold;
import dev.millrace.sim.World.Shape;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Who leads, who no longer does, and who does not know yet. */
class LeadershipScenariosTest {
  private static final Shape ELECTING = Shape.SMALL.withElections();
  private static final int[] ALL_SIX = {0, 1, 2, 3, 4, 5};

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "LOG|LOG_WITHOUT_DUPLICATES")
  void rejectsALateBatchOfAFormerLeader(SinkKind kind) {
    Scenario.play(
        kind,
        ELECTING,
        s -> {
          s.given(A, ALL_SIX);
          Running deposed = s.start();
          Hold hearing = s.hold("voter", "deposed");
          Hold sent =
              s.hold(
                  "deliver",
                  "await",
                  actor ->
                      actor.life == deposed.instance.life && isSendingRows(s, deposed.instance));
          s.untilHeld(sent);
          s.world.baton.standStill(deposed.instance.life, 3_600_000_000_000L);
          s.takeOver();
          s.delete(A, 0);
          s.untilCommitted();
          s.world.baton.standStill(deposed.instance.life, 0);
          sent.release();
          s.let(5);
          assertThat(s.inSink(A, 0)).isNull();
          hearing.release();
          s.let(5);
          assertThat(deposed.isFinished()).isFalse();
          s.elect(deposed);
          s.untilStored(s.delete(A, 1));
          assertThat(s.world.store.term()).isEqualTo(new Term(3));
          s.settle();
        });
  }

  @ParameterizedTest
  @EnumSource
  void theElectedLeaderTakesTheTermBack(SinkKind kind) {
    Scenario.play(
        kind,
        ELECTING,
        s -> {
          s.given(A, ALL_SIX);
          Hold beginning =
              s.hold("main", "begin", actor -> actor.life == s.world.instances().getFirst().life);
          Running slow = s.start();
          s.untilHeld(beginning);
          Running next = s.takeOver();
          s.untilCommitted();
          assertThat(s.world.store.term()).isEqualTo(new Term(1));
          beginning.release();
          s.until("the term taken", () -> s.world.store.term().equals(new Term(2)));
          s.untilStored(s.put(A, 0));
          s.until("and taken back", () -> s.world.store.term().equals(new Term(3)));
          s.settle();
          assertThat(stored(s).term()).isEqualTo(new Term(3));
          assertThat(slow.isFinished()).isFalse();
          assertThat(next.isFinished()).isFalse();
        });
  }

  @ParameterizedTest
  @EnumSource
  void sendsNothingWhileThereIsNoLeader(SinkKind kind) {
    Scenario.play(
        kind,
        ELECTING,
        s -> {
          s.given(A, ALL_SIX);
          Running first = s.start();
          s.untilCommitted();
          s.world.elections.depose();
          s.let(1);
          Op meanwhile = s.put(A, 0);
          s.let(10);
          assertThat(s.witness.times(meanwhile)).isZero();
          s.world.elections.elect(first.instance);
          s.untilStored(meanwhile);
          assertThat(s.world.store.term()).isEqualTo(new Term(2));
          s.settle();
        });
  }

  @ParameterizedTest
  @EnumSource
  void aLateSaveDoesNotReplaceALaterPosition(SinkKind kind) {
    Scenario.play(
        kind,
        ELECTING,
        s -> {
          s.given(A, ALL_SIX);
          s.start();
          s.untilCommitted();
          Hold saving = s.hold("save", "save");
          s.put(A, 0);
          s.untilHeld(saving);
          s.world.chaos.storeFailsNext(1);
          saving.release();
          s.let(.5);
          Position last = s.put(A, 1).token();
          s.until("a later one saved", () -> stored(s).position().compareTo(last) >= 0);
          Checkpoint later = stored(s);
          assertThat(s.world.store.lateArrival()).isTrue();
          assertThat(stored(s)).isEqualTo(later);
        });
  }

  private static boolean isSendingRows(Scenario s, Instance instance) {
    return s.witness.sending(instance).stream().anyMatch(Item.Row.class::isInstance);
  }

  private static Checkpoint stored(Scenario s) {
    return s.world.store.checkpoint().orElseThrow();
  }
}
