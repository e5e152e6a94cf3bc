package dev.millrace.targets.postgres.transaction;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;

/** The limits of connections that the server, the database and the role have. */
public final class ConnectionLimits {
  private static final String SPARE =
      """
      SELECT min(most - greatest(3, most / 4) - used) FROM (
        SELECT count(*) AS of_server, count(*) FILTER (WHERE datname = current_database()) AS of_database,
          count(*) FILTER (WHERE usename = session_user) AS of_role
        FROM pg_stat_activity WHERE datid IS NOT NULL AND usesysid IS NOT NULL) sessions,
      LATERAL (VALUES
        (current_setting('max_connections')::integer - current_setting('superuser_reserved_connections')::integer
          - coalesce(current_setting('reserved_connections', true)::integer, 0), of_server),
        ((SELECT datconnlimit FROM pg_database WHERE datname = current_database()), of_database),
        ((SELECT rolconnlimit FROM pg_roles WHERE rolname = session_user), of_role)) limits (most, used)
      WHERE most >= 0
      """;

  private ConnectionLimits() {}

  /** As {@link #spare}, for a connection in autocommit mode. Fails without the privilege. */
  public static int spareOutsideTransaction(Connection connection) throws SQLException {
    return Integer.parseInt(Queries.texts(connection, SPARE).getFirst());
  }

  /**
   * Returns how many more connections Millrace may open, keeping a quarter of each limit, and at
   * least three, free. Negative if fewer are free. Zero if the user may not read the sessions.
   */
  public static int spare(Connection connection) throws SQLException {
    AtomicInteger spare = new AtomicInteger();
    StatementQueue queue = StatementQueue.of(connection);
    try {
      queue.hold(() -> {
        queue.add("SAVEPOINT millrace_limits");
        // Otherwise the transaction keeps seeing its first result from pg_stat_activity.
        queue.addQuery("SELECT pg_stat_clear_snapshot()", row -> {});
        queue.addQuery(SPARE, row -> spare.set(row.getInt(1)));
        queue.add("RELEASE millrace_limits");
      });
    } catch (SQLException e) {
      if (!PostgresFailures.state(e).equals("42501")) {
        throw e;
      }
      queue.add("ROLLBACK TO millrace_limits; RELEASE millrace_limits");
    }
    return spare.get();
  }
}
