package dev.millrace.writer.batch;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Suspensions;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps track of the suspended collections of a target with tables. A subclass supplies the
 * storage.
 *
 * @param <T> the open transaction
 * @param <E> the exception of the storage
 */
public abstract class StoredSuspensions<T, E extends Exception> extends Suspensions {
  /** Replaces the stored suspension of a collection, or deletes it if the suspension is null. */
  protected abstract void store(
      T transaction, Namespace collection, @Nullable Suspension suspension) throws E;

  /** Stores the suspensions that have changed. */
  public final void saveIn(T transaction) throws E {
    save((collection, suspension) -> store(transaction, collection, suspension));
  }

  /**
   * Whether a batch must skip the steps that create this collection's table, or that begin or end
   * its snapshot, because the collection is suspended.
   */
  public boolean skips(Namespace collection) {
    return contains(collection);
  }

  /**
   * Whether a batch must skip the changes of this collection's documents. Unlike {@code skips},
   * this is false if the table works, and the collection was suspended only to request a snapshot.
   */
  public boolean skipsRows(Namespace collection) {
    return skips(collection) && !acceptsRows(collection);
  }

  /**
   * Called when a snapshot of the collection begins. Ends the suspension, unless the snapshot's
   * cluster time, {@code since}, is too early to include the skipped changes.
   */
  protected void beginSnapshot(Namespace collection, long since) {
    snapshotBegins(collection, since);
  }

  /** Called when the snapshot is complete, for a subclass that ends suspensions only then. */
  protected void endSnapshot(Namespace collection) {}

  /** Transfers a suspension to the collection's new name. */
  protected void move(Namespace from, Namespace to) {
    renamed(from, to);
  }

  /**
   * Stops the pipeline if suspended collections lack changes, and the settings forbid the snapshot
   * that would repair them.
   *
   * @param code the error code to report
   * @param target the target's name in messages
   * @param records where the target stores suspensions, in words for the message, such as "the
   *     table millrace_suspended"
   */
  public final void requireRepairable(
      Checkpoint checkpoint, String code, String target, String records) {
    if (cannotBeRepaired(checkpoint)) {
      throw Failure.fatal(
          code,
          "%s: the tables of these collections lack changes, because they rejected writes: %s. With `snapshot: never` Millrace cannot read them again. Set `snapshot: initial`, or, to accept missing changes, delete the records of these collections from %s"
              .formatted(target, new TreeSet<>(all().keySet()), records));
    }
  }
}
