package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the checkpoint of the newest batch that the target has acknowledged to the checkpoint
 * store. It saves at most once in {@code everyMillis}, and when the pipeline stops. It has its own
 * thread, so a slow or unavailable store does not delay changes.
 *
 * <p>The resume position also advances while there are no changes to deliver. Such an <em>idle
 * position</em> must be saved too, or the last saved position would eventually drop out of the
 * oplog. It is saved ten seconds after the last save at the earliest. If the store is in the
 * source's MongoDB, each save itself advances the position. That advance alone is not saved,
 * because each save would then cause the next.
 *
 * <p>Saves are <em>costly</em> if each one commits to an Iceberg table, or wakes a database server
 * that sleeps while it is unused. An idle position is then saved only when {@link OplogReach}
 * reports that the last saved position is too old.
 *
 * <p>These limits on idle positions do not apply when the pipeline stops, or if other work waits
 * for the save.
 */
final class SaveStage implements Stage {
  private static final Logger LOG = LoggerFactory.getLogger(SaveStage.class);
  private static final long RETRY_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final String pipeline;
  private final CheckpointStore store;
  private final MetricsRecorder metrics;
  private final OplogReach oplogReach;
  private final boolean hasCostlySaves;
  private final boolean isWrittenBySink;
  private final LongSupplier nanoClock;
  private final long everyNanos;
  private final long idleEveryNanos;
  private final Runnable whenSaved;
  private final Object monitor = new Object();

  /** The checkpoint of the newest batch that the target has acknowledged; null once it is saved. */
  private @Nullable Checkpoint delivered;

  /** The newest idle position; null once it is saved, or a later batch has replaced it. */
  private @Nullable IdlePosition idle;

  private volatile @Nullable Checkpoint saved;
  private Draining draining = Draining.NO;

  private long savedAt;
  private long failedAt;
  private boolean isStoreFailing;

  /** The cluster time of the last save, if the store reports one. */
  private long ownWriteClusterTime;

  /**
   * A position that advanced without a batch.
   *
   * @param awaited whether a snapshot or a commit point waits until this position is saved
   */
  private record IdlePosition(Checkpoint to, boolean awaited) {}

  /** Whether the stage saves the last checkpoint at once and then ends. */
  private enum Draining {
    NO,
    /** Gives up if the store fails. */
    BEST_EFFORT,
    UNTIL_SAVED
  }

  /**
   * @param nanoClock as {@link System#nanoTime}
   * @param whenSaved called on the saving thread after each save
   */
  SaveStage(
      String pipeline,
      CheckpointStore store,
      MetricsRecorder metrics,
      OplogReach oplogReach,
      LongSupplier nanoClock,
      long everyMillis,
      Runnable whenSaved) {
    this.pipeline = pipeline;
    this.store = store;
    this.metrics = metrics;
    this.oplogReach = oplogReach;
    this.hasCostlySaves = store.hasCostlySaves();
    this.isWrittenBySink = store.isWrittenBySink();
    this.nanoClock = nanoClock;
    this.everyNanos = TimeUnit.MILLISECONDS.toNanos(everyMillis);
    this.idleEveryNanos = metrics.idleTimes.saveEvery().toNanos();
    this.whenSaved = whenSaved;
    this.savedAt = nanoClock.getAsLong() - everyNanos;
  }

  /** Receives the checkpoint of an acknowledged batch. The delivering thread calls this. */
  void delivered(Checkpoint checkpoint) {
    synchronized (monitor) {
      // If an earlier checkpoint is waiting, the saving thread will wake up by itself.
      if (delivered == null) {
        monitor.notifyAll();
      }
      delivered = checkpoint;
      idle = null;
    }
  }

  /**
   * Receives a position that advanced without a batch. The delivering thread calls this.
   *
   * @param awaited whether other work waits until this position is saved
   */
  void idle(Checkpoint checkpoint, boolean awaited) {
    synchronized (monitor) {
      idle = new IdlePosition(checkpoint, awaited);
      if (awaited) {
        monitor.notifyAll();
      }
    }
  }

  /** The last saved checkpoint; null before the first. Thread-safe. */
  @Nullable Checkpoint saved() {
    return saved;
  }

  @Override
  public Progress step() {
    Checkpoint due;
    boolean isStored;
    long now = nanoClock.getAsLong();
    synchronized (monitor) {
      due = due(now);
      if (due == null) {
        return drained() ? Progress.DONE : Progress.IDLE;
      }
      // A stop asks the store anyway, because no later batch would notice a lost commit.
      isStored =
          isWrittenBySink && draining == Draining.NO && !isStoreFailing && due.equals(delivered);
    }
    if (isStored) {
      noteSaved(due);
      return Progress.WORKED;
    }
    return save(due, now) ? Progress.WORKED : Progress.IDLE;
  }

