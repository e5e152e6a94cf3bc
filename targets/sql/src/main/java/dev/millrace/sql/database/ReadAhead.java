package dev.millrace.sql.database;

import dev.millrace.table.TableStep;
import java.util.List;

/**
 * Lets a database load the rows of a batch from its storage before the batch writes them. It never
 * changes what is written, and fails only if the connection for the batch is lost.
 */
@FunctionalInterface
public interface ReadAhead {
  ReadAhead NONE = (steps, isFull) -> new Batch() {};

  /**
   * Announces a batch, while the previous one may still be written. Call it once for each batch, in
   * their order, on the thread that has filled it.
   *
   * @param isFull whether the batch could not take all the changes that wait
   */
  Batch announce(List<TableStep> steps, boolean isFull);

  /** An announced batch. The thread that writes it calls both methods, outside a transaction. */
  interface Batch {
    default void beforeWrite() {}

    default void afterCommit() {}
  }
}
