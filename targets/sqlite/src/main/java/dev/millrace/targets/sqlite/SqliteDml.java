package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.ElementWriter;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.sql.database.SqlDml;
import dev.millrace.table.internal.rules.ChangeClock;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Writes rows to SQLite. */
final class SqliteDml implements SqlDml {
  @Override
  public RowWriter rowWriter(Connection connection, TableShape shape, ChangeClock clock)
      throws SQLException {
    return new SqliteRows(connection, shape, clock);
  }

  @Override
  public ElementWriter elementWriter(
      Connection connection, String table, List<FieldColumn> columns) {
    return new SqliteElements(connection, table, columns);
  }

  @Override
  public String areSame(List<String> some, List<String> others) {
    return "((%s) IS (%s))"
        .formatted(
            String.join(", ", some.stream().map(this::bytewise).toList()),
            String.join(", ", others));
  }

  @Override
  public String bytewise(String text) {
    return text + " COLLATE BINARY";
  }

  @Override
  public String timestampParameter() {
    return "?";
  }

  @Override
  public String changeTime(long micros) {
    return literal(SqliteRows.changeTime(micros));
  }

  @Override
  public String wholeSeconds(String time) {
    return "substr(%s, 1, 19)".formatted(time);
  }

  @Override
  public String laterOf(String one, String other) {
    return "max(coalesce(%s, ''), coalesce(%s, ''))".formatted(one, other);
  }

  @Override
  public String hasElementsSql(String column, List<String> path) {
    return "json_array_length(%s, %s) > 0"
        .formatted(column, literal("$.\"" + String.join("\".\"", path) + "\""));
  }

  @Override
  public String asLiteral(String column) {
    return "quote(" + column + ")";
  }

  @Override
  public String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  @Override
  public boolean canLimitStatementTime() {
    return false;
  }
}
