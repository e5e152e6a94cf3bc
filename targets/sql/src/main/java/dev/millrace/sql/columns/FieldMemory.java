package dev.millrace.sql.columns;

import dev.millrace.table.Cell;
import java.util.function.ToIntFunction;

/**
 * Caches a function's result for each field of the previous row. Most documents have the same
 * fields in the same order, and {@link dev.millrace.table.CellReader} reuses the string of each
 * name. So a comparison of references replaces a map lookup. Not thread-safe.
 */
final class FieldMemory {
  private static final int MOST = 512;

  private final ToIntFunction<String> question;
  private final String[] fields = new String[MOST];
  private final int[] answers = new int[MOST];

  FieldMemory(ToIntFunction<String> question) {
    this.question = question;
  }

  /**
   * Returns the function's result for a cell's field.
   *
   * @param at the cell's index in its row
   */
  @SuppressWarnings("ReferenceEquality") // an equal but distinct string is only a cache miss
  int of(Cell cell, int at) {
    String field = cell.field();
    if (at >= MOST) {
      return question.applyAsInt(field);
    }
    if (fields[at] != field) {
      answers[at] = question.applyAsInt(field);
      fields[at] = field;
    }
    return answers[at];
  }
}
