package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.SqlLocks;
import java.sql.Connection;

/** A transaction that writes holds the only lock that SQLite has. */
final class SqliteLocks implements SqlLocks {
  @Override
  public void lockSetup(Connection connection) {
    // Nothing to do: the transaction has held the write lock since it began.
  }

  @Override
  public String forUpdateClause() {
    return "";
  }

  @Override
  public String shortTimeoutSql() {
    return "";
  }
}
