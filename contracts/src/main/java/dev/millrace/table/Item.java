package dev.millrace.table;

import java.util.List;

/**
 * One element of a document's array, which becomes a row in the array's child table.
 *
 * @param array the path of the array, as in {@link FieldRules}
 * @param position the element's index, from 0
 * @param cells the element's fields. An element that is not an object has one cell, named {@value
 *     #VALUE}
 */
public record Item(String array, int position, List<Cell> cells) {
  /** The field name for an array element that is not an object. */
  public static final String VALUE = "value";

  private static final long OBJECT_BYTES = 64;

  /** The estimated memory use, in bytes. */
  long bytes() {
    long bytes = OBJECT_BYTES;
    for (Cell cell : cells) {
      bytes += cell.bytes();
    }
    return bytes;
  }
}
