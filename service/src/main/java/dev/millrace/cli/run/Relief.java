package dev.millrace.cli.run;

import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.ha.ClusterView.Role;
import dev.millrace.ha.Leadership;
import dev.millrace.internal.log.Warning;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Relieves a failing leader: makes this Millrace instance give up leadership if its pipelines fail
 * and none delivers changes. The cause may be local, such as a broken network link, so another
 * instance may do better. The wait before giving up doubles each time, so leadership rotates ever
 * more slowly if all instances fail.
 */
public final class Relief implements AutoCloseable {
  /**
   * The first wait before giving up leadership. It is long enough for a database server to restart
   * or to elect a primary.
   */
  private static final long FIRST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final long LONGEST_WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("millrace-relief").factory());

  private final Map<String, Sample> lastSamples = new HashMap<>();
  private long waitNanos = FIRST_WAIT_NANOS;

  /** When the current wait for a delivery began; null if there is no such wait. */
  private @Nullable Long sinceNanos;

  /** What a pipeline has done between two samples. */
  enum Work {
    /** The pipeline has delivered events, or has been running for a while without a problem. */
    DELIVERS,
    /**
     * The pipeline has neither delivered nor failed. This postpones a handover, because the
     * pipeline may be busy removing outdated rows after a snapshot, and another leader would only
     * have to repeat that work.
     */
    TRIES,
    FAILS,
    /** The pipeline waits for leadership, or has ended. */
    NONE
  }

  /**
   * The state and the counters of one pipeline, which are sampled once a second.
   *
   * @param isSteady whether the pipeline has been in this state for {@code FIRST_WAIT_NANOS}, and
   *     neither its source nor its target has stopped answering
   */
  record Sample(PipelineState state, boolean isSteady, long events, long restarts) {
    static Sample of(Supervisor pipeline) {
      return new Sample(
          pipeline.state(),
          pipeline.silence().isEmpty()
              && pipeline.since().plusNanos(FIRST_WAIT_NANOS).isBefore(Instant.now()),
          pipeline.metrics().events(),
          pipeline.metrics().restarts());
    }

    /**
     * Returns what the pipeline has done since the last sample. This compares the counters too,
     * because a pipeline that starts well and fails at each batch often shows as running.
     */
    Work since(Sample last) {
      if (state instanceof PipelineState.Waiting || state instanceof PipelineState.Ended) {
        return Work.NONE;
      }
      if (events > last.events || (isSteady && state instanceof PipelineState.Running)) {
        return Work.DELIVERS;
      }
      boolean isFailing =
          state instanceof PipelineState.Retrying || state instanceof PipelineState.Stopped;
      return isFailing || restarts > last.restarts ? Work.FAILS : Work.TRIES;
    }
  }

  Relief() {}

  /** Starts watching. The list must contain all pipelines of this instance. */
  public static Relief of(Leadership leadership, List<Supervisor> pipelines) {
    Relief relief = new Relief();
    relief.scheduler.scheduleWithFixedDelay(
        () -> {
          List<Work> work = pipelines.stream().map(relief::workOf).toList();
          if (relief.isDue(work, System.nanoTime())
              && leadership.cluster().filter(it -> it.role() == Role.LEADER).isPresent()) {
            handOverLeadership(leadership);
          }
        },
        1,
        1,
        TimeUnit.SECONDS);
    return relief;
  }

  private Work workOf(Supervisor pipeline) {
    Sample now = Sample.of(pipeline);
    return now.since(Objects.requireNonNullElse(lastSamples.put(pipeline.name(), now), now));
  }

  private static void handOverLeadership(Leadership leadership) {
    Warning.of(
            "MR-CLUSTER-RELIEF",
            "no pipeline delivers on this leader, so it hands leadership to another instance")
        .log(Relief.class);
    try {
      // This instance is the leader, so await() returns its leadership at once.
      leadership.await().leave();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether to give up leadership now: during the last {@code waitNanos} no pipeline has delivered,
   * and now at least one is {@code FAILS} and none is {@code TRIES}.
   *
   * @param now as {@link System#nanoTime}
   */
  boolean isDue(List<Work> work, long now) {
    boolean anyDelivers = work.contains(Work.DELIVERS);
    boolean anyTries = work.contains(Work.TRIES);
    boolean anyFails = work.contains(Work.FAILS);
    waitNanos = anyDelivers ? FIRST_WAIT_NANOS : waitNanos;
    if (anyDelivers || !(anyTries || anyFails)) {
      sinceNanos = null;
      return false;
    }
    long since = sinceNanos == null ? now : sinceNanos;
    sinceNanos = since;
    if (anyTries || now - since < waitNanos) {
      return false;
    }
    sinceNanos = null;
    waitNanos = Math.min(2 * waitNanos, LONGEST_WAIT_NANOS);
    return true;
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
