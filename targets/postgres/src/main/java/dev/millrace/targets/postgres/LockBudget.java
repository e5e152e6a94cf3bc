package dev.millrace.targets.postgres;

import dev.millrace.sql.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** How many tables one transaction can lock. All sessions of a server share one lock table. */
final class LockBudget {
  /** An estimate for a new table with its indexes, types and TOAST table. */
  private static final int LOCKS_OF_TABLE = 10;

  /** By database, for the next connection: a pipeline connects again after each failure. */
  private static final Map<String, Integer> REDUCED = new ConcurrentHashMap<>();

  private final String database;
  private volatile int tables = Integer.MAX_VALUE;

  LockBudget(String database) {
    this.database = database;
  }

  /** Leaves half of the lock table to other sessions. */
  void read(Connection connection) throws SQLException {
    long locks =
        Long.parseLong(
            Queries.texts(
                    connection,
                    "SELECT current_setting('max_locks_per_transaction')::bigint * current_setting('max_connections')::bigint")
                .getFirst());
    tables =
        Math.clamp(
            locks / 2 / LOCKS_OF_TABLE, 1, REDUCED.getOrDefault(database, Integer.MAX_VALUE));
  }

  int tables() {
    return tables;
  }

  /** Tables have more indexes or partitions than estimated, or other sessions hold more locks. */
  void exceeded() {
    REDUCED.merge(database, Math.max(1, tables / 2), Math::min);
  }
}
