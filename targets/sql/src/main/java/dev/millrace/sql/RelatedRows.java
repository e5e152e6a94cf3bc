package dev.millrace.sql;

import dev.millrace.table.Row;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * Rows of other tables that follow those of a collection's table, in the same transaction.
 *
 * <p>A version is that of the change, as {@link dev.millrace.table.RowVersion} writes it.
 */
interface RelatedRows extends AutoCloseable {
  /** Why only a new snapshot of the collection makes them complete; empty if they are. */
  default Optional<String> lacks() {
    return Optional.empty();
  }

  /**
   * Makes the schema changes that these rows need, such as new columns in child tables. Runs
   * separately before the write, because the changes stay even if the rows are rejected.
   */
  default void prepare(Collection<Row> rows) throws SQLException {}

  /** These rows are written next, unless the table has newer ones. */
  default void writing(Map<String, Row> rows) throws SQLException {}

  /**
   * Rows are deleted or marked next.
   *
   * @param condition which ones, with a parameter for the version
   */
  default void removing(String condition, String version) throws SQLException {}

  /** These rows were written, unless the table has newer ones. */
  void written(Map<String, Row> rows) throws SQLException;

  /** Some rows were deleted or marked as deleted. */
  void removed(String version) throws SQLException;

  /** Called when all of the table's rows may have been replaced, as after a collection rename. */
  void replaced(String version) throws SQLException;

  /** The collection was dropped. Its table may still be there. */
  void dropped(String version) throws SQLException;

  @Override
  void close() throws SQLException;
}
