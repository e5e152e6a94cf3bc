package dev.millrace.checkpoint.internal;

import dev.millrace.model.Checkpoint;
import java.util.Optional;

/**
 * The last whole checkpoint that was written to a message log, such as a Kafka topic. Each later
 * checkpoint is written as a <em>delta</em>, which has all differences from this whole checkpoint.
 * So a starting pipeline reads only two records: the newest delta and the whole checkpoint. Deltas
 * grow as differences accumulate. When their total size reaches the size of the whole checkpoint, a
 * new whole checkpoint is due. Not thread-safe.
 */
public final class DeltaBase {
  private final Checkpoint whole;
  private final long offset;

  /** How many more bytes the deltas may use in total before a whole checkpoint is due. */
  private long bytesLeft;

  /** Whether the previous checkpoint had an incomplete snapshot. */
  private boolean wasInSnapshot;

  /**
   * @param offset where the log has the record with the whole checkpoint
   * @param bytes the size of that record
   */
  public DeltaBase(Checkpoint whole, long offset, int bytes) {
    this.whole = whole;
    this.offset = offset;
    this.bytesLeft = bytes;
    this.wasInSnapshot = whole.copy().isAnyPending();
  }

  public long offset() {
    return offset;
  }

  /**
   * Returns the delta for the next record, and subtracts the size of its changes from {@code
   * bytesLeft}; empty if a whole checkpoint is due.
   *
   * @param otherBytes the size of any other state that the caller stores as a difference in the
   *     same record, such as changes to the target's catalog. It is subtracted too
   */
  public Optional<CheckpointDelta> deltaTo(Checkpoint next, int otherBytes) {
    CheckpointDelta delta = CheckpointDelta.between(whole, next);
    bytesLeft -= (long) delta.partsLength() + otherBytes;
    boolean endsSnapshot = wasInSnapshot && !next.copy().isAnyPending();
    wasInSnapshot = next.copy().isAnyPending();
    if (endsSnapshot && delta.parts().size() > CheckpointDelta.FEW_COLLECTIONS) {
      // The snapshots have just completed. Write a whole checkpoint, or every later delta would
      // repeat their progress.
      bytesLeft = 0;
    }
    return bytesLeft > 0 ? Optional.of(delta) : Optional.empty();
  }
}
