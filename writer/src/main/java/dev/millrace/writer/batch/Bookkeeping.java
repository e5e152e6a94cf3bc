package dev.millrace.writer.batch;

import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.model.Checkpoint;

/**
 * The state that a target stores for a pipeline in addition to the rows: suspended collections,
 * dead letters and the commit point.
 *
 * @param <T> the open transaction
 * @param <E> the exception of the storage
 */
public record Bookkeeping<T, E extends Exception>(
    StoredSuspensions<T, E> suspensions,
    DeadLetterRules<T, E> deadLetters,
    CommitPoints<T, E> commitPoints) {
  /**
   * Stores the suspensions, and marks the commit point as inconsistent if a suspended collection
   * lacks changes.
   */
  public void saveSuspensions(T transaction, Checkpoint checkpoint) throws E {
    if (suspensions.preventCommitPoint(checkpoint)) {
      commitPoints.withdraw(transaction, "a collection was suspended");
    }
    suspensions.saveIn(transaction);
  }

  /** Call it when the target has stored the batch. */
  public void committed() {
    suspensions.committed();
    deadLetters.committed();
    commitPoints.committed();
  }

  /** Forgets what a failed transaction has changed. */
  public void rolledBack() {
    suspensions.rolledBack();
    deadLetters.rolledBack();
    commitPoints.rolledBack();
  }
}
