package dev.millrace.table;

import dev.millrace.table.internal.ExactValue;
import dev.millrace.table.internal.FlattenedObject;
import org.jspecify.annotations.Nullable;

/**
 * The value of one field of a document, converted for a column.
 *
 * @param field the field's path, as in {@link FieldRules}
 * @param type the type that a new column for this value would get
 * @param value a {@code byte[]} if the type {@linkplain ColumnType#isBytes is stored as bytes}.
 *     Otherwise an object such as a {@link String}, {@link Utf8Text} or {@link Long}, whose {@code
 *     toString} is the value's text. As an exception, the JSON cell of a flattened object holds a
 *     {@code FlattenedObject}, and the optional cell of a null a {@code NullValue}. Null if no
 *     column can hold the value.
 */
public record Cell(String field, ColumnType type, @Nullable Object value) {
  private static final long OBJECT_BYTES = 64;

  /** The estimated memory use, in bytes. */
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
