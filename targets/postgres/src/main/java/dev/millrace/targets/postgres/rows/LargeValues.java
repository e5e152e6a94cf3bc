package dev.millrace.targets.postgres.rows;

import dev.millrace.sql.database.Dialect;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps an update from writing large values that have not changed. PostgreSQL stores them outside
 * their row (TOAST). It writes an equal value again, but keeps the stored one if the assignment
 * returns the row's own value.
 *
 * @param columns the columns to compare, as {@link ArrayRows#names} spells them
 */
record LargeValues(Set<String> columns) {
  static final LargeValues NONE = new LargeValues(Set.of());

  /** PostgreSQL begins to move values out of a row at about this size. */
  static final int MIN_ROW_BYTES = 2_000;

  /** A shorter value costs less to write than to compare. */
  private static final int MIN_VALUE_BYTES = 128;

  private static final Set<ColumnType> TYPES =
      Set.of(ColumnType.TEXT, ColumnType.BINARY, ColumnType.JSON);

  /** For {@code ON CONFLICT}, in which the new row already has the types of the table. */
  static LargeValues among(List<FieldColumn> fields) {
    return new LargeValues(
        fields.stream()
            .filter(it -> TYPES.contains(it.type()))
            .map(it -> Identifiers.quote(it.name()))
            .collect(Collectors.toSet()));
  }

  /**
   * For {@code UPDATE}, in which the new row has Millrace's types. The comparison fails for
   * different types, so this leaves out the columns whose type a user has changed.
   *
   * @param declared the current type of each column
   */
  static LargeValues among(
      List<FieldColumn> fields, Dialect dialect, Map<String, String> declared) {
    return among(
        fields.stream()
            .filter(it ->
                dialect
                    .columnValues()
                    .typeName(it.type())
                    .equalsIgnoreCase(declared.get(it.name())))
            .toList());
  }

  LargeValues withDocument() {
    Set<String> all = new HashSet<>(columns);
    all.add("document");
    return new LargeValues(all);
  }

  static boolean mayBeIn(FieldValues.Fitted row) {
    long size = 0;
    for (Object value : row.stored()) {
      if (value instanceof byte[] bytes) {
        size += bytes.length;
      } else if (value instanceof String text) {
        size += text.length();
      }
    }
    return size >= MIN_ROW_BYTES;
  }

  /**
   * Returns the value to assign, from the stored row {@code held} or the new row {@code excluded}.
   * It compares bytes, because {@code =} takes 1.0 for 1.00, follows the column's collation, and
   * does not exist for {@code json}.
   */
  String newValue(String column) {
    return columns.contains(column)
        ? "CASE WHEN pg_column_size(held.%1$s) >= %2$s AND record_image_eq(ROW(held.%1$s), ROW(excluded.%1$s)) THEN held.%1$s ELSE excluded.%1$s END"
            .formatted(column, MIN_VALUE_BYTES)
        : "excluded." + column;
  }
}
