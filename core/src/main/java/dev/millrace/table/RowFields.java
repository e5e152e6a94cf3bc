package dev.millrace.table;

import java.util.List;

/**
 * A document's values for its typed columns and child tables.
 *
 * @param cells the values for typed columns, in the order of the document's fields
 * @param items the array elements, which become rows of child tables
 */
public record RowFields(List<Cell> cells, List<Item> items) {
  public static final RowFields NONE = new RowFields(List.of(), List.of());

  /** The estimated memory use, in bytes. */
  public long bytes() {
    long bytes = 0;
    for (Cell cell : cells) {
      bytes += cell.bytes();
    }
    for (Item item : items) {
      bytes += item.bytes();
    }
    return bytes;
  }
}
