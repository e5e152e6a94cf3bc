package dev.millrace.sql.table;

import dev.millrace.table.Row;
import dev.millrace.writer.columns.TableColumns;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Updates tables that derive from a collection's table, such as child tables, in the same
 * transaction.
 *
 * <p>Each {@code version} is the {@link dev.millrace.table.RowVersion} of the change.
 */
public interface RelatedRows extends AutoCloseable {
  /** Returns why the related rows need a new snapshot; empty if they are complete. */
  default Optional<String> snapshotReason() {
    return Optional.empty();
  }

  /**
   * Makes the schema changes that these rows need, such as new columns in child tables. Runs
   * separately before the write, because the changes stay even if the rows are rejected.
   */
  default void prepare(Collection<Row> rows) throws SQLException {}

  /** Returns the columns of the tables that get their values from documents, not from rows. */
  default List<TableColumns> columns() {
    return List.of();
  }

  /** Called before these rows are written. The write skips rows whose stored version is newer. */
  default void writing(Map<String, Row> rows) throws SQLException {}

  /**
   * Called before a bulk statement deletes rows or marks them as deleted. Deletes of single
   * documents are passed to {@code writing} instead.
   *
   * @param condition the SQL condition that selects the rows; it may name the table
   */
  default void removing(String condition) throws SQLException {}

  /** Called after the write that {@link #writing} announced. */
  void written(Map<String, Row> rows) throws SQLException;

  /** Called after the bulk removal that {@code removing} announced. */
  default void removed(String version) throws SQLException {}

  /** Called when all of the table's rows may have been replaced, as after a collection rename. */
  void replaced(String version) throws SQLException;

  /** Called when the collection was dropped. Its table may still exist. */
  void dropped(String version) throws SQLException;

  @Override
  void close() throws SQLException;
}
