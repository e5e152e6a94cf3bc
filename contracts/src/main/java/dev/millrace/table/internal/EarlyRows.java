package dev.millrace.table.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;

/**
 * Decides which snapshot rows may be committed early: in a separate transaction, before the
 * transaction that stores the rest of their batch and its checkpoint. Such rows must be correct
 * even if the batch never commits. targets/postgres/DESIGN.md explains why these conditions
 * suffice. The engine's simulator tests them, so they are not in the SQL target.
 *
 * @param stored the checkpoint of the previous batch, which the target has committed
 * @param next the checkpoint of this batch
 */
public record EarlyRows(Checkpoint stored, Checkpoint next) {
  /**
   * Whether the stored checkpoint records an unfinished snapshot of the collection, and this batch
   * belongs to the same snapshot (has the same {@code generation}). During a snapshot, readers are
   * not promised that the target is consistent with the source, so early rows break no promise.
   * Also, after a crash, the stored checkpoint shows that the table may already have rows.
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
   * Whether the target has committed every event up to {@code readAt}, the cluster time at which a
   * row was read. If not, the row must wait for its batch: it could show one change of a source
   * transaction whose other changes are not yet in the target.
   */
  public boolean covers(long readAt) {
    return ClusterTime.isAfter(stored.position().clusterTime(), readAt);
  }
}
