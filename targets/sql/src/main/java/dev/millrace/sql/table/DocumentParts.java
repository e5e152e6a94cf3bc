package dev.millrace.sql.table;

import dev.millrace.sql.database.ColumnValues;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/**
 * Converts between a whole document and its parts in a row. With the setting {@code document:
 * rest}, the column {@code document} stores only the {@linkplain
 * dev.millrace.writer.columns.internal.RestWriter rest}.
 *
 * <p>If both {@code document} and a column have a value for a field, the one in {@code document} is
 * used. So a row that has its whole document is also valid in a table with {@code document: rest}.
 */
public final class DocumentParts {
  private static final List<String> ID = List.of(FieldRules.ID);

  private final ColumnValues values;

  /**
   * The columns with their fields' paths, sorted by depth, so that an object is restored before the
   * fields inside it.
   */
  private final List<ColumnPath> columnPaths = new ArrayList<>();

  /** A column's field path and type, and the index of its value in the array {@code stored}. */
  private record ColumnPath(List<String> path, ColumnType type, int index) {}

  /**
   * @param columns all columns for fields that the table has
   */
  public DocumentParts(Dialect dialect, List<FieldColumn> columns) {
    this.values = dialect.columnValues();
    for (int i = 0; i < columns.size(); i++) {
      FieldColumn column = columns.get(i);
      if (!column.field().equals(FieldRules.ID_AS_TEXT) && !column.isUsers()) {
        columnPaths.add(new ColumnPath(FieldRules.steps(column.field()), column.type(), i));
      }
    }
    columnPaths.sort(Comparator.comparingInt(it -> it.path().size()));
  }

  /** Adds a JSON value at a path, or removes it. Returns whether the document has changed. */
  @FunctionalInterface
  private interface Edit {
    boolean apply(JsonObject document, List<String> path, String value);
  }

  /**
   * Returns the whole document as plain JSON.
   *
   * @param key the row's {@code id}, which supplies the {@code _id} if no other column does
   * @param document the value of the column {@code document}
   * @param stored the values of the row's columns, as {@link StoredCells#row} reads them
   */
  public String whole(String key, String document, @Nullable Object[] stored) {
    return edited(key, document, stored, JsonObject::add);
  }

  public byte[] whole(String key, byte[] document, @Nullable Object[] stored) {
    return whole(key, new String(document, StandardCharsets.UTF_8), stored)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the document without the values that {@code whole} would put back. */
  String rest(String key, String document, @Nullable Object[] stored) {
    return edited(key, document, stored, JsonObject::remove);
  }

  private String edited(String key, String json, @Nullable Object[] stored, Edit edit) {
    try {
      JsonObject document = new JsonObject(json);
      boolean isChanged = false;
      boolean hasIdInColumns = false;
      for (ColumnPath column : columnPaths) {
        Object value = stored[column.index()];
        if (value != null) {
          isChanged |= edit.apply(document, column.path(), json(column.type(), value));
          hasIdInColumns |= column.path().getFirst().equals(FieldRules.ID);
        }
      }
      if (!hasIdInColumns) {
        isChanged |= edit.apply(document, ID, JsonObject.quoted(key));
      }
      return isChanged ? document.toString() : json;
    } catch (JsonParseException e) {
      // The text is not valid JSON, so another program has written it. Leave it unchanged; the
      // command "millrace verify" reports the row.
      return json;
    }
  }

  /** Converts a column's value, as read from the database, to JSON text. */
  private String json(ColumnType type, Object stored) {
    Object value = values.original(type, values.comparable(stored));
    if (value instanceof byte[] bytes) {
      return type == ColumnType.JSON
          ? new String(bytes, StandardCharsets.UTF_8)
          : JsonObject.quoted(Base64.getEncoder().encodeToString(bytes));
    }
    String text = value.toString();
    return type == ColumnType.BOOLEAN || (type == ColumnType.NUMBER && FieldValues.isNumber(text))
        ? text
        : JsonObject.quoted(text);
  }
}
