package dev.millrace.sql.table;

import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.RowCells;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Keeps the values that no document has, for rows that are deleted and then inserted again in one
 * transaction. These are a user's own columns, and computed defaults such as {@code now()}.
 */
public final class UserValues {
  private final Dialect dialect;
  private final Connection connection;
  private final String table;

  /** For each row's id, the assignments of an UPDATE. */
  private final Map<String, List<String>> assignments = new HashMap<>();

  UserValues(Dialect dialect, Connection connection, String table) {
    this.dialect = dialect;
    this.connection = connection;
    this.table = table;
  }

  /**
   * Whether any row has such a value. Reads the whole table if it has an unused column.
   *
   * @param fields the columns that store fields
   */
  public static boolean existIn(
      Dialect dialect, Connection connection, String table, List<FieldColumn> fields)
      throws SQLException {
    for (ColumnDefinition column : possibleColumns(dialect, connection, table)) {
      boolean storesField = fields.stream().anyMatch(it -> it.name().equals(column.name()));
      if ((!storesField || column.hasComputedDefault())
          && new KeyRanges(connection, dialect, table)
              .hasRowWhere(DeclaredTables.hasValueSql(dialect, column))) {
        return true;
      }
    }
    return false;
  }

  /**
   * The columns that can have a user's values: not Millrace's own, and not computed from others.
   */
  static List<ColumnDefinition> possibleColumns(
      Dialect dialect, Connection connection, String table) throws SQLException {
    return dialect.metadata().columnDefinitions(connection, table).values().stream()
        .filter(it -> it.isWritable() || it.isIdentity())
        .filter(it -> !DeclaredTables.isMillraces(dialect, it.name()))
        .toList();
  }

  /** Reads the columns that store no field. */
  void readOwnColumns(Collection<String> ids) throws SQLException {
    for (ColumnDefinition own : DeclaredTables.spareColumns(dialect, connection, table)) {
      // If a trigger gives the new row a value, that one fits the new document, and stays.
      UnaryOperator<String> unlessSet =
          literal ->
              "CASE WHEN %s THEN %s ELSE %s END"
                  .formatted(
                      DeclaredTables.hasValueSql(dialect, own),
                      dialect.quotedColumn(own.name()),
                      literal);
      read(own.name(), ids, own.hasComputedDefault() ? UnaryOperator.identity() : unlessSet);
    }
  }

  /** Reads a column with a computed default, in the rows whose next documents lack its field. */
  void readDefault(FieldColumn column, Map<String, Row> next) throws SQLException {
    List<String> ids = new ArrayList<>(next.keySet());
    ids.removeIf(id ->
        RowCells.of(List.of(next.get(id))).stream()
            .flatMap(List::stream)
            .anyMatch(cell -> cell.field().equals(column.field())));
    read(column.name(), ids, UnaryOperator.identity());
  }

  private void read(String column, Collection<String> ids, UnaryOperator<String> restored)
      throws SQLException {
    String name = dialect.quotedColumn(column);
    ManyIds.select(
        connection,
        "SELECT id, %s FROM %s WHERE id IN"
            .formatted(dialect.dml().asLiteral(name), dialect.quoted(table)),
        ids,
        "",
        row ->
            assignments
                .computeIfAbsent(row.getString(1), any -> new ArrayList<>())
                .add(name + " = " + restored.apply(row.getString(2))));
  }

  /** Puts the values into the rows that were inserted again. */
  public void restore() throws SQLException {
    for (Map.Entry<String, List<String>> row : assignments.entrySet()) {
      Queries.enqueue(
          connection,
          "UPDATE %s SET %s WHERE id = ?"
              .formatted(dialect.quoted(table), String.join(", ", row.getValue())),
          row.getKey());
    }
  }
}
