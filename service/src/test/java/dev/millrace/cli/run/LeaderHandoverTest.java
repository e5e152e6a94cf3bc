package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.run.Relief.Sample;
import dev.millrace.cli.run.Relief.Work;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LeaderHandoverTest {
  private static final PipelineState RUNS = new PipelineState.Running(new Term(1));
  private static final PipelineState WAITS = new PipelineState.Waiting("");
  private static final PipelineState STOPPED =
      new PipelineState.Stopped(new Failure.Fatal("MR-TEST", "for good"));
  private static final PipelineState FAILS =
      new PipelineState.Retrying(new Failure.Transient("MR-TEST", "away"), Duration.ofSeconds(1));

  private final Relief relief = new Relief();
  private long now = Long.MAX_VALUE - 1;

  /** Seconds until it is due; -1 where it is not within an hour. */
  private int dueAfter(PipelineState... states) {
    for (int second = 0; second <= 3_600; second++) {
      if (relief.isDue(Stream.of(states).map(LeaderHandoverTest::steadily).toList(), now)) {
        return second;
      }
      now += TimeUnit.SECONDS.toNanos(1);
    }
    return -1;
  }

  private static Work steadily(PipelineState state) {
    Sample sample = new Sample(state, true, 0, 0);
    return sample.since(sample);
  }

  @Test
  void handsLeadershipOverIfAllPipelinesHaveStopped() {
    assertThat(dueAfter(STOPPED)).isEqualTo(20);
  }

  @Test
  void aPipelineThatFailsBetweenTwoSamplesDoesNotCountAsRunning() {
    Sample first = new Sample(RUNS, false, 5, 1);
    assertThat(new Sample(RUNS, false, 5, 1).since(first)).isEqualTo(Work.TRIES);
    assertThat(new Sample(RUNS, false, 5, 2).since(first)).isEqualTo(Work.FAILS);
    assertThat(new Sample(FAILS, false, 6, 2).since(first)).isEqualTo(Work.DELIVERS);
  }

  @Test
  void handsLeadershipOverIfNoPipelineRuns() {
    assertThat(dueAfter(FAILS)).isEqualTo(20);
    assertThat(dueAfter(FAILS, STOPPED)).isEqualTo(40);
    assertThat(dueAfter(FAILS)).isEqualTo(80);
    for (int i = 0; i < 4; i++) {
      dueAfter(FAILS);
    }
    assertThat(dueAfter(FAILS)).isEqualTo(600);
  }

  @Test
  void keepsLeadershipIfAPipelineRunsOrNoneFails() {
    assertThat(dueAfter(FAILS, RUNS)).isEqualTo(-1);
    assertThat(dueAfter(WAITS)).isEqualTo(-1);
  }

  @Test
  void keepsLeadershipWhileAPipelineIsStarting() {
    assertThat(dueAfter(FAILS, new PipelineState.Starting(2))).isEqualTo(-1);
    assertThat(dueAfter(FAILS)).isZero();
  }

  @Test
  void waitsTheFullTimeAgainAfterAPipelineRan() {
    dueAfter(FAILS);
    relief.isDue(List.of(Work.FAILS), now);
    relief.isDue(List.of(Work.DELIVERS), now);
    assertThat(dueAfter(FAILS)).isEqualTo(20);
  }
}
