package dev.millrace.targets.postgres;

import dev.millrace.sql.ElementRow;
import dev.millrace.sql.FieldColumn;
import dev.millrace.sql.RowWriter;
import dev.millrace.sql.SqlDml;
import dev.millrace.sql.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Writes rows to PostgreSQL. */
record PostgresDml(PostgresDialect dialect) implements SqlDml {
  @Override
  public RowWriter rowWriter(Connection connection, TableShape shape) throws SQLException {
    return new PostgresRows(connection, dialect, shape);
  }

  @Override
  public void insertElements(
      Connection connection, String table, List<FieldColumn> columns, List<ElementRow> rows)
      throws SQLException {
    PostgresElements.insert(connection, dialect.quoted(table), columns, rows);
  }

  @Override
  public String timestampParameter() {
    return "CAST(? AS TIMESTAMPTZ)";
  }

  @Override
  public String laterOf(String one, String other) {
    return "greatest(%s, %s)".formatted(one, other);
  }
}
