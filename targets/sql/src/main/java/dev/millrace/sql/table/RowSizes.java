package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks the database how large some rows are, together with their child rows. It measures values as
 * they are sent, because the stored ones can be compressed.
 */
public final class RowSizes {
  /** Estimates for what is not measured: the driver's objects, and values of fixed length. */
  private static final int ROW_BYTES = 16;

  private static final int CELL_BYTES = 4;

  private final Connection connection;
  private final Dialect dialect;
  private final List<String> keys;
  private final Map<String, Long> bytes = new LinkedHashMap<>();

  public RowSizes(Connection connection, Dialect dialect, List<String> keys) {
    this.connection = connection;
    this.dialect = dialect;
    this.keys = keys;
  }

  /**
   * Adds the sizes of this table's rows to the totals of their documents.
   *
   * @param key the column that has the document's key
   * @param text a SQL expression whose length is counted in addition to that of {@code columns}
   */
  public void add(String table, String key, String text, List<FieldColumn> columns)
      throws SQLException {
    List<String> lengths = new ArrayList<>();
    lengths.add(String.valueOf(ROW_BYTES + CELL_BYTES * columns.size()));
    lengths.add(length(text));
    columns.stream()
        .filter(RowSizes::canBeLarge)
        .forEach(it -> lengths.add(length(dialect.columnValues().selected(it))));
    ManyIds.select(
        connection,
        "SELECT %s, sum(%s) FROM %s WHERE %s IN"
            .formatted(key, total(lengths), dialect.quoted(table), key),
        keys,
        "GROUP BY " + key,
        row -> bytes.merge(row.getString(1), row.getLong(2), Long::sum));
  }

  private static boolean canBeLarge(FieldColumn column) {
    return column.type() == ColumnType.TEXT || column.type().isBytes();
  }

  /**
   * Returns a query that leaves out the rows above {@code mostBytes}. It converts each value to
   * text once, whereas {@link #add} and a later read do that twice.
   *
   * @param own expressions, after which the result has {@link StoredCells#selected}
   * @param from the table and a condition, which at most {@code mostRows} rows fulfil
   */
  public static String selectSmall(
      Dialect dialect,
      List<String> own,
      Optional<List<FieldColumn>> fields,
      String from,
      int mostRows,
      long mostBytes) {
    List<FieldColumn> columns = fields.orElse(List.of());
    List<String> values = new ArrayList<>();
    List<String> lengths = new ArrayList<>();
    lengths.add(String.valueOf(ROW_BYTES + CELL_BYTES * columns.size()));
    for (String value : own) {
      // A user can have changed the type of such a column.
      lengths.add(length("CAST(v%s AS TEXT)".formatted(values.size())));
      values.add(value + " AS v" + values.size());
    }
    for (FieldColumn column : columns) {
      if (canBeLarge(column)) {
        lengths.add(length("v" + values.size()));
      }
      values.add(dialect.columnValues().selected(column) + " AS v" + values.size());
    }
    fields.ifPresent(
        any -> values.add(dialect.columnValues().selectedMismatches() + " AS mismatches"));
    // The limit keeps the planner from merging the two queries.
    return "SELECT * FROM (SELECT %s FROM %s LIMIT %s) AS converted WHERE %s <= %s"
        .formatted(String.join(", ", values), from, mostRows, total(lengths), mostBytes);
  }

  private static String length(String value) {
    return "CAST(coalesce(octet_length(%s), 0) AS BIGINT)".formatted(value);
  }

  /** Adds the terms as a balanced tree, because SQLite limits the depth of an expression. */
  private static String total(List<String> terms) {
    int half = terms.size() / 2;
    return half == 0
        ? terms.getFirst()
        : "("
            + total(terms.subList(0, half))
            + " + "
            + total(terms.subList(half, terms.size()))
            + ")";
  }

  /** Returns the size for each key that has a row in one of the tables. */
  public Map<String, Long> bytes() {
    return bytes;
  }
}
