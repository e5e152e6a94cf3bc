package dev.millrace.writer.batch;

import dev.millrace.model.Namespace;
import dev.millrace.table.TableStep;
import dev.millrace.table.internal.rules.DropAction;
import java.util.List;
import java.util.Set;

/**
 * What {@link BatchSteps} asks of a target during one batch. Each method identifies a table by its
 * collection.
 *
 * <p>{@code BatchSteps} itself updates the {@link Bookkeeping} (dead letters, suspensions and the
 * commit point) for drops, renames and snapshots. An implementation updates it after failures: it
 * stores a dead letter for each rejected row, and it suspends a collection whose table fails, so
 * that its later changes are skipped.
 *
 * @param <E> the exception of the storage
 */
public interface Tables<E extends Exception> {
  /**
   * An operation on tables, together with the updates of dead letters and suspensions that belong
   * to it.
   */
  @FunctionalInterface
  interface Work<E extends Exception> {
    void run() throws E;
  }

  /** Writes the rows, and suspends each collection whose table rejects all of them. */
  void write(TableStep.Rows rows) throws E;

  /** Creates the collection's table, unless it exists. */
  void create(Namespace collection) throws E;

  /**
   * Applies the drop of a collection to its table, in the way that {@code action} specifies. Does
   * nothing if the collection has no table.
   */
  void drop(Namespace collection, DropAction action, String version) throws E;

  /**
   * Applies the rename of a collection, so that its rows are found under the new name.
   *
   * @param replaced what happens to the rows of an existing collection that the rename replaces
   */
  void rename(TableStep.Rename step, DropAction replaced) throws E;

  /**
   * Applies a rename that replaces a collection, if a snapshot of the new name follows and removes
   * the stale rows. A table with values of the user's should keep its rows until then.
   */
  default void renameBeforeSnapshot(TableStep.Rename step) throws E {
    rename(step, DropAction.REMOVE);
  }

  /** Prepares the collection's table for a new snapshot. */
  void beginSnapshot(TableStep.Reset step) throws E;

  /** Removes the rows that the snapshot did not find, unless the step keeps them. */
  void endSnapshot(TableStep.Sweep step) throws E;

  /** The collections of a database that have tables, in an order in which they can be dropped. */
  List<Namespace> collections(String database) throws E;

  /**
   * Runs work on one table, and suspends its collection if the table causes an error. The work may
   * be queued until {@link #runQueued}. It must be skipped if the collection is suspended by then.
   */
  void attempt(Namespace collection, Work<E> work) throws E;

  /**
   * Runs a drop or a rename at once, after all queued work. Unlike {@link #attempt}, it runs the
   * work even if one of the collections is suspended.
   */
  default void attemptAlone(Set<Namespace> collections, Work<E> work) throws E {
    work.run();
  }

  /** Runs the queued work. */
  default void runQueued() throws E {}

  /**
   * Called before the end of a snapshot removes rows of this collection. If that removal could
   * affect other tables, as through a foreign key, the target must now run its queued work on them.
   */
  default void beforeRemovingRows(Namespace collection) throws E {}

  /**
   * Returns the version of the rename that gave the collection its name, or an empty string. A
   * target must override this only if it does not store the resume position atomically with the
   * rows. Steps can then arrive again after a crash, and this version shows which are older than
   * the rename.
   */
  default String renameVersion(Namespace collection) {
    return "";
  }
}
