package dev.millrace.engine.pipeline;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;

/** Reports the time of the oldest event that the target lacks, from which the lag counts. */
final class OldestEvent {
  private final MetricsRecorder metrics;

  /**
   * The time of the first event in the batch that is being filled; {@link ClusterTime#NONE} without
   * one.
   */
  private long firstEvent = ClusterTime.NONE;

  /** Whether a batch with an event was sent, and is not acknowledged. */
  private boolean hasSentEvents;

  OldestEvent(MetricsRecorder metrics) {
    this.metrics = metrics;
  }

  /**
   * Notes an event of the batch that is being filled.
   *
   * @param sent the checkpoint of the last batch that was sent
   */
  void added(long eventTime, Checkpoint sent) {
    // An event from before the last sent position is replayed for a collection that missed it while
    // suspended. Leave such events out of the lag.
    if (firstEvent == ClusterTime.NONE
        && !ClusterTime.isAfter(sent.position().clusterTime(), eventTime)) {
      firstEvent = eventTime;
      report();
    }
  }

  void batchSent() {
    hasSentEvents |= firstEvent != ClusterTime.NONE;
    firstEvent = ClusterTime.NONE;
  }

  void sentBatchesStored() {
    hasSentEvents = false;
    report();
  }

  private void report() {
    if (firstEvent != ClusterTime.NONE && !hasSentEvents) {
      metrics.waiting(firstEvent);
    }
  }
}
