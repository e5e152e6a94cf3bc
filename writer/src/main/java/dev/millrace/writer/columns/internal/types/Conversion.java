package dev.millrace.writer.columns.internal.types;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to an SQL type that a user has chosen. Two conversions must be equal if they give
 * the same results, because that is how Millrace notices that a type has changed.
 */
public interface Conversion {
  /** Returns Millrace's type for such values, which a history or another table gives them. */
  ColumnType valueType();

  /**
   * Whether versions before 2.0 gave such values a text column in a history. That column continues
   * with the database's own text, because users' queries read it.
   */
  default boolean wasTextInHistories() {
    return false;
  }

  /** Returns the value to write, or null if the column cannot hold the cell's value. */
  @Nullable Object stored(Cell cell);

  /**
   * Gives a result of {@link #stored} and the value that the database returns for it the same form.
   * If {@link #valueType} is JSON, that form is JSON as UTF-8. Never throws, whatever another
   * program has written to the column.
   */
  default Object comparable(Object value) {
    return value;
  }

  /** False if {@link #comparable} gives all values the same form. */
  default boolean isComparable() {
    return true;
  }
}
