package dev.millrace.sql.database;

import java.sql.SQLException;
import java.util.List;

/** Reads and writes the rows of one child table, in the open transaction. */
public interface ElementWriter {
  /** Returns the rows that are already stored exactly as {@link #insert} would write them. */
  List<ElementRow> unchanged(List<ElementRow> rows) throws SQLException;

  /**
   * Updates those of the changed rows for which that costs less than a delete and an insert.
   *
   * @return the rows that need no further write
   */
  default List<ElementRow> updateInPlace(List<ElementRow> rows) throws SQLException {
    return List.of();
  }

  void insert(List<ElementRow> rows) throws SQLException;

  void delete(List<ElementRange> ranges) throws SQLException;
}
