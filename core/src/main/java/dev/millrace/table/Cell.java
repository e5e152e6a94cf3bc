package dev.millrace.table;

import dev.millrace.table.internal.ExactValue;
import dev.millrace.table.internal.FlattenedObject;
import org.jspecify.annotations.Nullable;

/**
 * The value that a document has in one of its fields, for a column.
 *
 * @param field its path, as in {@link FieldRules}
 * @param type that a new column for it has
 * @param value {@code byte[]} of a type that {@linkplain ColumnType#isBytes is bytes}; else a
 *     {@link String}, {@link Utf8Text} or {@link Long}, whose {@code toString} is the text of the
 *     value. Null where no column can hold it
 */
public record Cell(String field, ColumnType type, @Nullable Object value) {
  private static final long OBJECT_BYTES = 64;

  /** About how much memory it takes. */
  long bytes() {
    return OBJECT_BYTES
        + switch (value) {
          case null -> 0;
          case String text -> text.length();
          case Utf8Text text -> text.bytes().length;
          case ExactValue exact -> OBJECT_BYTES + exact.text().length();
          case byte[] bytes -> bytes.length;
          case FlattenedObject object -> object.bytes();
          default -> Long.BYTES;
        };
  }
}
