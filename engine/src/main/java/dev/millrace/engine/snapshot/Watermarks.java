package dev.millrace.engine.snapshot;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;

/**
 * The cluster times that show how far the stream was emitted. They are E, F and Z in {@link
 * SnapshotRules} and engine/DESIGN.md.
 */
final class Watermarks {
  /** E: the time of the newest event emitted. */
  private long emitted;

  /**
   * F: all events before this time were emitted. Events of F itself may follow, because the events
   * of a transaction share one time.
   */
  private long frontier;

  /**
   * Z: a time at or after everything that an earlier start of the pipeline can have delivered. The
   * target may have events after the saved position, and a snapshot row that was read at an earlier
   * time must not overwrite them. Each start reads Z after fencing the target.
   */
  private long anchor = ClusterTime.NONE;

  private final boolean isScanPipeline;

  Watermarks(Position start) {
    isScanPipeline = start.isOfScan();
    frontier = start.clusterTime();
    emitted = start.isHighWater() ? ClusterTime.NONE : frontier;
  }

  void emitted(long time) {
    emitted = ClusterTime.later(emitted, time);
    // The stream is ordered by time, so all earlier events were emitted.
    frontier = ClusterTime.later(frontier, time);
  }

  void advanceFrontier(long time) {
    frontier = ClusterTime.later(frontier, time);
  }

  void anchored(long time) {
    anchor = time;
  }

  /** Whether this start has read Z. Snapshots wait until it has. */
  boolean isAnchored() {
    return anchor != ClusterTime.NONE;
  }

  /** Whether the times are made up, and the stream has no events. */
  boolean isScanPipeline() {
    return isScanPipeline;
  }

  long emitted() {
    return emitted;
  }

  long frontier() {
    return frontier;
  }

  long anchor() {
    return anchor;
  }
}
