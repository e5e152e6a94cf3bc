package dev.millrace.writer.columns;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts values to what a target stores in its columns. */
public interface ColumnStorage {
  /**
   * Converts a value to the form in which the target stores it in this column. Returns null if the
   * column cannot store the value.
   *
   * @param value a field's value, which {@link dev.millrace.table.ColumnType#fitted} has already
   *     converted to the column's type
   */
  @Nullable Object stored(FieldColumn column, Object value);

  /**
   * As {@link #stored}, for a result of {@link TextValues#read}. Text never widens a column, so a
   * target with several types for numbers returns null unless the present type holds the value.
   */
  default @Nullable Object storedFromText(FieldColumn column, Object value) {
    return stored(column, value);
  }

  /**
   * Normalizes a stored value for comparison: values that the target treats as equal give the same
   * result.
   */
  default Object comparable(Object stored) {
    return stored;
  }

  /**
   * Returns how many columns, counted from the first, can hold their values without exceeding the
   * target's size limit for a row. The caller leaves the remaining columns null. The result must
   * depend only on the arguments, because the command {@code millrace verify} repeats the
   * calculation to find out what the row should contain.
   *
   * @param stored the results of {@link #stored}, in column order
   */
  default int columnsWithRoom(List<FieldColumn> columns, @Nullable Object[] stored) {
    return stored.length;
  }
}
