package dev.millrace.engine;

import dev.millrace.engine.internal.pipeline.MetricsRecorder;
import dev.millrace.model.Position;
import org.jspecify.annotations.Nullable;

/**
 * What a pipeline counts, over all its restarts. Written by its threads, read by anybody: every
 * figure by itself is true, two of them may be a moment apart.
 */
public final class PipelineMetrics {
  final MetricsRecorder recorder = new MetricsRecorder();

  /** Changes durable in the sink. */
  public long events() {
    return recorder.events.sum();
  }

  /** Bytes of those changes in the sink's form. */
  public long bytesOut() {
    return recorder.bytesOut.sum();
  }

  /** Bytes of the source's replies. */
  public long bytesIn() {
    return recorder.bytesIn.sum();
  }

  /** Parcels durable in the sink. */
  public long parcels() {
    return recorder.parcels.sum();
  }

  /** Position writes tried again. */
  public long retries() {
    return recorder.retries.sum();
  }

  /** Parcels that ended in the midst of a transaction, for it was too large for one. */
  public long inParts() {
    return recorder.inParts.sum();
  }

  /** Starts after the first. */
  public long restarts() {
    return recorder.restarts.sum();
  }

  /** Checkpoints written to the store. */
  public long saves() {
    return recorder.saves.sum();
  }

  /**
   * How many seconds the sink is behind the source, which also grows while either is away and while
   * the pipeline does not run; 0 when nothing is waiting, -1 while it is not known, as where
   * another instance runs it.
   */
  public long lagSeconds() {
    return recorder.lagSeconds();
  }

  /**
   * Seconds until, at the present rate, the source's history no longer reaches back to what is
   * delivered; -1 while not known or not shrinking.
   */
  public long historyLeftSeconds() {
    return recorder.historyLeftSeconds();
  }

  /** Everything up to here is durable in the sink; null before the first. */
  public @Nullable Position deliveredPosition() {
    return recorder.deliveredPosition();
  }

  /** The position last written to the store; null before the first. */
  public @Nullable Position savedPosition() {
    return recorder.savedPosition();
  }

  /** Seconds since a position was last written; -1 before the first. */
  public long savedAgeSeconds() {
    return recorder.savedAgeSeconds();
  }
}
