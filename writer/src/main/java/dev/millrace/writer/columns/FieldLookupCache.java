package dev.millrace.writer.columns;

import dev.millrace.table.Cell;
import java.util.function.ToIntFunction;

/**
 * Caches the results of a function of a field's name, such as the index of the field's column. For
 * each position in a row's list of cells, the cache remembers the last name and its result. Not
 * thread-safe.
 *
 * <p>Most documents have the same fields in the same order, and {@link
 * dev.millrace.table.CellReader} reuses the same {@code String} object for a name. So comparing two
 * references usually finds the result, which is cheaper than a map lookup.
 */
final class FieldLookupCache {
  private static final int MAX_FIELDS = 512;

  private final ToIntFunction<String> lookup;
  private final String[] fields = new String[MAX_FIELDS];
  private final int[] results = new int[MAX_FIELDS];

  FieldLookupCache(ToIntFunction<String> lookup) {
    this.lookup = lookup;
  }

  /**
   * Returns the function's result for a cell's field.
   *
   * @param position the cell's index in its row
   */
  @SuppressWarnings("ReferenceEquality") // an equal but distinct string is only a cache miss
  int of(Cell cell, int position) {
    String field = cell.field();
    if (position >= MAX_FIELDS) {
      return lookup.applyAsInt(field);
    }
    if (fields[position] != field) {
      results[position] = lookup.applyAsInt(field);
      fields[position] = field;
    }
    return results[position];
  }
}
