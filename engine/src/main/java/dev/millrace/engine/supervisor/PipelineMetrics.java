package dev.millrace.engine.supervisor;

import dev.millrace.checkpoint.internal.age.TableAge;
import dev.millrace.engine.CollectionActivity;
import dev.millrace.engine.Interruption;
import dev.millrace.engine.pipeline.MetricsRecorder;
import dev.millrace.internal.Outage;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a pipeline, over all its restarts. Thread-safe, but two figures may be from
 * slightly different moments.
 */
public final class PipelineMetrics {
  final MetricsRecorder recorder;

  public PipelineMetrics() {
    this(new MetricsRecorder());
  }

  PipelineMetrics(MetricsRecorder recorder) {
    this.recorder = recorder;
  }

  /**
   * The number of change events, snapshot rows and refreshed documents that the target has stored.
   */
  public long events() {
    return recorder.events.sum();
  }

  /**
   * The changes that the target has stored, by collection. A collection is absent until its first
   * change, and again after a drop or a rename. Each call returns a copy.
   */
  public Map<Namespace, CollectionActivity> collections() {
    return recorder.collections();
  }

  /** The size of the stored changes, in the target's format. */
  public long bytesOut() {
    return recorder.bytesOut.sum();
  }

  /** Bytes of the source's replies. */
  public long bytesIn() {
    return recorder.bytesIn.sum();
  }

  /**
   * The number of batches that the target has stored. Batches that it commits together count as
   * one.
   */
  public long parcels() {
    return recorder.batches.sum();
  }

  /** The number of failed attempts to save the position. */
  public long retries() {
    return recorder.retries.sum();
  }

  /** The number of batches that ended inside a transaction, because it was too large. */
  public long inParts() {
    return recorder.transactionSplits.sum();
  }

  /** The number of times that the pipeline was started again. */
  public long restarts() {
    return recorder.restarts.sum();
  }

  /** The last errors and restarts, the newest first. */
  public List<Interruption> interruptions() {
    return recorder.interruptions.newestFirst();
  }

  /** Empty while the pipeline delivers. */
  public Optional<Outage> outage() {
    return recorder.outage();
  }

  /** When the target last stored a change; {@code Instant.EPOCH} if it has stored none. */
  public Instant lastDelivery() {
    return recorder.lastDelivery();
  }

  /** Where the pipeline spends its time. */
  public ActivityClock activities() {
    return recorder.activities;
  }

  /** Checkpoints written to the store. */
  public long saves() {
    return recorder.saves.sum();
  }

  /**
   * How far the target is behind the source: the age of its oldest table, and at least {@link
   * #streamLagSeconds}. It also grows during outages. 0 if no change waits; -1 if unknown, for
   * example on a follower.
   */
  public long lagSeconds() {
    return recorder.lagSeconds();
  }

  /**
   * How far the resume position is behind the source; -1 if unknown. Unlike {@link #lagSeconds}, it
   * leaves out snapshots, scans and suspended collections.
   */
  public long streamLagSeconds() {
    return recorder.streamLagSeconds();
  }

  /** The age of each replicated collection's table. Empty on a follower, and without snapshots. */
  public Map<Namespace, TableAge> ages() {
    return recorder.ages();
  }

  /**
   * The estimated time until the oplog loses the resume position, assuming that the position stops
   * advancing; -1 if unknown.
   */
  public long historyLeftSeconds() {
    return recorder.historyLeftSeconds();
  }

  /** The position up to which the target has all changes; null until it is known. */
  public @Nullable Position deliveredPosition() {
    return recorder.deliveredPosition();
  }

  /** The position last written to the store; null before the first. */
  public @Nullable Position savedPosition() {
    return recorder.savedPosition();
  }

  /** Seconds since a position was last written; -1 before the first save, and on a follower. */
  public long savedAgeSeconds() {
    return recorder.savedAgeSeconds();
  }
}
