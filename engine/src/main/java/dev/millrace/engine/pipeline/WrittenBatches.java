package dev.millrace.engine.pipeline;

import dev.millrace.model.Checkpoint;

/**
 * Batches that the target has accepted, and that count as delivered together: one batch, or all
 * that a sink with {@link dev.millrace.sink.parts.Commits} has not committed yet.
 *
 * @param checkpoint that of the last batch
 * @param covered the checkpoint covers all events up to this time
 * @param changes the number of events and rows, without markers such as the start or end of a
 *     snapshot
 * @param sinceNanos when the first batch was written
 */
record WrittenBatches(
    Checkpoint checkpoint,
    long covered,
    long changes,
    long bytes,
    ChangeCounts.Tally tally,
    long sinceNanos) {

  /** Returns these batches followed by others. Reuses the tally. */
  WrittenBatches then(WrittenBatches next) {
    tally.addAll(next.tally);
    return new WrittenBatches(
        next.checkpoint,
        next.covered,
        changes + next.changes,
        bytes + next.bytes,
        tally,
        sinceNanos);
  }
}
