package dev.millrace.targets.postgres.dialect;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlLocks;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.targets.postgres.connection.StalledSessions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;

/** PostgreSQL's advisory and row locks. */
final class PostgresLocks implements SqlLocks {
  /**
   * Selects the transactions that lock a table; a condition must follow. It recognizes an
   * autovacuum worker by its missing user, which needs no privilege.
   */
  private static final String HOLDERS =
      """
      SELECT virtualtransaction FROM pg_locks l, LATERAL (SELECT EXISTS (
        SELECT 1 FROM pg_stat_activity a WHERE a.pid = l.pid AND a.usesysid IS NULL) AS is_vacuum) it
      WHERE granted AND relation = to_regclass(?) AND pid IS DISTINCT FROM pg_backend_pid()
        AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
        AND
      """;

  /**
   * Autovacuum yields to a session that has waited for {@code deadlock_timeout}, by default 1 s.
   */
  private static final Duration VACUUM_YIELDS = Duration.ofMillis(1_500);

  /**
   * The attempts are 0.1 s apart, so a start waits for about 30 s. Hundreds of other pipelines can
   * start in that time.
   */
  private static final int MOST_SETUP_ATTEMPTS = 300;

  /**
   * Polls for the lock while its holder makes progress. If many pipelines start at once, most of
   * them would otherwise run into the short timeout, which is meant for a frozen holder.
   */
  @Override
  public void lockSetup(Connection connection) throws SQLException {
    Queries.execute(connection, shortTimeoutSql());
    String attempt =
        "SELECT 1 WHERE pg_try_advisory_xact_lock(%s)".formatted(StalledSessions.SETUP_LOCK);
    for (int attempts = 1; !Queries.any(connection, attempt); attempts++) {
      if (attempts == MOST_SETUP_ATTEMPTS
          || !maySeeLocks(connection)
          || StalledSessions.isSetupLockStuck(connection)) {
        Queries.execute(
            connection, "SELECT pg_advisory_xact_lock(%s)".formatted(StalledSessions.SETUP_LOCK));
        return;
      }
      Queries.execute(connection, "SELECT pg_sleep(0.1)");
    }
  }

  @Override
  public String forUpdateClause() {
    return "FOR UPDATE";
  }

  @Override
  public String lockWritersSql(String quotedTable) {
    return "LOCK TABLE %s IN SHARE ROW EXCLUSIVE MODE".formatted(quotedTable);
  }

  @Override
  public String shortTimeoutSql() {
    return timeoutSql(Duration.ofSeconds(1));
  }

  @Override
  public String timeoutSql(Duration wait) {
    return "SET LOCAL lock_timeout = " + wait.toMillis();
  }

  @Override
  public void allowIdle(Connection connection, Duration limit) throws SQLException {
    Queries.execute(
        connection, "SET LOCAL idle_in_transaction_session_timeout = " + limit.toMillis());
  }

  @Override
  public Set<String> holders(Connection connection, String quotedTable) throws SQLException {
    return holders(connection, quotedTable, "NOT is_vacuum");
  }

  /** Returns nothing if an administrator has revoked access to the system views. */
  private static Set<String> holders(Connection connection, String table, String condition)
      throws SQLException {
    return maySeeLocks(connection)
        ? Set.copyOf(Queries.texts(connection, HOLDERS + condition, table))
        : Set.of();
  }

  private static boolean maySeeLocks(Connection connection) throws SQLException {
    return Queries.any(
        connection,
        "SELECT 1 WHERE has_table_privilege('pg_locks', 'SELECT') AND has_table_privilege('pg_stat_activity', 'SELECT') AND has_table_privilege('pg_database', 'SELECT')");
  }

  @Override
  public void cancelOwnReads(Connection connection) {
    StatementQueue.of(connection).cancelOwnReads();
  }

  @Override
  public void interruptMaintenance(Connection connection, String quotedTable) throws SQLException {
    if (!holders(connection, quotedTable, "is_vacuum").isEmpty()) {
      Queries.execute(connection, timeoutSql(VACUUM_YIELDS));
      Queries.execute(
          connection, "LOCK TABLE %s IN SHARE UPDATE EXCLUSIVE MODE".formatted(quotedTable));
    }
  }

  @Override
  public boolean ddlBlocksReaders() {
    return true;
  }
}
