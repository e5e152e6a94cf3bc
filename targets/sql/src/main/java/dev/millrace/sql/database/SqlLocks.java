package dev.millrace.sql.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;

/** Locks that last until the open transaction ends. */
public interface SqlLocks {
  /** Takes the lock under which a process creates its bookkeeping or takes over a pipeline. */
  void lockSetup(Connection connection) throws SQLException;

  /** The end of a SELECT that locks its rows. Empty if the transaction locks them anyway. */
  String forUpdateClause();

  /** Returns the statement that makes other writers of a table wait; empty if they wait anyway. */
  default String lockWritersSql(String quotedTable) {
    return "";
  }

  /** Returns the statement that limits lock waits to a second; empty if statements never wait. */
  String shortTimeoutSql();

  /** Returns the statement that limits lock waits; empty if statements never wait. */
  default String timeoutSql(Duration wait) {
    return "";
  }

  /** Identifies the transactions of other clients that use a table. */
  default Set<String> holders(Connection connection, String quotedTable) throws SQLException {
    return Set.of();
  }

  /**
   * Ends this pipeline's {@link ReadAhead reads ahead}, whose locks would block its DDL. They
   * resume with the next batch.
   */
  default void cancelOwnReads(Connection connection) {}

  /** Interrupts background work on a table, such as autovacuum. Blocks no reader or writer. */
  default void interruptMaintenance(Connection connection, String quotedTable)
      throws SQLException {}

  /** Whether readers of a table wait until a transaction ends that has altered it. */
  default boolean ddlBlocksReaders() {
    return false;
  }

  /** Keeps the server from ending this transaction, and so freeing its locks, while it is idle. */
  default void allowIdle(Connection connection, Duration limit) throws SQLException {}
}
