package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.pipeline.RestartPolicy.Next;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.ha.SoloLeadership;
import dev.millrace.model.Failure;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Snapshot;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What follows from an end: lost history is never passed over in silence. */
class RestartPolicyTest {
  private static final Failure LOST = new Failure.PositionLost("MR-HISTORY-LOST", "gone");

  private final RestartPolicy attempts = new RestartPolicy(SoloLeadership.LEAD);

  private static CopyPlan plan(Snapshot snapshot, HistoryLost then) {
    return new CopyPlan(snapshot, 1, 1, true, then);
  }

  @Test
  void takesANewSnapshotAfterHistoryWasLost() {
    attempts.begun(Fakes.position(1));
    assertThat(attempts.next(LOST, plan(Snapshot.INITIAL, HistoryLost.RESNAPSHOT), null, false))
        .isInstanceOf(Next.After.class);
    assertThat(attempts.beginning()).isEqualTo(Beginning.AFTER_LOST_HISTORY);
  }

  @Test
  void stopsAfterHistoryWasLostIfConfiguredToFail() {
    attempts.begun(Fakes.position(1));
    assertThat(attempts.next(LOST, plan(Snapshot.INITIAL, HistoryLost.FAIL), null, false))
        .isEqualTo(new Next.Stop(LOST));
    assertThat(attempts.beginning()).isEqualTo(Beginning.STORED);
  }

  @Test
  void stopsAfterHistoryWasLostIfItTakesNoSnapshots() {
    attempts.begun(Fakes.position(1));
    assertThat(attempts.next(LOST, plan(Snapshot.NEVER, HistoryLost.RESNAPSHOT), null, false))
        .isEqualTo(new Next.Stop(LOST));
    assertThat(attempts.beginning()).isEqualTo(Beginning.STORED);
  }

  /** As while a password is changed. */
  @Test
  void triesAgainIfThePipelineLosesItsAccess() {
    Failure refused = new Failure.Fatal("MR-SOURCE-CREDENTIALS", "wrong password");
    CopyPlan copy = plan(Snapshot.INITIAL, HistoryLost.RESNAPSHOT);
    assertThat(attempts.next(refused, copy, null, false)).isEqualTo(new Next.Stop(refused));
    attempts.ranBefore();
    Next.After first = (Next.After) attempts.next(refused, copy, null, false);
    Next.After second = (Next.After) attempts.next(refused, copy, null, false);
    assertThat(second.pause()).isGreaterThan(first.pause());
    DeliverStage.Reached delivered = new DeliverStage.Reached(Fakes.position(1), true);
    assertThat(attempts.next(refused, copy, delivered, false))
        .isEqualTo(new Next.After(Duration.ofMillis(100)));
    Failure other = new Failure.Fatal("MR-SOURCE-STANDALONE", "no replica set");
    assertThat(attempts.next(other, copy, null, false)).isEqualTo(new Next.Stop(other));
  }
}