  /** Returns the checkpoint to save now; null if none is due. */
  private @Nullable Checkpoint due(long now) {
    if (isStoreFailing && now - failedAt < RETRY_AFTER_NANOS) {
      return null;
    }
    IdlePosition advance = idle;
    boolean drains = draining != Draining.NO;
    if (delivered != null) {
      boolean mayWait = !drains && now - savedAt < everyNanos;
      // Prefer an idle position, which is newer than the last batch. If saves are costly, prefer
      // the batch's checkpoint: a store that is part of the target has received it with the batch,
      // and can skip the write.
      return mayWait ? null : advance != null && !hasCostlySaves ? advance.to() : delivered;
    }
    if (advance == null) {
      return null;
    }
    if (drains) {
      return advance.to();
    }
    boolean hasWaited = now - savedAt >= (advance.awaited() ? everyNanos : idleEveryNanos);
    return hasWaited && isWorthSaving(advance) && isWorthItsCost(advance) ? advance.to() : null;
  }

  private boolean isWorthItsCost(IdlePosition advance) {
    Checkpoint last = saved;
    return !hasCostlySaves
        || advance.awaited()
        || last == null
        || oplogReach.isTooOld(
            last.position().clusterTime(), advance.to().position().clusterTime());
  }

  /**
   * Whether to save a position that advanced without a batch. If its cluster time is at most one
   * increment after the last save, only that save has advanced it, and saving it would cause yet
   * another save. An awaited position is saved anyway: on an idle server, the work that waits for
   * it could wait forever.
   */
  private boolean isWorthSaving(IdlePosition advance) {
    return advance.awaited()
        || ClusterTime.isAfter(advance.to().position().clusterTime(), ownWriteClusterTime + 1);
  }

  private boolean save(Checkpoint checkpoint, long now) {
    try {
      ownWriteClusterTime =
          store.save(checkpoint).map(BsonTimestamp::getValue).orElse(ownWriteClusterTime);
    } catch (MillraceException e) {
      // TARGET_BEHIND means that the target lacks batches that the checkpoint covers. Retrying the
      // save cannot help: the pipeline must restart.
      if (!(e.failure() instanceof Failure.Transient)
          || e.failure().code().equals(CheckpointStore.TARGET_BEHIND)) {
        throw e;
      }
      failedAt = now;
      metrics.retries.increment();
      if (!isStoreFailing && !isDraining()) {
        CodedLog.warn(
            LOG,
            e.failure(),
            "pipeline {}: cannot save the resume position, but continues to deliver changes: {}",
            pipeline,
            e.getMessage());
      }
      isStoreFailing = true;
      return false;
    }
    if (isStoreFailing) {
      LOG.info("pipeline {}: can save the resume position again", pipeline);
    }
    isStoreFailing = false;
    noteSaved(checkpoint);
    return true;
  }

  private void noteSaved(Checkpoint checkpoint) {
    savedAt = nanoClock.getAsLong();
    metrics.saved(checkpoint.position());
    saved = checkpoint;
    synchronized (monitor) {
      if (delivered != null && !delivered.supersedes(checkpoint)) {
        delivered = null;
      }
      if (idle != null && !idle.to().supersedes(checkpoint)) {
        idle = null;
      }
    }
    whenSaved.run();
  }

  @Override
  @SuppressWarnings("WaitNotInLoop") // Pipeline.run repeats the wait after an early wake-up.
  public void awaitWork() throws InterruptedException {
    synchronized (monitor) {
      if (drained()) {
        return;
      }
      boolean isSaveDueSoon = delivered != null || (idle != null && idle.awaited());
      long millis =
          !isSaveDueSoon || isStoreFailing
              ? 1_000
              : Math.max(
                  1, Math.ceilDiv(everyNanos - (nanoClock.getAsLong() - savedAt), 1_000_000));
      monitor.wait(millis);
    }
  }

  private boolean isDraining() {
    synchronized (monitor) {
      return draining != Draining.NO;
    }
  }

  /** Whether the stage may end once no save is due. */
  private boolean drained() {
    return switch (draining) {
      case NO -> false;
      case BEST_EFFORT -> true;
      case UNTIL_SAVED -> !isStoreFailing;
    };
  }

  /**
   * Makes the stage save the last checkpoint at once and then end.
   *
   * @param untilSaved whether to retry if the store fails
   */
  void drain(boolean untilSaved) {
    synchronized (monitor) {
      draining = untilSaved ? Draining.UNTIL_SAVED : Draining.BEST_EFFORT;
      monitor.notifyAll();
    }
  }
}
