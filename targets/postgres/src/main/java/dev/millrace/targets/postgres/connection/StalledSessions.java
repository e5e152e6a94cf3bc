package dev.millrace.targets.postgres.connection;

import dev.millrace.internal.log.Warning;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Ends sessions of Millrace that keep their locks while they wait for a client that is frozen or
 * lost. In the middle of {@code COPY}, a batch or an answer, no timeout of the server ends them.
 */
public final class StalledSessions {
  /**
   * Selects the sessions in {@code pg_stat_activity} with this application name. Ignores the
   * client's address, which PgBouncer can append.
   */
  static final String SAME_APPLICATION =
      "split_part(application_name, ' - ', 1) = split_part(current_setting('application_name'), ' - ', 1)";

  private StalledSessions() {}

  /**
   * Ends stalled sessions of the same database user, which needs no privilege. If the URL sets a
   * custom application name, other programs may share it, so a session must also be writing {@code
   * millrace_state}.
   */
  public static void end(Connection connection, Dialect dialect, String database)
      throws SQLException {
    Queries.select(
        connection,
"""
SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity
WHERE usename = current_user AND pid <> pg_backend_pid()
  AND (application_name LIKE 'millrace %%'
    OR %1$s AND datname = current_database() AND pid IN (
      SELECT pid FROM pg_locks WHERE relation = to_regclass(?) AND mode = 'RowExclusiveLock'))
  AND (state LIKE 'idle in transaction%%'
    OR state = 'active' AND %1$s AND (wait_event = 'ClientRead' AND xact_start IS NOT NULL
      OR wait_event = 'ClientWrite' AND backend_xid IS NOT NULL))
  AND state_change < clock_timestamp() - interval '1 second'
"""
            .formatted(SAME_APPLICATION),
        row ->
            Warning.of(
                    "MR-POSTGRES-STALLED",
                    "{}: terminated session {}: another session of Millrace that was idle in a transaction and may hold a lock",
                    database,
                    row.getInt(1))
                .log(StalledSessions.class),
        dialect.quoted("millrace_state"));
  }
}
