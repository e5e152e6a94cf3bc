package dev.millrace.sql.database;

import dev.millrace.table.Row;
import dev.millrace.writer.columns.FieldValues;
import java.sql.SQLException;
import java.util.Map;
import java.util.Set;

/**
 * Writes rows to one table. If the table has the column {@code version}, an older change never
 * replaces a newer row. This matters after the resume position was set back. A row without a
 * version, as after a user has added the column, counts as the oldest.
 */
public interface RowWriter extends AutoCloseable {
  /** Writes the rows in any order, because each belongs to a different document. */
  void write(Map<String, Row> rows) throws SQLException;

  /**
   * Converts rows for a later {@link #write}, without using the connection. Any thread may call it,
   * even while this writer writes or after it is closed. A write of other rows ignores the result.
   */
  default Preparation prepare(Map<String, Row> rows) {
    return Preparation.NONE;
  }

  /** The result of {@link #prepare}. The writer keeps it in memory until it is closed. */
  interface Preparation extends AutoCloseable {
    Preparation NONE = () -> {};

    @Override
    void close();
  }

  /** Returns the ids of the rows that are stored exactly as {@link #write} would write them. */
  Set<String> unchanged(Map<String, Row.Put> rows) throws SQLException;

  /** Returns the converter of this writer's column values, which counts those that did not fit. */
  FieldValues values();

  @Override
  void close() throws SQLException;
}
