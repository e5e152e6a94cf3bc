package dev.millrace.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Writes rows, and builds the expressions in which databases differ. */
public interface SqlDml {
  /** Opens a writer for a collection's table. The caller closes it. */
  RowWriter rowWriter(Connection connection, TableShape shape) throws SQLException;

  /** Adds rows to a child table that has these columns for fields. */
  void insertElements(
      Connection connection, String table, List<FieldColumn> columns, List<ElementRow> rows)
      throws SQLException;

  /** The placeholder for a timestamp that is bound as ISO 8601 text. */
  String timestampParameter();

  /** An expression for the later of two timestamps, one of which may be NULL. */
  String laterOf(String one, String other);
}
