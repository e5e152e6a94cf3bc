package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.pipeline.Pipeline.LastBatch;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.owner.Writer;
import dev.millrace.sink.parts.Owning;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the checkpoint store and among the owners of tables that a pipeline no longer runs.
 * {@link #release} lets other pipelines take its tables, and {@link #storeStop} keeps them for its
 * next start. Each write opens connections of its own, so it never meets a batch. Thread-safe.
 */
public final class StopWriter {
  private static final Logger LOG = LoggerFactory.getLogger(StopWriter.class);

  /** The outage may be that of the target, which must not hold up the shutdown. */
  private static final Duration LONGEST_RELEASE = Duration.ofSeconds(4);

  /** An operator waits for the answer, and the target may be frozen. */
  private static final Duration LONGEST_REQUEST = Duration.ofSeconds(20);

  private static final int MAX_ATTEMPTS = 5;

  /**
   * What a start has taken, and its end must release.
   *
   * @param run the id under which the pipeline may have registered; empty if the target records no
   *     owners
   * @param hasResumed whether the term has fenced the target with a stored checkpoint. That has
   *     ended all earlier runs, even if one was killed
   */
  record Taken(Term term, Optional<String> run, boolean hasResumed) {}

  private final AtomicReference<@Nullable Taken> unreleased = new AtomicReference<>();
  private volatile boolean mayHaveOwners = true;
  private volatile LastBatch lastBatch = LastBatch.CONFIRMED;

  /** Takes over what {@link #storeStop} needs. The predecessor's term may be of another store. */
  public void continueAfter(StopWriter predecessor) {
    mayHaveOwners = predecessor.mayHaveOwners;
    lastBatch = predecessor.lastBatch;
  }

  void noteStart(Taken taken) {
    mayHaveOwners = taken.run().isPresent();
    unreleased.set(taken);
  }

  /**
   * Notes how a run has ended. After a stop on request, this also marks the owner's record, unless
   * the run has done that. Call it before the run's connections are closed, because other pipelines
   * may take the tables of an unmarked owner that has no connection.
   */
  public void noteEnd(PipelinePlan plan, Pipeline.Ending ending, Pipeline.Outcome outcome) {
    lastBatch = outcome.lastBatch();
    if (ending == Pipeline.Ending.EXIT && outcome.isRecorded()) {
      unreleased.set(null);
    } else if (ending == Pipeline.Ending.REST && !outcome.isRecorded()) {
      // The last delivery has left a quarter of the limit. After an error, storeStop tries again.
      Duration limit = Collections.min(List.of(LONGEST_RELEASE, plan.stopWithin().dividedBy(4)));
      try (LimitedWrite write = LimitedWrite.start(plan, limit, this::keepTables)) {
        write.error().ifPresent(it -> LOG.debug("could not keep the tables: {}", it));
      }
    }
  }

  private void keepTables(LimitedWrite write) {
    withOwnRecord(write, (owners, self) -> owners.amend(self.run(), self.stoppedOnRequest()));
  }

  /**
   * Releases the term and the tables, unless the run has done that with its own connections.
   * Without that record, a successor on another machine would wait for ever.
   */
  public synchronized void release(PipelinePlan plan) {
    Taken taken = unreleased.getAndSet(null);
    if (taken == null) {
      return;
    }
    Duration limit = Collections.min(List.of(LONGEST_RELEASE, plan.stopWithin()));
    // Write to the store and the target at once, because either can be unreachable.
    try (LimitedWrite term =
            LimitedWrite.start(plan, limit, it -> it.openStore().release(taken.term()));
        LimitedWrite tables = LimitedWrite.start(plan, limit, it -> releaseTables(it, taken))) {
      term.error().ifPresent(it -> LOG.debug("could not release the term: {}", it));
      tables.error().ifPresent(it -> LOG.debug("could not release the tables: {}", it));
    }
  }

  private void releaseTables(LimitedWrite write, Taken taken) {
    if (taken.run().isEmpty()) {
      return;
    }
    CheckpointStore store = write.openStore();
    if (store.isWrittenBySink() && store.read().isEmpty()) {
      // The target was deleted, and a sink could create it again.
      return;
    }
    // A later run takes its term before it registers, so the term must be read second.
    withOwnRecord(
        write,
        (owners, self) -> {
          if (self.run().equals(taken.run().get())
              || (taken.hasResumed() && isNewest(taken.term(), store))) {
            owners.release(self);
          }
        });
  }

  private static boolean isNewest(Term term, CheckpointStore store) {
    return store.read().filter(it -> it.term().equals(term)).isPresent();
  }

  /** Whether a start's error shows that the stored state may be that of another process. */
  public static boolean isStateOfAnother(Failure why) {
    return why instanceof Failure.Fenced
        || why.code().equals(PipelineIdentity.CODE)
        || why.code().equals(ReplacedSource.CODE);
  }

  /** Stores a stop on request. The result says whether that has worked. */
  public RequestedStop storeStop(PipelinePlan plan, Instant time, Lead lead) {
    Optional<String> error = onRequest(plan, it -> storeStop(it, new StoredStop(time), lead));
    boolean hasOpenBatch =
        lastBatch == LastBatch.OPEN
            || (lastBatch == LastBatch.FENCED_BY_STORE && error.isPresent());
    return new RequestedStop(time, error, hasOpenBatch);
  }

  private void storeStop(LimitedWrite write, StoredStop stop, Lead lead) {
    CheckpointStore store = write.openStore().keeperOfHolder();
    if (!store.keepsStops()) {
      throw Failure.fatal(
          "MR-STOP-REFUSED", "the checkpoint store of this target cannot keep a stop");
    }
    lead.confirm();
    Optional<Stored> before = store.read();
    if (before.flatMap(Stored::stop).isEmpty()) {
      store.begin(stop);
    }
    // Without a checkpoint, a record of this name belongs to a pipeline of another source.
    if (before.flatMap(Stored::checkpoint).isPresent()) {
      keepTables(write);
    }
    // A leader that was elected meanwhile may have started before the stop was stored.
    lead.confirm();
  }

  /**
   * Undoes {@link #storeStop} for a pipeline that will not run again.
   *
   * @return why that has failed; empty if it has not
   */
  public Optional<String> lift(PipelinePlan plan) {
    return onRequest(
        plan,
        write -> {
          CheckpointStore store = write.openStore();
          // Without a state, the target may have been deleted, and a sink could create it again.
          if (store.read().isPresent()) {
            withOwnRecord(
                write,
                (owners, self) -> {
                  if (self.isStoppedOnRequest()) {
                    owners.release(self);
                  }
                });
          }
          StoredStops.lift(store);
        });
  }

  private void withOwnRecord(LimitedWrite write, BiConsumer<OwnerStore, Writer> change) {
    if (mayHaveOwners) {
      write
          .openSink()
          .parts()
          .owning()
          .map(Owning::owners)
          .ifPresent(owners ->
              owners.read().writers().stream()
                  .filter(it -> it.pipeline().equals(owners.pipeline()))
                  .forEach(it -> change.accept(owners, it)));
    }
  }

  private static Optional<String> onRequest(PipelinePlan plan, Consumer<LimitedWrite> work) {
    try (LimitedWrite write =
        LimitedWrite.start(plan, LONGEST_REQUEST, it -> repeating(() -> work.accept(it)))) {
      return write.error();
    }
  }

  /**
   * A server needs a few seconds to end the session of an interrupted batch, which holds locks
   * until then.
   */
  private static void repeating(Runnable work) {
    for (int attempt = 1; ; attempt++) {
      try {
        work.run();
        return;
      } catch (MillraceException e) {
        if (attempt == MAX_ATTEMPTS || !(e.failure() instanceof Failure.Transient)) {
          throw e;
        }
      }
    }
  }
}
