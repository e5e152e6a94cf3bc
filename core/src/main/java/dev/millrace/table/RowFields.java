package dev.millrace.table;

import java.util.List;

/**
 * What a document has for the columns of its row and of its child tables.
 *
 * @param cells in the order of the document's fields
 */
public record RowFields(List<Cell> cells, List<Item> items) {
  public static final RowFields NONE = new RowFields(List.of(), List.of());

  /** About how much memory they take. */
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
