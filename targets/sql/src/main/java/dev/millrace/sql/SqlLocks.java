package dev.millrace.sql;

import java.sql.Connection;
import java.sql.SQLException;

/** Locks that last until the open transaction ends. */
public interface SqlLocks {
  /** Takes the lock under which a process creates its bookkeeping or takes over a pipeline. */
  void lockSetup(Connection connection) throws SQLException;

  /** The end of a SELECT that locks its rows. Empty if the transaction locks them anyway. */
  String forUpdateClause();

  /** Limits each wait for a lock to a second. Empty if statements do not wait. */
  String shortTimeoutSql();
}
