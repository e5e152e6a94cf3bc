package dev.millrace.targets.postgres.transaction;

import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** How many tables one transaction can lock. All sessions of a server share one lock table. */
public final class LockBudget {
  /** An estimate for a new table with its indexes, types and TOAST table. */
  private static final int LOCKS_OF_TABLE = 10;

  /** The reduced budgets. Static, because a pipeline connects again after each failure. */
  private static final Map<LockTable, Integer> REDUCED = new ConcurrentHashMap<>();

  /**
   * Identifies a reduced budget. It includes the size, so that enlarging the server's lock table
   * ends the reduction.
   */
  private record LockTable(String database, long locks) {}

  private final String database;
  private volatile long locks;
  private volatile int tables = Integer.MAX_VALUE;

  public LockBudget(String database) {
    this.database = database;
  }

  /**
   * Computes the budget from the server's settings, leaving half of the locks to other sessions.
   */
  public void read(Connection connection) throws SQLException {
    fitInto(
        Long.parseLong(
            Queries.texts(
                    connection,
                    "SELECT current_setting('max_locks_per_transaction')::bigint * current_setting('max_connections')::bigint")
                .getFirst()));
  }

  public void fitInto(long serverLocks) {
    locks = serverLocks;
    tables =
        Math.clamp(
            locks / 2 / LOCKS_OF_TABLE,
            1,
            REDUCED.getOrDefault(new LockTable(database, locks), Integer.MAX_VALUE));
  }

  public int tables() {
    return tables;
  }

  /**
   * Halves the next connection's budget after the lock table was full. Tables can have more indexes
   * or partitions than estimated, and other sessions can hold more locks.
   */
  public void exceeded() {
    REDUCED.merge(new LockTable(database, locks), Math.max(1, tables / 2), Math::min);
  }
}
