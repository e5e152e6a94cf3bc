package dev.millrace.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts values to what a target stores in its columns. */
public interface ColumnStorage {
  /**
   * Returns a value as the column stores it; null if it cannot.
   *
   * @param value as {@link dev.millrace.table.ColumnType#fitted} returns it
   */
  @Nullable Object stored(FieldColumn column, Object value);

  /**
   * How many columns, from the first on, a row has room for. It depends on the values alone, so
   * that {@code verify} comes to the same result.
   *
   * @param stored by the columns' order, as {@link #stored} returns it
   */
  default int columnsWithRoom(List<FieldColumn> columns, @Nullable Object[] stored) {
    return stored.length;
  }
}
