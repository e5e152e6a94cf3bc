package dev.millrace.sql.database;

import java.sql.SQLException;
import java.util.List;

/** Reads and writes the rows of one child table, in the open transaction. */
public interface ElementWriter {
  /** Returns the rows that are already stored exactly as {@link #insert} would write them. */
  List<ElementRow> unchanged(List<ElementRow> rows) throws SQLException;

  void insert(List<ElementRow> rows) throws SQLException;

  void delete(List<ElementRange> ranges) throws SQLException;
}
