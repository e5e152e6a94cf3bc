package dev.millrace.sim;

import static dev.millrace.sim.World.A;
import static dev.millrace.sim.World.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CopyRequest;
import dev.millrace.model.Operation;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which snapshots remove rows if the settings keep some. */
class KeptRowsScenariosTest {
  private static void startWithout(Operation omitted, Scenario s) {
    s.world.operations.remove(omitted);
    s.given(A, 0, 1);
    s.given(B, 0, 1);
    s.start();
    s.untilCommitted();
  }

  @ParameterizedTest
  @EnumSource(names = {"LOG_WITH_STATE", "VERSIONED_TABLE_WITH_STATE"})
  void removesArchivedRowsOnlyInTheSnapshotThatAPersonAskedFor(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          startWithout(Operation.DELETE, s);
          s.delete(A, 0);
          s.demand(new CopyRequest.Again(List.of("a"), true));
          s.untilCommitted();
          assertThat(s.inSink(A, 0)).isNotNull();

          s.demand(new CopyRequest.Again(List.of("a"), false));
          s.crash();
          s.untilCommitted();
          assertThat(s.inSink(A, 0)).isNull();

          s.kill();
          s.delete(A, 1);
          s.put(A, 2);
          s.loseHistory();
          s.start();
          s.untilCommitted();
          assertThat(s.inSink(A, 1)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource(names = {"LOG_WITH_STATE", "VERSIONED_TABLE_WITH_STATE"})
  void removesMissedDeletesUnlessTheCollectionWasReplaced(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          startWithout(Operation.DROP, s);
          s.kill();
          s.delete(A, 0);
          s.drop(B);
          s.given(B, 2);
          s.loseHistory();
          s.start();
          s.untilCommitted();
          assertThat(s.inSink(A, 0)).isNull();
          assertThat(s.inSink(B, 0)).isNotNull();
        });
  }

  @ParameterizedTest
  @EnumSource(names = "VERSIONED_TABLE_WITH_STATE")
  void archivesWhatACollectionMissedBeforeItWasDropped(SinkKind kind) {
    Scenario.play(
        kind,
        s -> {
          s.world.operations.remove(Operation.DELETE);
          startWithout(Operation.DROP, s);
          s.world.chaos.unwritable(A, true);
          s.put(A, 2);
          s.untilStored(s.put(B, 0));
          s.let(1);
          s.drop(A);
          s.given(A, 3);
          s.let(20);
          s.crash();
          s.let(2);
          s.world.chaos.unwritable(A, false);
          s.settle();
          assertThat(List.of(0, 1, 2, 3)).allMatch(key -> s.inSink(A, key) != null);
        });
  }
}
