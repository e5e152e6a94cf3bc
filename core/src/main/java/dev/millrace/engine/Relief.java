package dev.millrace.engine;

import dev.millrace.ha.Leadership;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up leadership if no pipeline of this instance starts, because another instance may be able
 * to reach the servers. If none can, leadership rotates at growing intervals.
 */
public final class Relief implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Relief.class);

  /** The first wait before giving up leadership. It outlasts a server's election or restart. */
  private static final long FIRST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private static final long LONGEST_WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("millrace-relief").factory());

  private long waitNanos = FIRST_WAIT_NANOS;
  private @Nullable Long sinceNanos;

  Relief() {}

  /** Starts watching. The list must contain all pipelines of this instance. */
  public static Relief of(Leadership leadership, List<Supervisor> pipelines) {
    Relief relief = new Relief();
    relief.clock.scheduleWithFixedDelay(
        () -> {
          List<PipelineState> states = pipelines.stream().map(Supervisor::state).toList();
          if (relief.isDue(states, System.nanoTime())) {
            handOverLeadership(leadership);
          }
        },
        1,
        1,
        TimeUnit.SECONDS);
    return relief;
  }

  private static void handOverLeadership(Leadership leadership) {
    LOG.warn(
        "MR-CLUSTER-RELIEF: this leader could not get any pipeline running, so it hands leadership to another instance");
    try {
      leadership.await().leave();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Whether to give up leadership now: during the last {@code waitNanos} no pipeline was running,
   * none is starting, and at least one waits for a retry. A stopped pipeline causes no handover,
   * because it needs an operator on any instance. Nor does a slow start, which may be removing the
   * stale rows after a snapshot.
   *
   * @param now as {@link System#nanoTime}
   */
  boolean isDue(List<PipelineState> states, long now) {
    boolean runs = isAnyInState(PipelineState.Running.class, states);
    boolean starts = isAnyInState(PipelineState.Starting.class, states);
    boolean fails = isAnyInState(PipelineState.Retrying.class, states);
    waitNanos = runs ? FIRST_WAIT_NANOS : waitNanos;
    if (runs || !(starts || fails)) {
      sinceNanos = null;
      return false;
    }
    long since = sinceNanos == null ? now : sinceNanos;
    sinceNanos = since;
    if (starts || now - since < waitNanos) {
      return false;
    }
    sinceNanos = null;
    waitNanos = Math.min(2 * waitNanos, LONGEST_WAIT_NANOS);
    return true;
  }

  private static boolean isAnyInState(
      Class<? extends PipelineState> kind, List<PipelineState> states) {
    return states.stream().anyMatch(kind::isInstance);
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
