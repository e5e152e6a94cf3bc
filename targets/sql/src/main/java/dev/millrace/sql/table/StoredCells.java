package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonInvalidOperationException;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;

/** Reads the columns for fields back from rows. */
public final class StoredCells {
  private StoredCells() {}

  /**
   * Returns the end of a select list: the field columns and {@code _mismatches}, each after a
   * comma. Empty for a table that stores only whole documents.
   */
  public static String selected(Dialect dialect, Optional<List<FieldColumn>> fields) {
    if (fields.isEmpty()) {
      return "";
    }
    StringBuilder sql = new StringBuilder();
    for (FieldColumn column : fields.get()) {
      sql.append(", ").append(dialect.columnValues().selected(column));
    }
    return sql.append(", ").append(dialect.columnValues().selectedMismatches()).toString();
  }

  /**
   * Reads the field columns of a row.
   *
   * @param at the index of the first field column in the result
   */
  public static FieldValues.Fitted row(
      Dialect dialect, List<FieldColumn> fields, ResultSet row, int at) throws SQLException {
    @Nullable Object[] stored = new Object[fields.size()];
    for (int i = 0; i < stored.length; i++) {
      stored[i] = dialect.columnValues().read(row, at + i, fields.get(i));
    }
    return new FieldValues.Fitted(stored, mismatchesOf(fields, row.getString(at + stored.length)));
  }

  /**
   * Puts today's default into each column that has one, if the row's document lacks its field. So a
   * comparison accepts any value there. The database may have computed it, or had another default.
   *
   * @param stored the row's values, which this method changes
   */
  public static void ignoreDefaults(
      List<FieldColumn> fields, byte[] document, @Nullable Object[] stored) {
    if (fields.stream().noneMatch(StoredCells::hasDefault)) {
      return;
    }
    try {
      JsonObject object = new JsonObject(new String(document, StandardCharsets.UTF_8));
      for (int i = 0; i < fields.size(); i++) {
        FieldColumn column = fields.get(i);
        if (hasDefault(column)
            && !column.field().equals(FieldRules.ID_AS_TEXT)
            && !object.has(FieldRules.steps(column.field()))) {
          stored[i] = column.defaultValue();
        }
      }
    } catch (JsonParseException e) {
      // Another program has written the document, so the row differs in any case.
    }
  }

  private static boolean hasDefault(FieldColumn column) {
    return column.defaultValue() != null || column.hasComputedDefault();
  }

  /**
   * Reduces a stored value of {@code _mismatches} to the names in {@code fields}; null if none
   * remains. The row can also list fields whose columns were added after {@code fields} was read.
   */
  public static @Nullable String mismatchesOf(List<FieldColumn> fields, @Nullable String stored) {
    if (stored == null) {
      return null;
    }
    try {
      List<String> known =
          FieldValues.fieldNames(stored).stream()
              .filter(name -> fields.stream().anyMatch(column -> column.field().equals(name)))
              .toList();
      return known.isEmpty() ? null : FieldValues.array(known);
    } catch (JsonParseException | BsonInvalidOperationException e) {
      // Another program wrote an invalid value. Keep it, so that verify reports the row.
      return stored;
    }
  }

  /**
   * Converts a stored row back to cells. A field that did not fit gets a cell without a value. A
   * converted value gets no cell, because only {@code document} has the original.
   */
  static List<Cell> cells(
      Dialect dialect, Optional<List<FieldColumn>> fields, ResultSet row, int at)
      throws SQLException {
    if (fields.isEmpty()) {
      return List.of();
    }
    List<Cell> cells = new ArrayList<>();
    Map<String, ColumnType> types = new HashMap<>();
    FieldValues.Fitted values = row(dialect, fields.get(), row, at);
    for (int i = 0; i < values.stored().length; i++) {
      FieldColumn column = fields.get().get(i);
      types.put(column.field(), column.type());
      Object stored = values.stored()[i];
      if (stored != null && column.userType() == null) {
        cells.add(
            new Cell(
                column.field(),
                column.type(),
                dialect.columnValues().original(column.type(), stored)));
      }
    }
    for (String field : FieldValues.fieldNamesIfValid(values.mismatches())) {
      cells.add(new Cell(field, types.getOrDefault(field, ColumnType.TEXT), null));
    }
    return cells;
  }
}
