package dev.millrace.targets.postgres;

import dev.millrace.sql.SqlLocks;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** PostgreSQL's advisory and row locks. */
final class PostgresLocks implements SqlLocks {
  @Override
  public void lockSetup(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(shortTimeoutSql());
      statement.execute("SELECT pg_advisory_xact_lock(hashtext('millrace'))");
    }
  }

  @Override
  public String forUpdateClause() {
    return "FOR UPDATE";
  }

  @Override
  public String shortTimeoutSql() {
    return "SET LOCAL lock_timeout = '1s'";
  }
}
