package dev.millrace.targets.postgres.connection;

import dev.millrace.internal.log.Warning;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Ends sessions of Millrace that block a connection while they wait for a client that is frozen or
 * lost. In the middle of {@code COPY}, a batch or an answer, no timeout of the server ends them.
 *
 * <p>It recognizes them by the locks that they hold. {@code pg_blocking_pids} would need a second
 * connection during the wait, and the frozen process may occupy all that the server allows.
 */
public final class StalledSessions {
  /** The key of the advisory lock that each start in a database takes. */
  public static final String SETUP_LOCK = "hashtext('millrace')";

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

  /** pg_locks shows the two halves of a bigint key in classid and objid, with an objsubid of 1. */
  private static final String HOLDER_OF_SETUP_LOCK =
      """
      SELECT pid FROM pg_locks WHERE granted AND locktype = 'advisory' AND objsubid = 1
        AND ((classid::bigint << 32) | objid::bigint) = %s
      """
          .formatted(SETUP_LOCK);

  private final String stateTable;
  private final List<String> schemas;
  private final String database;

  /**
   * @param schemas those of the pipeline's tables and records
   */
  public StalledSessions(Dialect dialect, Collection<String> schemas, String database) {
    this.stateTable = dialect.quoted("millrace_state");
    this.schemas = List.copyOf(schemas);
    this.database = database;
  }

  /**
   * Ends the pipeline's stalled sessions that have written or locked rows in its schemas. A session
   * that only reads, as {@code verify} does, has only locks of the mode {@code AccessShareLock},
   * which block no write.
   */
  public void endWriters(Connection connection) throws SQLException {
    end(
        connection,
"""
SELECT pid FROM pg_locks JOIN pg_stat_activity USING (pid)
  JOIN pg_class c ON c.oid = relation JOIN pg_namespace n ON n.oid = relnamespace
WHERE granted AND mode <> 'AccessShareLock' AND %s AND nspname IN (%s)
"""
            .formatted(
                SAME_APPLICATION, String.join(", ", Collections.nCopies(schemas.size(), "?"))),
        schemas.toArray(String[]::new));
  }

  /**
   * Ends the session that holds the {@link #SETUP_LOCK} if it is stalled, whatever its pipeline.
   */
  public void endHolderOfSetupLock(Connection connection) throws SQLException {
    end(connection, HOLDER_OF_SETUP_LOCK);
  }

  /**
   * Whether the holder of the {@link #SETUP_LOCK} has waited for its client for a second. False for
   * a session of another user, whose state is hidden, and which this user could not end.
   */
  public static boolean isSetupLockStuck(Connection connection) throws SQLException {
    // Otherwise the transaction keeps seeing its first result from pg_stat_activity.
    Queries.execute(connection, "SELECT pg_stat_clear_snapshot()");
    return Queries.any(
        connection,
        """
        SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND pid IN (%s)
          AND wait_event_type = 'Client' AND state_change < clock_timestamp() - interval '1 second'
        """
            .formatted(HOLDER_OF_SETUP_LOCK));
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
}
