package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.age.TableAge;
import dev.millrace.checkpoint.internal.age.TableTime;
import dev.millrace.engine.PipelineState;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.testing.CopyStates;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The source's clock is an hour ahead of ours, so that no test passes by mixing the two. */
class LagTest {
  private static final Duration AHEAD = Duration.ofHours(1);
  private static final PipelineState RUNNING = new PipelineState.Running(new Term(1));
  private static final Failure AWAY = new Failure.Transient("MR-TEST", "the server is away");

  private Instant now = Instant.ofEpochSecond(1_800_000_000);
  private final Lag lag = new Lag(() -> now, IdleTimes.DEFAULT);

  @BeforeEach
  void run() {
    lag.became(new PipelineState.Starting(1));
    lag.became(RUNNING);
  }

  private void pass(int seconds) {
    now = now.plusSeconds(seconds);
  }

  private int sourceSeconds() {
    return (int) now.plus(AHEAD).getEpochSecond();
  }

  private void answer() {
    lag.answered(new BsonTimestamp(sourceSeconds(), 1));
  }

  private Position ago(int seconds) {
    return Position.of("82%08X000000012B0229".formatted(sourceSeconds() - seconds));
  }

  private void catchUp() {
    answer();
    lag.drained(ago(0), Duration.ZERO);
  }

  @Test
  void isZeroWhileNothingHappensInTheSource() {
    Position last = ago(0);
    BsonTimestamp time = new BsonTimestamp(sourceSeconds(), 1);
    for (int second = 0; second < 30; second++) {
      lag.answered(time);
      lag.drained(last, Duration.ZERO);
      pass(1);
      assertThat(lag.seconds()).isZero();
    }
  }

  @Test
  void thePipelineIsAsLateAsItsOldestTable() {
    Namespace orders = new Namespace("shop", "orders");
    Namespace users = new Namespace("shop", "users");
    CollectionCopy waiting =
        TableTime.behind(ago(90).clusterTime())
            .storeIn(CollectionCopy.pending(null, Generation.NONE, true));
    CopyState progress = CopyStates.copied(users).updating(Map.of(orders, waiting));
    MetricsRecorder metrics = new MetricsRecorder(() -> now, IdleTimes.DEFAULT);
    metrics.became(RUNNING);
    metrics.read(0, new BsonTimestamp(sourceSeconds(), 1));
    metrics.drained(ago(0), Duration.ZERO);
    metrics.tablesReached(Freshness.of(Checkpoint.initial(ago(0), new Term(1)).with(progress)));
    pass(2);

    assertThat(metrics.ages().values())
        .extracting(TableAge::seconds)
        .containsExactlyInAnyOrder(0L, 92L);
    assertThat(metrics.lagSeconds()).isEqualTo(92);
    assertThat(metrics.streamLagSeconds()).isZero();

    pass(28);
    assertThat(metrics.ages().values())
        .as("while the source is silent")
        .extracting(TableAge::seconds)
        .containsExactlyInAnyOrder(30L, 120L);
  }

  @Test
  void countsFromAMissingWriteOfTheSameSecond() {
    Position ofSecondary = ago(0);
    BsonTimestamp ofPrimary = new BsonTimestamp(sourceSeconds(), 2);
    for (int second = 0; second < 15; second++) {
      lag.answered(ofPrimary);
      lag.drained(ofSecondary, Duration.ZERO);
      pass(1);
    }
    pass(5);
    answer();
    lag.drained(ofSecondary, Duration.ZERO);
    assertThat(lag.seconds()).isEqualTo(20);
  }

  @Test
  void isZeroWhenAChangeFollowsAfterAQuietTime() {
    Position last = ago(0);
    answer();
    pass(9);
    lag.answered(new BsonTimestamp(sourceSeconds() - 9, 1));
    lag.drained(last, Duration.ZERO);
    answer();
    lag.waiting(ago(0).clusterTime());
    assertThat(lag.seconds()).isZero();
  }

  @Test
  void growsWhileTheTargetDoesNotConfirm() {
    catchUp();
    lag.waiting(ago(0).clusterTime());
    pass(70);
    answer();
    assertThat(lag.seconds()).isEqualTo(70);
    lag.reached(ago(10));
    assertThat(lag.seconds()).isEqualTo(10);
  }

