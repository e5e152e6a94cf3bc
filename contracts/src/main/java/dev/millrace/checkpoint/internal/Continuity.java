package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.table.DataMark;
import java.util.Optional;

/**
 * Checks that a target still has the previous batch before it receives the next write. This applies
 * to targets that store the checkpoint together with their data. A target can lose its last commits
 * while the connection survives, as in a failover behind a proxy. The target then still has the
 * current leader's term, so the check for a newer leader passes. Only the {@link DataMark} in its
 * checkpoint shows the loss.
 */
public final class Continuity {
  private Continuity() {}

  /**
   * Checks that the target has the batch with this mark, or a later one. Any target passes if the
   * mark names no batch, as at the first start and after the command {@code millrace position set}.
   *
   * @param stored the checkpoint that the target has, or its head
   * @param target the target's name, for the error message
   * @throws MillraceException the error of {@link #broken}, if the target lacks that batch
   */
  public static void require(Optional<Checkpoint> stored, String mark, String target) {
    if (!covers(stored.map(Checkpoint::mark).orElse(""), mark)) {
      throw broken(target);
    }
  }

  /**
   * Whether the stored mark has the same target id ({@code place}) as {@code mark}, and at least
   * its batch number ({@code written}). Also true if {@code mark} names no batch.
   */
  private static boolean covers(String stored, String mark) {
    Optional<DataMark> needed = DataMark.parse(mark);
    return needed.isEmpty()
        || DataMark.parse(stored)
            .filter(it ->
                it.place().equals(needed.get().place()) && it.written() >= needed.get().written())
            .isPresent();
  }

  /**
   * Returns the error for a target that has lost batches. It makes the pipeline restart from the
   * checkpoint that the target still has.
   */
  public static MillraceException broken(String target) {
    return Failure.transientFailure(
        CheckpointStore.TARGET_BEHIND,
        "the last batch in %s is not the one that it confirmed last, as after a failover or a restore. Millrace resumes from the position that is stored with the data"
            .formatted(target),
        null);
  }

  /**
   * Whether a checkpoint store may overwrite {@code stored} with {@code next}. The sink also
   * overwrites the stored checkpoint, with each batch, so {@code stored} may be the newer of the
   * two. If neither supersedes the other, {@code next} must differ, and must not have a lower batch
   * number.
   */
  public static boolean mayReplace(Checkpoint next, Checkpoint stored) {
    return next.supersedes(stored)
        || (!stored.supersedes(next) && !stored.equals(next) && covers(next.mark(), stored.mark()));
  }

  /** Whether both are checkpoints of one batch, and so differ at most in their positions. */
  private static boolean isSameBatch(Checkpoint one, Checkpoint other) {
    return DataMark.parse(one.mark()).isPresent()
        && CheckpointDelta.headOf(one).at(other.position()).equals(CheckpointDelta.headOf(other));
  }

  /**
   * Returns {@code next} or {@code saved}, whichever is known to have the same scope and snapshot
   * progress as the stored checkpoint; empty if neither is. A store can then write only the
   * differences from the result, and need not read more than the stored head.
   *
   * @param head the head of the stored checkpoint
   * @param next the checkpoint to save now
   * @param saved the checkpoint that the calling store wrote last
   */
  public static Optional<Checkpoint> baseOf(
      Checkpoint head, Checkpoint next, Optional<Checkpoint> saved) {
    return isSameBatch(head, next)
        ? Optional.of(next)
        : saved.filter(it -> CheckpointDelta.headOf(it).equals(head));
  }
}
