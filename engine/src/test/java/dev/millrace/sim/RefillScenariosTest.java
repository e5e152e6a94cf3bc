package dev.millrace.sim;

import static dev.millrace.sim.World.A;
import static dev.millrace.sim.World.B;
import static dev.millrace.sim.World.C;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.sim.World.Shape;
import dev.millrace.source.CopyPlan.Overwrite;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Snapshots that a start decides on: of emptied tables, and on request to overwrite. */
class RefillScenariosTest {
  @Retention(RetentionPolicy.RUNTIME)
  @ParameterizedTest
  @EnumSource(
      names = {"VERSIONED_TABLE_WITH_STATE", "VERSIONED_TABLE", "BUFFERED_TABLE_WITH_STATE"})
  private @interface OnTables {}

  private static void copy(Scenario s) {
    s.world.emptiesTables = true;
    s.given(A, 0, 1, 2, 3);
    s.start();
    s.untilCommitted();
  }

  private static Generation generation(Scenario s, Namespace name) {
    return requireNonNull(s.stored(name)).generation();
  }

  @OnTables
  void remembersAnEmptiedTableIfKilledAfterItsFirstNewRow(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          copy(s);
          s.kill();
          s.world.sink.empty(A);
          Scenario.Hold snapshot = s.holdReader("read", A);
          s.put(A, 5);
          s.start();
          s.until("the new row", () -> s.inSink(A, 5) != null);
          s.untilHeld(snapshot);
          s.crash();
        });
  }

  /** The auditor checks that a table has all changes before the time that is stored for it. */
  @OnTables
  void claimsNoTimeForATableThatWasEmptiedWhileHistoryWasLost(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          copy(s);
          s.untilStored(s.put(A, 4));
          s.kill();
          s.world.sink.empty(A);
          s.put(A, 5);
          s.loseHistory();
          s.start();
        });
  }

  @OnTables
  void claimsNoTimeForATableThatWasEmptiedDuringItsNewSnapshot(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          copy(s);
          s.untilStored(s.put(A, 4));
          s.kill();
          s.loseHistory();
          Scenario.Hold snapshot = s.holdReader("read", A);
          s.start();
          s.untilHeld(snapshot);
          s.kill();
          s.world.sink.empty(A);
          s.start();
        });
  }

  @OnTables
  void fillsATableAgainWhoseRowsCameOnlyFromEventsAndWereRenamed(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.world.configured.add(C);
          copy(s);
          s.given(B, 0, 1);
          s.rename(B, C);
          s.untilCommitted();
          s.kill();
          s.world.sink.empty(C);
          s.start();
        });
  }

  @OnTables
  void takesOneSnapshotOfATableThatDeletesHaveEmptied(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          copy(s);
          s.given(B, 0);
          s.untilStored(s.delete(B, 0));
          s.crash();
          s.let(1);
          s.untilCommitted();
          Generation second = generation(s, B);
          s.crash();
          s.untilStored(s.put(A, 0));
          s.untilCommitted();
          assertThat(generation(s, B)).isEqualTo(second);
        });
  }

  @OnTables
  void aLeaderThatIsElectedAgainDoesNotOverwriteAgain(SinkKind kind) {
    Scenario.play(
        kind,
        Shape.SMALL.withElections(),
        s -> {
          s.given(A, 0, 1);
          s.world.overwrite = new Overwrite(Set.of(), true);
          Running leader = s.start();
          s.untilCommitted();
          Generation first = generation(s, A);
          s.world.elections.depose();
          s.let(1);
          s.elect(leader);
          s.untilStored(s.put(A, 2));
          s.settle();
          assertThat(generation(s, A)).isEqualTo(first);
        });
  }

  @OnTables
  void completesAnOverwriteWithoutBeingAskedAgainAndSparesAnArchive(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.world.operations.remove(Operation.DELETE);
          s.given(B, 0, 1);
          copy(s);
          s.delete(A, 0);
          s.delete(B, 0);
          s.kill();
          s.world.overwrite = new Overwrite(Set.of(A), true);
          s.start();
          s.until("the request stored", () -> requireNonNull(s.stored(A)).isPending());
          s.world.overwrite = null;
          s.crash();
          s.untilCopied(A);
          s.untilCommitted();
          assertThat(s.inSink(A, 0)).isNull();
          assertThat(s.inSink(B, 0)).isNotNull();
        });
  }
}
