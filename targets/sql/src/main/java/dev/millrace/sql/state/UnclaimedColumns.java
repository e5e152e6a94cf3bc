package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;

/**
 * Lists in {@code millrace_unclaimed_columns} the columns that Millrace may have written before its
 * records were lost, and whose fields are not known yet.
 *
 * <p>Every method works inside the open transaction.
 */
public final class UnclaimedColumns {
  static final String NAME = "millrace_unclaimed_columns";
  static final String COLUMNS =
      "table_name TEXT NOT NULL, column_name TEXT NOT NULL, PRIMARY KEY (table_name, column_name)";

  private final OwnTable own;

  public UnclaimedColumns(Dialect dialect, Connection connection) {
    this.own = new OwnTable(dialect, connection, NAME);
  }

  public boolean exists() throws SQLException {
    return own.exists();
  }

  public List<String> of(String table) throws SQLException {
    return exists()
        ? own.texts("SELECT column_name FROM %s WHERE table_name = ?", table)
        : List.of();
  }

  public void add(String table, Collection<String> columns) throws SQLException {
    if (columns.isEmpty()) {
      return;
    }
    own.create(COLUMNS);
    for (String column : columns) {
      own.enqueue("INSERT INTO %s VALUES (?, ?) ON CONFLICT DO NOTHING", table, column);
    }
  }

  public void remove(String table, Collection<String> columns) throws SQLException {
    if (!columns.isEmpty() && exists()) {
      ManyIds.update(
          own.connection(),
          own.sql("DELETE FROM %s WHERE table_name = ? AND column_name IN"),
          columns,
          table);
    }
  }
}
