package dev.millrace.targets.sqlite;

import static dev.millrace.targets.sqlite.SqliteDialect.quote;

import dev.millrace.sql.ElementRow;
import dev.millrace.sql.FieldColumn;
import dev.millrace.sql.RowWriter;
import dev.millrace.sql.SqlDml;
import dev.millrace.sql.TableShape;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/** Writes rows to SQLite. */
final class SqliteDml implements SqlDml {
  @Override
  public RowWriter rowWriter(Connection connection, TableShape shape) throws SQLException {
    return new SqliteRows(connection, shape);
  }

  @Override
  public void insertElements(
      Connection connection, String table, List<FieldColumn> columns, List<ElementRow> rows)
      throws SQLException {
    StringBuilder names = new StringBuilder(ElementRow.KEY_COLUMNS);
    StringBuilder parameters = new StringBuilder("?, ?");
    for (FieldColumn column : columns) {
      names.append(", ").append(quote(column.name()));
      parameters.append(", ").append(SqliteValues.INSTANCE.parameter(column.type()));
    }
    String sql =
        "INSERT INTO %s (%s, %s) VALUES (%s, ?)"
            .formatted(quote(table), names, TableShape.MISMATCHES, parameters);
    try (PreparedStatement insert = connection.prepareStatement(sql)) {
      for (ElementRow row : rows) {
        int next = 1;
        insert.setString(next++, row.parent());
        insert.setInt(next++, row.position());
        for (int i = 0; i < columns.size(); i++) {
          SqliteValues.INSTANCE.set(
              insert, next++, columns.get(i).type(), row.values().stored()[i]);
        }
        insert.setString(next, row.values().mismatches());
        insert.addBatch();
      }
      insert.executeBatch();
    }
  }

  @Override
  public String timestampParameter() {
    return "?";
  }

  @Override
  public String laterOf(String one, String other) {
    return "max(coalesce(%s, ''), coalesce(%s, ''))".formatted(one, other);
  }
}
