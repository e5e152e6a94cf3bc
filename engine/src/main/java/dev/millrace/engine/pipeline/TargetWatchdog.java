package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.parts.ProgressCheck;
import dev.millrace.targets.SinkOpener;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning if a call to a pipeline's target or checkpoint store takes long. If the call
 * exceeds a time limit and the sink has a {@link ProgressCheck}, the watchdog closes the
 * connections, so that the pipeline restarts with new ones. A slow server looks like a frozen one,
 * so the time limit for a wait doubles whenever it is reached. A request that is merely slow
 * therefore gets enough time eventually.
 */
public final class TargetWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(TargetWatchdog.class);
  private static final String CODE = "MR-SINK-SILENT";

  /** A call that has waited this long is reported as slow. */
  static final Duration REPORTS_AFTER = Duration.ofSeconds(20);

  /** The time limit for a call, before any doubling. */
  static final Duration FIRST_LIMIT = Duration.ofMinutes(1);

  /**
   * The time limit returns to {@code FIRST_LIMIT} after the target has answered promptly for this
   * long.
   */
  static final Duration RECOVERED_AFTER = Duration.ofMinutes(30);

  private static final Duration CHECK_EVERY = Duration.ofMillis(500);

  private final String pipeline;
  private final LongSupplier nanoClock;
  private final Consumer<MillraceException> endPipeline;

  /** Remembers the target's errors across reconnects, so that a sink can tell if they persist. */
  private final Escalation escalation = new Escalation();

  private volatile @Nullable Connections current;

  // Only the checking thread uses these.
  private Duration limit = FIRST_LIMIT;
  private long lastSlowNanos;
  private long lastProgressNanos;
  private boolean hasWarned;

  /**
   * @param endPipeline ends the running pipeline with an error; does nothing during a start
   */
  public TargetWatchdog(
      String pipeline, LongSupplier nanoClock, Consumer<MillraceException> endPipeline) {
    this.pipeline = pipeline;
    this.nanoClock = nanoClock;
    this.endPipeline = endPipeline;
    this.lastSlowNanos = nanoClock.getAsLong();
    this.lastProgressNanos = lastSlowNanos;
  }

  /** The sink and the checkpoint store of one start of the pipeline. */
  public final class Connections {
    private final TargetWaits waits = new TargetWaits(nanoClock);
    private final ResourceStack resources = new ResourceStack();
    private volatile @Nullable ProgressCheck progressCheck;

    /** The timeout for which the watchdog has closed these connections; null if it has not. */
    private volatile @Nullable MillraceException timeoutError;

    private Connections() {}

    /**
     * Returns a plan in which the watchdog times the calls of the sink and the checkpoint store.
     */
    public PipelinePlan watch(PipelinePlan plan) {
      return plan.opening(sinks(plan.sink()), () -> store(plan.store()));
    }

    /** Opens the checkpoint store, and wraps it so that the watchdog can time each call. */
    public CheckpointStore store(Supplier<CheckpointStore> opener) {
      return waits.measuring(CheckpointStore.class, resources.keep(waits.during(opener::get)));
    }

    /** Returns an opener that wraps each sink, so that the watchdog can time each call. */
    public SinkOpener sinks(SinkOpener opener) {
      return SinkOpener.of(
          opener.target(),
          context -> {
            Sink sink =
                resources.keep(waits.during(() -> opener.open(context.withWatchdog(escalation))));
            escalation.connected();
            progressCheck = sink.parts().progressCheck().orElse(null);
            return waits.measuring(sink);
          });
    }

    /**
     * Returns the timeout if the watchdog has closed the target, and otherwise {@code failure}.
     * Errors that result from the closing would hide the real cause.
     */
    public MillraceException causeOf(MillraceException failure) {
      MillraceException timeout = timeoutError;
      return timeout == null ? failure : timeout;
    }
  }

  /** Watches the next start of the pipeline instead of the last one. */
  public Connections nextStart() {
    Connections next = new Connections();
    current = next;
    return next;
  }

  /** Closes the connections of the present start, and those that it opens later. Thread-safe. */
  public void disconnect() {
    Optional.ofNullable(current).ifPresent(it -> it.resources.close());
  }

  /**
   * Returns an error if a call has been waiting for {@code REPORTS_AFTER} or longer. Thread-safe.
   */
  public Optional<Failure> silence() {
    return Optional.ofNullable(current)
        .map(it -> it.waits.longest())
        .filter(waited -> waited.compareTo(REPORTS_AFTER) >= 0)
        .map(TargetWatchdog::describe);
  }

  private static Failure describe(Duration waited) {
    return new Failure.Transient(
        CODE,
        "the target or the checkpoint store has not answered for %d s. Check its load, its locks and the network"
            .formatted(waited.toSeconds()));
  }

  /** Checks the waits until the thread is interrupted. */
  public void run() {
    try {
      while (true) {
        Thread.sleep(CHECK_EVERY);
        check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  void check() {
    Connections connections = current;
    if (connections == null || connections.timeoutError != null) {
      return;
    }
    long now = nanoClock.getAsLong();
    Duration waited = connections.waits.longest();
    if (waited.compareTo(REPORTS_AFTER) < 0) {
      hasWarned = false;
      limit = now - lastSlowNanos >= RECOVERED_AFTER.toNanos() ? FIRST_LIMIT : limit;
      return;
    }
    lastSlowNanos = now;
    if (!hasWarned) {
      hasWarned = true;
      Failure silence = describe(waited);
      CodedLog.warn(LOG, silence, "pipeline {}: {}: {}", pipeline, CODE, silence.message());
    }
    ProgressCheck check = connections.progressCheck;
    if (check == null || Math.min(waited.toNanos(), now - lastProgressNanos) < limit.toNanos()) {
      return;
    }
    if (isMakingProgress(check)) {
      lastProgressNanos = now;
    } else if (connections.waits.longest().compareTo(waited) >= 0) {
      // The wait is measured again, because isMakingProgress() can take seconds, and the slow call
      // could have returned meanwhile.
      closeAfterTimeout(connections, new MillraceException(describe(waited), null));
    }
  }

  /**
   * Asks the sink whether its slow call is advancing. Any exception counts as no progress: a broken
   * server can cause any error, and that must not end the watchdog's thread.
   */
  private boolean isMakingProgress(ProgressCheck check) {
    try {
      return check.isMakingProgress();
    } catch (RuntimeException e) {
      LOG.debug("pipeline {}: cannot ask the target for its progress", pipeline, e);
      return false;
    }
  }

  private void closeAfterTimeout(Connections connections, MillraceException timeout) {
    limit = limit.multipliedBy(2);
    connections.timeoutError = timeout;
    endPipeline.accept(timeout);
    connections.resources.close();
  }
}
