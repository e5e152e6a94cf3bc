package dev.millrace.sql;

/** The names that a target allows for columns. */
public interface ColumnNames {
  /** Returns the name, or a substitute if the target does not allow it. */
  String fitting(String name);

  /** Whether the target takes the two for one name. */
  boolean isSameName(String one, String other);

  /** Whether each table has such a column already, or can have none of this name. */
  boolean isReservedColumn(String name);

  /** The same JSON, or name, in characters that a column for text can store. */
  default String storable(String text) {
    return text;
  }
}
