package dev.millrace.writer.storage;

import dev.millrace.table.Row;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Operations on target tables that users have created or customized. Millrace must preserve the
 * definition of such a table. So when a collection is dropped or renamed, Millrace deletes or
 * copies the rows, instead of dropping or replacing the table. Methods throw {@link
 * dev.millrace.model.MillraceException}.
 */
public interface UserTables {
  /**
   * Lets the storage inspect the tables of all collections when the pipeline starts. The storage
   * may rename a table that it cannot use. Millrace then finds that table missing, and takes a new
   * snapshot of its collection.
   */
  default void review(Set<String> tables) {}

  /**
   * Called before a collection gets this table name. If a table of that name exists and cannot
   * store documents, this method must rename that table or throw.
   */
  default void makeRoom(String table) {}

  /**
   * Whether a user has created or customized this table: it exists, can store documents, and its
   * definition differs from the one that the storage would create.
   */
  boolean contains(String table);

  /** Whether an existing table has any row, whatever its columns are. */
  boolean hasRows(String table);

  /** Deletes all rows, instead of marking them as deleted, even if soft deletes are on. */
  void empty(String table);

  /**
   * Creates {@code table}, empty and with the definition of the table {@code model}. Does nothing
   * if {@code table} exists. Only a storage that can rename tables must implement this method.
   */
  default void createLike(String model, String table) {
    throw new UnsupportedOperationException("this storage cannot copy a table's definition");
  }

  /**
   * Reads all rows of table {@code from} in pages, for the caller to write to table {@code to}.
   *
   * @param version the row {@linkplain TableStorage version} that the copies must get, except for
   *     the copies of rows that are marked as deleted
   */
  void readForCopy(String from, String to, String version, Consumer<Map<String, Row>> pages);
}
