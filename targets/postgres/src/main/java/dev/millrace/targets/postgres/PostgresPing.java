package dev.millrace.targets.postgres;

import dev.millrace.model.Probe;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Asks a PostgreSQL server whether it answers, over a connection of its own. Thread-safe. */
final class PostgresPing implements Probe {
  private final PostgresUrl url;
  private final int timeoutSeconds;
  private @Nullable Connection connection;

  /**
   * @param timeoutSeconds how long connecting and each answer may take
   */
  PostgresPing(PostgresTarget config, int timeoutSeconds) {
    this.url = config.driverUrl("health");
    this.timeoutSeconds = timeoutSeconds;
    // Use no server-side prepared statements. A pooler may send each query to another session,
    // which lacks the prepared statement.
    url.properties().setProperty("prepareThreshold", "0");
    // These limits are for each host, so that a frozen one leaves time for the next.
    for (String limit : new String[] {"connectTimeout", "socketTimeout"}) {
      url.properties().setProperty(limit, Integer.toString(timeoutSeconds));
    }
  }

  /** Pings the server. Never throws. */
  @Override
  public synchronized boolean answers() {
    try {
      if (connection == null || !connection.isValid(timeoutSeconds)) {
        // A healthy server may have ended an idle connection.
        close();
        connection = DriverManager.getConnection(url.jdbc(), url.properties());
        return connection.isValid(timeoutSeconds);
      }
      return true;
    } catch (SQLException e) {
      // A server that has no further connection for the probe still serves those of the pipeline.
      // The pipeline's own status reports the cause of any other error.
      return PostgresFailures.TOO_MANY_CONNECTIONS.equals(e.getSQLState());
    }
  }

  @Override
  public synchronized void close() {
    if (connection != null) {
      try {
        connection.abort(Runnable::run);
      } catch (SQLException e) {
        // The connection is already closed.
      }
      connection = null;
    }
  }
}
