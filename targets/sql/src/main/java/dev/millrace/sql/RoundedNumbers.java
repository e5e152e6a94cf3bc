package dev.millrace.sql;

import dev.millrace.model.MissingField;
import dev.millrace.table.Cell;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.internal.types.CellValues;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the numbers that lose digits because their columns store doubles, as those of SQLite do. A
 * comparison expects the rounded value, so it finds no difference for them.
 */
final class RoundedNumbers {
  private RoundedNumbers() {}

  /**
   * @param row the values that the columns get for these cells
   * @param prefix for a child table, the array's path and a dot; otherwise empty
   */
  static List<MissingField> in(
      List<FieldColumn> columns, FieldValues.Fitted row, List<Cell> cells, String prefix) {
    Map<String, Double> doubles = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      if (row.stored()[i] instanceof Double stored) {
        doubles.put(columns.get(i).field(), stored);
      }
    }
    return doubles.isEmpty()
        ? List.of()
        : cells.stream()
            .filter(it -> isRounded(it, doubles.get(it.field())))
            .map(it -> MissingField.Cause.ROUNDED.in(prefix + it.field()))
            .toList();
  }

  /** No double equals 19.99, but the nearest one is printed with these digits, so none is lost. */
  private static boolean isRounded(Cell cell, @Nullable Double stored) {
    if (stored == null) {
      return false;
    }
    BigDecimal number = CellValues.number(cell);
    return number != null
        && number.compareTo(BigDecimal.valueOf(stored)) != 0
        && number.compareTo(new BigDecimal(stored)) != 0;
  }
}
