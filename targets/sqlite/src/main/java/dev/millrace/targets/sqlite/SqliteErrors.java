package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.SqlErrors;
import dev.millrace.sql.database.TableError;
import java.sql.Connection;
import java.sql.SQLException;

/** Interprets SQLite's errors for the SQL sink. */
final class SqliteErrors implements SqlErrors {
  @Override
  public TableError classify(SQLException e) {
    return SqliteFailures.classify(e);
  }

  @Override
  public String remedy(Connection connection, SQLException failure, String table) {
    return "";
  }

  @Override
  public boolean isSavepointMissing(SQLException e) {
    return reason(e).contains("no such savepoint");
  }
}
