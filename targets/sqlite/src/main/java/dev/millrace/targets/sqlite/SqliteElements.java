package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.ElementRange;
import dev.millrace.sql.database.ElementRow;
import dev.millrace.sql.database.ElementWriter;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a child table. Each statement runs once for each row. */
final class SqliteElements implements ElementWriter {
  private final Connection connection;
  private final String table;
  private final List<FieldColumn> columns;
  private final List<String> names = new ArrayList<>(List.of("parent_id", "position"));
  private final List<String> parameters = new ArrayList<>(List.of("?", "?"));

  SqliteElements(Connection connection, String table, List<FieldColumn> columns) {
    this.connection = connection;
    this.table = table;
    this.columns = columns;
    for (FieldColumn column : columns) {
      names.add(SqliteDialect.quote(column.name()));
      parameters.add(SqliteValues.INSTANCE.parameter(column));
    }
    names.add(TableShape.MISMATCHES);
    parameters.add("?");
  }

  @Override
  public List<ElementRow> unchanged(List<ElementRow> rows) throws SQLException {
    String sql =
        "SELECT %s FROM %s WHERE parent_id = ?1 AND position = ?2"
            .formatted(
                SqliteDialect.INSTANCE.dml().areSame(names, parameters),
                SqliteDialect.quote(table));
    widen(rows);
    List<ElementRow> unchanged = new ArrayList<>();
    try (PreparedStatement select = connection.prepareStatement(sql)) {
      for (ElementRow row : rows) {
        bind(select, row);
        if (SqliteRows.isTrueOnce(select)) {
          unchanged.add(row);
        }
      }
    }
    return unchanged;
  }

  @Override
  public void insert(List<ElementRow> rows) throws SQLException {
    String sql =
        "INSERT INTO %s (%s) VALUES (%s)"
            .formatted(
                SqliteDialect.quote(table),
                String.join(", ", names),
                String.join(", ", parameters));
    widen(rows);
    try (PreparedStatement insert = connection.prepareStatement(sql)) {
      for (ElementRow row : rows) {
        bind(insert, row);
        insert.addBatch();
      }
      insert.executeBatch();
    }
  }

  private void widen(List<ElementRow> rows) throws SQLException {
    List<@Nullable Object[]> values = new ArrayList<>();
    rows.forEach(row -> values.add(row.values().stored()));
    new SqliteDdl().widenForValues(connection, table, columns, values);
  }

  private void bind(PreparedStatement statement, ElementRow row) throws SQLException {
    int next = 1;
    statement.setString(next++, row.parent());
    statement.setInt(next++, row.position());
    for (int i = 0; i < columns.size(); i++) {
      SqliteValues.INSTANCE.set(statement, next++, columns.get(i).type(), row.values().stored()[i]);
    }
    statement.setString(next, row.values().mismatches());
  }

  @Override
  public void delete(List<ElementRange> ranges) throws SQLException {
    StatementQueue.of(connection)
        .addAll(
            "DELETE FROM %s WHERE parent_id = ? AND position BETWEEN ? AND ?"
                .formatted(SqliteDialect.quote(table)),
            ranges.stream()
                .<@Nullable Object[]>map(it -> new Object[] {it.parent(), it.first(), it.last()})
                .toList());
  }
}
