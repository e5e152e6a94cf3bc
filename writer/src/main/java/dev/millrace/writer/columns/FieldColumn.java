package dev.millrace.writer.columns;

import dev.millrace.internal.Unlisted;
import dev.millrace.table.ColumnType;

/**
 * The column that stores one field of the documents.
 *
 * @param field the field's path, such as {@code address.city}
 * @param name the column's name. It derives from the path or from a setting, and is altered if that
 *     name is taken or the target does not allow it
 * @param isMap whether the field's values are objects whose keys are data, such as user ids. This
 *     column stores such an object whole as JSON, even if the setting {@code flatten} asks for a
 *     column for each key
 * @param isUntyped whether the field has always been null so far. The column has the type text
 *     until the first non-null values determine its real type
 */
@Unlisted
public record FieldColumn(
    String field, String name, ColumnType type, boolean isMap, boolean isUntyped) {
  public FieldColumn(String field, String name, ColumnType type) {
    this(field, name, type, false, false);
  }

  public FieldColumn asMap() {
    return new FieldColumn(field, name, type, true, false);
  }

  public FieldColumn asUntyped() {
    return new FieldColumn(field, name, type, false, true);
  }
}