  @Test
  void growsWhileTheSourceDoesNotAnswer() {
    catchUp();
    pass(70);
    lag.drained(ago(70), Duration.ZERO);
    assertThat(lag.seconds()).isEqualTo(70);
    catchUp();
    assertThat(lag.seconds()).isZero();
  }

  @Test
  void growsWhileThePipelineRetriesUntilItHasCaughtUp() {
    catchUp();
    for (int attempt = 2; attempt < 9; attempt++) {
      lag.became(new PipelineState.Retrying(AWAY, Duration.ofSeconds(5)));
      pass(10);
      lag.became(new PipelineState.Starting(attempt));
      lag.became(RUNNING);
      lag.drained(ago(10 * (attempt - 1)), Duration.ZERO);
      assertThat(lag.seconds()).isEqualTo(10L * (attempt - 1));
    }
    catchUp();
    assertThat(lag.seconds()).isZero();
  }

  @Test
  void growsWhileThePipelineIsStopped() {
    catchUp();
    lag.became(new PipelineState.Stopped(AWAY));
    pass(600);
    assertThat(lag.seconds()).isEqualTo(600);
  }

  @Test
  void growsFromTheFirstAttemptIfNoPositionIsKnown() {
    lag.became(new PipelineState.Retrying(AWAY, Duration.ofSeconds(5)));
    pass(60);
    assertThat(lag.seconds()).isEqualTo(60);
  }

  @Test
  void countsFromThePositionWhereAStartResumes() {
    lag.resumesFrom(Position.of("82%08X000000012B0229".formatted(now.getEpochSecond() - 7_200)));
    lag.became(new PipelineState.Stopped(AWAY));
    assertThat(lag.seconds()).isEqualTo(7_200);
  }

  @Test
  void aSlowSourceWithManyOldChangesIsNotUpToDate() {
    answer();
    lag.drained(ago(3_600), Duration.ZERO);
    assertThat(lag.seconds()).isEqualTo(3_600);
  }

  @Test
  void isUnknownWhileAnotherInstanceRunsThePipeline() {
    catchUp();
    lag.became(new PipelineState.Waiting(""));
    pass(60);
    assertThat(lag.seconds()).isEqualTo(-1);
  }

  @Test
  void growsWhileTheSourceAnswersButTheDeliveringThreadHangs() {
    catchUp();
    pass(70);
    answer();
    assertThat(lag.seconds()).isEqualTo(70);
  }

  @ParameterizedTest
  @CsvSource({"0, 15, 15", "0, 70, 70", "20, 20, 0", "20, 70, 70"})
  void countsAllOfTheTimeThatTheStreamStandsStill(int idleDelay, int seconds, int expected) {
    catchUp();
    for (int second = 1; second <= seconds; second++) {
      pass(1);
      answer();
      lag.drained(ago(second), Duration.ofSeconds(idleDelay));
    }
    assertThat(lag.seconds()).isEqualTo(expected);
  }

  @Test
  void aRestartDuringAnOutageDoesNotResetIt() {
    catchUp();
    lag.became(new PipelineState.Stopped(AWAY));
    pass(600);
    lag.became(new PipelineState.Ended());
    assertThat(lag.seconds()).isEqualTo(-1);
    lag.became(new PipelineState.Starting(1));
    assertThat(lag.seconds()).isEqualTo(600);
  }

  @Test
  void anOldIdlePositionIsNoLagAtAStart() {
    lag.resumesFrom(ago(7_200));
    answer();
    assertThat(lag.seconds()).isEqualTo(-1);
    lag.waiting(ago(3).clusterTime());
    assertThat(lag.seconds()).isEqualTo(3);
  }

  @Test
  void anOldPositionIsLagIfTheStreamDoesNotGetPastIt() {
    lag.resumesFrom(ago(7_200));
    pass(10);
    answer();
    assertThat(lag.seconds()).isEqualTo(7_210);
  }

  @Test
  void anOldPositionAfterARetryIsLagOnlyIfTheTargetHasLostChanges() {
    catchUp();
    lag.became(new PipelineState.Retrying(AWAY, Duration.ofSeconds(5)));
    pass(5);
    lag.resumesFrom(ago(7_200));
    lag.became(RUNNING);
    assertThat(lag.seconds()).isEqualTo(5);
    lag.waiting(ago(7_000).clusterTime());
    assertThat(lag.seconds()).isEqualTo(7_000);
  }
}
