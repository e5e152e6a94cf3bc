package dev.millrace.table.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;

/**
 * Decides which snapshot rows may be committed before their batch: those that are right even if the
 * batch never commits. targets/postgres/DESIGN.md has the argument.
 *
 * @param stored the checkpoint of the previous batch, which the target has committed
 * @param next the checkpoint of this batch
 */
public record EarlyRows(Checkpoint stored, Checkpoint next) {
  /**
   * Whether the batch continues an unfinished snapshot of the collection that the stored checkpoint
   * already records. If so, the target does not currently claim to be consistent with the source,
   * so early rows cannot break that claim. Also, a start after a crash knows that the table may
   * have rows.
   */
  public boolean continuesSnapshot(Namespace collection) {
    CollectionCopy before = stored.copy().collections().get(collection);
    CollectionCopy after = next.copy().collections().get(collection);
    return before != null
        && after != null
        && before.isPending()
        && before.generation().equals(after.generation());
  }

  /**
   * Whether the target has every event up to the time at which a row was read. Otherwise the row
   * could show a part of a transaction whose events are in this batch.
   */
  public boolean covers(long readAt) {
    return ClusterTime.isAfter(stored.position().clusterTime(), readAt);
  }
}
