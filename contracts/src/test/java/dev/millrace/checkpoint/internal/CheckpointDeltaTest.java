package dev.millrace.checkpoint.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Term;
import dev.millrace.testing.Changes;
import dev.millrace.testing.ChangingCheckpoints;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CheckpointDeltaTest {
  private final ChangingCheckpoints checkpoints =
      new ChangingCheckpoints(new Changes(), new Term(1), 200);

  @Test
  void leadsFromAnyCheckpointToAnyOther() {
    Random random = new Random(7);
    Checkpoint base = checkpoints.next();
    for (int i = 0; i < 100; i++) {
      Checkpoint next = checkpoints.shuffled(random.nextInt(12));
      next = i % 9 == 0 ? next.with(CopyState.NONE) : next;
      String json = CheckpointDelta.between(base, next).toJson();
      assertThat(CheckpointDelta.inJson(json).orElseThrow().applyTo(base)).isEqualTo(next);
      assertThat(CheckpointDelta.inJson(next.toJson())).isEmpty();
      base = next;
    }
  }

  @Test
  void aReaderOfWholeCheckpointsRefusesIt() {
    String json = CheckpointDelta.between(checkpoints.next(), checkpoints.next()).toJson();
    assertThatThrownBy(() -> Checkpoint.ofJson(json)).hasMessageContaining("MR-STATE-NEWER");
  }

  @Test
  void aLogRepeatsAChangeUntilThatHasCostAsMuchAsTheWhole() {
    Checkpoint whole = checkpoints.next();
    Checkpoint changed = checkpoints.shuffled(200);
    DeltaBase base =
        new DeltaBase(whole, 1, 3 * CheckpointDelta.between(whole, changed).partsLength());
    for (int i = 0; i < 10; i++) {
      assertThat(base.deltaTo(whole, 0)).isPresent();
    }
    assertThat(base.deltaTo(changed, 0)).isPresent();
    assertThat(base.deltaTo(changed, 0)).isPresent();
    assertThat(base.deltaTo(changed, 0)).isEmpty();
  }

  @Test
  void aLogGetsTheWholeWhenASnapshotOfManyCollectionsEnds() {
    Checkpoint done = checkpoints.next();
    DeltaBase base = new DeltaBase(done.with(done.copy().lost()), 1, Integer.MAX_VALUE);
    assertThat(base.deltaTo(done, 0)).isEmpty();
  }
}
