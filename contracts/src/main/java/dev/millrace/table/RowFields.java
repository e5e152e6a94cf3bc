package dev.millrace.table;

import dev.millrace.model.RawValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A document's values for its typed columns and child tables.
 *
 * @param cells the values for typed columns, in the order of the document's fields
 * @param items the array elements, which become rows of child tables
 * @param document the document itself if the row has no JSON yet, because its table stores only
 *     what the columns lack, or if {@link DocumentJson#keepsBson} asks for it; otherwise null
 * @param cutFrom the document as plain JSON, if the cells of its top-level objects and arrays are
 *     copies of their parts of it; otherwise null
 */
@SuppressWarnings("ArrayRecordComponent") // Only the identity of cutFrom counts.
public record RowFields(
    List<Cell> cells, List<Item> items, @Nullable RawValue document, byte @Nullable [] cutFrom) {
  public static final RowFields NONE = new RowFields(List.of(), List.of());

  public RowFields(List<Cell> cells, List<Item> items) {
    this(cells, items, null);
  }

  public RowFields(List<Cell> cells, List<Item> items, @Nullable RawValue document) {
    this(cells, items, document, null);
  }

  /** The estimated memory use, in bytes. */
  public long bytes() {
    long bytes = document == null ? 0 : document.length();
    for (Cell cell : cells) {
      bytes += cell.bytes();
    }
    for (Item item : items) {
      bytes += item.bytes();
    }
    return bytes;
  }
}
