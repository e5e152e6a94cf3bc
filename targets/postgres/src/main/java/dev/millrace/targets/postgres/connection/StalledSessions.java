package dev.millrace.targets.postgres.connection;

import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends sessions of Millrace that block a connection while they wait for a client that is frozen or
 * lost. In the middle of {@code COPY}, a batch or an answer, no timeout of the server ends them.
 *
 * <p>{@code pg_blocking_pids} names the blockers of a session only while that session waits, so a
 * second connection must ask. It is open only while stalled sessions exist. Thread-safe.
 */
public final class StalledSessions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StalledSessions.class);

  /**
   * Selects the sessions in {@code pg_stat_activity} with this application name. Ignores the
   * client's address, which PgBouncer can append.
   */
  static final String SAME_APPLICATION =
      "split_part(application_name, ' - ', 1) = split_part(current_setting('application_name'), ' - ', 1)";

  /**
   * Selects the stalled sessions of this database and user, which the user can end without a
   * privilege. If the URL sets a custom application name, other programs may share it, so a session
   * must also be writing {@code millrace_state}, which is the parameter.
   */
  private static final String STALLED =
"""
FROM pg_stat_activity
WHERE usename = current_user AND datname = current_database() AND pid <> pg_backend_pid()
  AND (application_name LIKE 'millrace %%' OR %1$s AND pid IN (
      SELECT pid FROM pg_locks WHERE relation = to_regclass(?) AND mode = 'RowExclusiveLock'))
  AND (state LIKE 'idle in transaction%%'
    OR state = 'active' AND %1$s AND (wait_event = 'ClientRead' AND xact_start IS NOT NULL
      OR wait_event = 'ClientWrite' AND backend_xid IS NOT NULL))
  AND state_change < clock_timestamp() - interval '1 second'
"""
          .formatted(SAME_APPLICATION);

  /**
   * Selects the sessions for which a session waits, also through others. The parameters are whether
   * a pooler hides its process id, and that id. Behind a pooler, each session of the pipeline
   * counts.
   */
  private static final String BLOCKERS =
"""
WITH RECURSIVE blockers(id) AS (
  SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity
  WHERE wait_event_type = 'Lock' AND usename = current_user AND datname = current_database()
    AND CASE WHEN ?::boolean THEN %s ELSE pid = ?::integer END
  UNION SELECT unnest(pg_blocking_pids(id)) FROM blockers)
SELECT id FROM blockers
"""
          .formatted(SAME_APPLICATION);

  /** Well below the second for which a start waits for its locks. */
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

  /**
   * A stalled session that blocks nothing can stay for hours. The next timeout starts a new watch.
   */
  private static final long LOOKS = Duration.ofMinutes(1).dividedBy(BETWEEN_LOOKS);

  private final String stateTable;
  private final String database;
  private final AtomicBoolean isWatching = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);

  public StalledSessions(Dialect dialect, String database) {
    this.stateTable = dialect.quoted("millrace_state");
    this.database = database;
  }

  /**
   * If any session is stalled, watches in the background whether it blocks this session, and then
   * ends it. Does nothing if an administrator has revoked access to the system views.
   *
   * @param connection that of the session
   */
  public void watch(Connection connection, PostgresSession session) throws SQLException {
    if (!mayLook(connection) || !exist(connection) || !isWatching.compareAndSet(false, true)) {
      return;
    }
    try {
      // Connect before the session asks for its locks, because a login can outlast that wait.
      Connection other = session.connectBriefly();
      Thread.ofVirtual()
          .name("millrace-postgres-blockers")
          .start(LogContext.inherited(() -> endBlockersOf(session, other)));
    } catch (SQLException e) {
      isWatching.set(false);
      LOG.debug("connecting to watch stalled sessions", e);
    }
  }

  private static boolean mayLook(Connection connection) throws SQLException {
    return Queries.any(
        connection,
        "SELECT 1 WHERE has_table_privilege('pg_locks', 'SELECT') AND has_table_privilege('pg_stat_activity', 'SELECT')");
  }

  private boolean exist(Connection connection) throws SQLException {
    return Queries.any(connection, "SELECT 1 " + STALLED, stateTable);
  }

  private void endBlockersOf(PostgresSession session, Connection other) {
    try (other) {
      for (long looks = 0; looks < LOOKS && exist(other); looks++) {
        end(
            other,
            BLOCKERS,
            Boolean.toString(session.isPooled()),
            Integer.toString(session.processId()));
        if (closed.await(BETWEEN_LOOKS.toMillis(), TimeUnit.MILLISECONDS)) {
          return;
        }
      }
    } catch (SQLException e) {
      LOG.debug("looking for stalled sessions that block this one", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      isWatching.set(false);
    }
  }

  /**
   * Ends the sessions that the pipeline's broken side connections have left behind. They have
   * locked its state with a {@code SELECT}, which would block its next start. Call it between
   * batches.
   */
  public void endLostSides(Connection connection) throws SQLException {
    end(
        connection,
        "SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid) WHERE relation = to_regclass(?) AND mode = 'RowShareLock' AND "
            + SAME_APPLICATION,
        stateTable);
  }

  /** Ends the stalled sessions among those whose process ids the query selects. */
  private void end(Connection connection, String query, String... parameters) throws SQLException {
    Queries.select(
        connection,
        "SELECT pid, pg_terminate_backend(pid) " + STALLED + " AND pid IN (" + query + ")",
        row ->
            Warning.of(
                    "MR-POSTGRES-STALLED",
                    "{}: terminated session {}: another session of Millrace that was idle in a transaction and held a lock that this pipeline needs",
                    database,
                    row.getInt(1))
                .log(StalledSessions.class),
        Stream.concat(Stream.of(stateTable), Stream.of(parameters)).toArray());
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
