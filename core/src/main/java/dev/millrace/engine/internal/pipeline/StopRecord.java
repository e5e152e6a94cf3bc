package dev.millrace.engine.internal.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Term;
import dev.millrace.owner.internal.OwnerStore;
import dev.millrace.owner.internal.OwningSink;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.CheckedOpener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the stop of a pipeline that had no open connections at its end, because it was retrying,
 * had failed or had lost its leadership. Without that record, a successor on another machine would
 * wait for ever. Thread-safe.
 */
public final class StopRecord {
  private static final Logger LOG = LoggerFactory.getLogger(StopRecord.class);

  /** The outage may be that of the target, which must not hold up the shutdown. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(4);

  /**
   * @param run the id under which the pipeline may have registered; empty if the target records no
   *     owners
   * @param hasResumed whether the term has fenced the target with a stored checkpoint. That has
   *     ended all earlier runs, even if one was killed
   */
  record Due(Term term, Optional<String> run, boolean hasResumed) {}

  private final AtomicReference<@Nullable Due> unrecorded = new AtomicReference<>();

  private final StopRequests requests;

  public StopRecord() {
    this(new StopRequests());
  }

  public StopRecord(StopRequests requests) {
    this.requests = requests;
  }

  StopRequests requests() {
    return requests;
  }

  void becomesDue(Due due) {
    requests.noteOwners(due.run().isPresent());
    unrecorded.set(due);
  }

  /** Notes that the pipeline has recorded its stop with its own connections. */
  void markStored() {
    unrecorded.set(null);
  }

  /** Writes to the store and the target at once, because either can be unreachable. */
  public synchronized void storeIfDue(PipelinePlan plan) {
    Due due = unrecorded.getAndSet(null);
    // A stop on request must not hand over the tables.
    if (due == null || requests.inForce().isPresent()) {
      return;
    }
    CompletableFuture.allOf(
            attempt(plan, () -> releaseTerm(plan, due.term())),
            attempt(plan, () -> releaseTables(plan, due)))
        .completeOnTimeout(
            null,
            Math.min(LONGEST_WAIT.toMillis(), plan.stopWithin().toMillis()),
            TimeUnit.MILLISECONDS)
        .join();
  }

  private static CompletableFuture<Void> attempt(PipelinePlan plan, Runnable write) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            write.run();
          } catch (RuntimeException e) {
            LOG.debug("pipeline {}: could not store that it stopped", plan.name(), e);
          }
        },
        work ->
            Thread.ofPlatform()
                .daemon()
                .name("millrace-" + plan.name() + "-stop")
                .start(LogContext.inherited(work)));
  }

  private static void releaseTerm(PipelinePlan plan, Term term) {
    try (CheckpointStore store = plan.store().get()) {
      store.release(term);
    }
  }

  private static void releaseTables(PipelinePlan plan, Due due) {
    if (due.run().isEmpty()) {
      return;
    }
    try (CheckpointStore store = plan.store().get()) {
      if (store.isWrittenBySink() && store.read().isEmpty()) {
        // The target was deleted, and a sink could create it again.
        return;
      }
      try (Sink sink =
          (plan.sink() instanceof CheckedOpener it ? it.unchecked() : plan.sink()).get()) {
        OwnerStore owners = ((OwningSink) sink).owners().orElseThrow();
        // A later run takes its term before it registers, so the term must be read second.
        owners.read().writers().stream()
            .filter(writer -> writer.pipeline().equals(owners.pipeline()))
            .filter(writer ->
                writer.run().equals(due.run().get())
                    || (due.hasResumed() && isNewest(due.term(), store)))
            .forEach(owners::release);
      }
    }
  }

  private static boolean isNewest(Term term, CheckpointStore store) {
    return store.read().filter(it -> it.term().equals(term)).isPresent();
  }
}
