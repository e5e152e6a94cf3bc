package dev.millrace.writer.columns;

import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.internal.types.UserType;
import org.jspecify.annotations.Nullable;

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
 * @param isDeclared whether a user has declared the column for this field, in a table or in the
 *     settings. Millrace has chosen the type of any other column
 * @param userType if present, it decides how values are written and read, in place of {@code type}
 */
public record FieldColumn(
    String field,
    String name,
    ColumnType type,
    boolean isMap,
    boolean isUntyped,
    boolean isDeclared,
    @Nullable UserType userType) {
  public FieldColumn(String field, String name, ColumnType type, boolean isMap, boolean isUntyped) {
    this(field, name, type, isMap, isUntyped, false, null);
  }

  public FieldColumn(String field, String name, ColumnType type) {
    this(field, name, type, false, false);
  }

  public FieldColumn asMap() {
    return new FieldColumn(field, name, type, true, false, isDeclared, userType);
  }

  public FieldColumn asUntyped() {
    return new FieldColumn(field, name, type, false, true);
  }

  public FieldColumn asDeclared() {
    return new FieldColumn(field, name, type, isMap, false, true, userType);
  }

  public FieldColumn with(UserType given) {
    return new FieldColumn(field, name, type, isMap, false, isDeclared, given);
  }

  /** Returns Millrace's type for the values that the column holds. */
  public ColumnType valueType() {
    ColumnType converted = userType == null ? type : userType.conversion().valueType();
    return type == ColumnType.OBJECT_ID && converted == ColumnType.TEXT ? type : converted;
  }

  public boolean hasComputedDefault() {
    return userType != null && userType.hasComputedDefault();
  }

  /** Returns what Millrace writes for a document without the field. */
  public @Nullable Object defaultValue() {
    UserType.Default given = userType == null ? null : userType.constantDefault();
    return given == null ? null : given.value();
  }

  /**
   * Whether a user has chosen the column's type. Such a column can round or normalize a value, so
   * the column {@code document} always has the value too.
   */
  public boolean isUsers() {
    return isDeclared || userType != null;
  }
}
