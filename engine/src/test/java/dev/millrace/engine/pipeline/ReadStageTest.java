package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.pipeline.Stage.Progress;
import dev.millrace.engine.snapshot.StreamInput.Urgency;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.internal.memory.MemoryBudget;
import dev.millrace.internal.memory.MemoryDemand;
import dev.millrace.internal.memory.MemoryDemand.Limit;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Batch;
import dev.millrace.model.Position;
import dev.millrace.source.Source;
import dev.millrace.source.SourceTraits;
import dev.millrace.source.internal.rounds.PollEnd;
import dev.millrace.source.parts.SourceParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the reader polls its source. */
class ReadStageTest {
  private final EventQueue queue = new EventQueue(() -> Long.MAX_VALUE);
  private final Scripted source = new Scripted();
  private int millis;
  private ReadStage reader = reader(Duration.ofMillis(100));

  @Test
  void readsASteadyStreamOnceInEachInterval() {
    assertThat(timesOfPolls(6, PollEnd.CAUGHT_UP)).containsExactly(0, 0, 0, 100, 200, 300);
    assertThat(source.keptAlive).isZero();
  }

  @Test
  void readsTheFirstChangesAfterAQuietTimeAtOnce() {
    timesOfPolls(6, PollEnd.CAUGHT_UP);
    assertThat(timesOfPolls(3, PollEnd.QUIET)).containsOnly(400);
    millis = 9_000;
    assertThat(timesOfPolls(4, PollEnd.CAUGHT_UP)).containsExactly(9_000, 9_000, 9_000, 9_100);
  }

  @Test
  void readsABacklogWithoutPauses() {
    timesOfPolls(3, PollEnd.CAUGHT_UP);
    assertThat(timesOfPolls(20, PollEnd.UNFINISHED)).containsOnly(100);
  }

  @Test
  void gathersTransactionsButNeverPausesInsideOne() {
    timesOfPolls(3, PollEnd.CAUGHT_UP);
    assertThat(timesOfPolls(4, PollEnd.UNFINISHED, PollEnd.QUIET))
        .containsExactly(100, 100, 200, 200);
  }

  @Test
  void neverPausesWithoutAnInterval() {
    reader = reader(Duration.ZERO);
    assertThat(timesOfPolls(20, PollEnd.CAUGHT_UP)).containsOnly(0);
  }

  @Test
  void urgentWorkEndsThePauseAndDoesNotProlongTheNext() throws InterruptedException {
    timesOfPolls(3, PollEnd.CAUGHT_UP);
    queue.hurry(Urgency.URGENT);
    queue.awaitPauseEnd(Long.MAX_VALUE);
    assertThat(timesOfPolls(20, PollEnd.CAUGHT_UP)).containsOnly(0);
    queue.hurry(Urgency.ROUTINE);
    assertThat(timesOfPolls(2, PollEnd.CAUGHT_UP)).containsExactly(100, 200);
  }

  @Test
  void keepsTheSessionAliveInALongPauseUntilAStopEndsIt() throws InterruptedException {
    reader = reader(Duration.ofSeconds(10));
    timesOfPolls(3, PollEnd.CAUGHT_UP);
    assertThat(reader.step()).isEqualTo(Progress.IDLE);
    assertThat(source.keptAlive).isOne();
    reader.stop();
    queue.awaitPauseEnd(Long.MAX_VALUE);
    assertThat(reader.step()).isEqualTo(Progress.DONE);
  }

  @Test
  void inASmallHeapPollsOnlyAfterAFullReplyHasLeftTheQueue() throws InterruptedException {
    Limit usual = new Limit(32 << 20, false);
    MemoryBudget small = new MemoryBudget(247 << 20, () -> 0);
    reader = reader(Duration.ZERO, small.join(new MemoryDemand(usual, usual)));
    queue.offer(Fakes.emptyBatch(15 << 20));

    assertThat(reader.step()).isEqualTo(Progress.IDLE);
    assertThat(source.keptAlive).as("the target has had no time yet").isZero();
    assertThat(reader.step()).isEqualTo(Progress.IDLE);
    assertThat(source.keptAlive).isOne();
    assertThat(source.polledAt).isEmpty();

    queue.poll();
    queue.awaitBytes(bytes -> bytes == 0, Long.MAX_VALUE);
    assertThat(reader.step()).isEqualTo(Progress.WORKED);
    assertThat(source.polledAt).hasSize(1);
  }

  private ReadStage reader(Duration gather) {
    return reader(gather, MemoryShare.unlimited());
  }

  private ReadStage reader(Duration gather, MemoryShare memory) {
    ReadRounds rounds = new ReadRounds(gather, () -> millis * 1_000_000L);
    return new ReadStage(source, queue, new MetricsRecorder(), memory, rounds);
  }

  /** The polls end in these ways by turns. Time passes only while the reader is idle. */
  private List<Integer> timesOfPolls(int count, PollEnd... ends) {
    source.polledAt.clear();
    while (source.polledAt.size() < count) {
      source.end = ends[source.polledAt.size() % ends.length];
      if (reader.step() == Progress.IDLE) {
        millis++;
      }
    }
    return source.polledAt;
  }

  private final class Scripted implements Source {
    final List<Integer> polledAt = new ArrayList<>();
    PollEnd end = PollEnd.QUIET;
    int keptAlive;

    @Override
    public Batch poll(long waitMillis) {
      polledAt.add(millis);
      return Fakes.emptyBatch();
    }

    @Override
    public void keepAlive() {
      keptAlive++;
    }

    @Override
    public Position opened() {
      return Fakes.position(0);
    }

    @Override
    public String deployment() {
      return "set";
    }

    @Override
    public String scope() {
      return "d/*";
    }

    @Override
    public SourceTraits traits() {
      return SourceTraits.USUAL;
    }

    @Override
    public SourceParts parts() {
      return SourceParts.NONE.withPollReport(() -> end);
    }

    @Override
    public void close() {}
  }
}
