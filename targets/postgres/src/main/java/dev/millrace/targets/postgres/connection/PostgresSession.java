package dev.millrace.targets.postgres.connection;

import dev.millrace.internal.log.LogContext;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Queries;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.PgConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection and its session on the server. Any thread can tell a slow session from a silent one,
 * and can end the wait for it.
 */
public final class PostgresSession {
  private static final Logger LOG = LoggerFactory.getLogger(PostgresSession.class);

  /**
   * The timeout for each answer during a login. The driver would wait forever, for example on a web
   * server's port.
   */
  private static final int LOGIN_SECONDS = 20;

  /** The timeout for each host, when a second connection checks on this session. */
  private static final int PROBE_SECONDS = 3;

  /** The timeout of that check for all hosts together, whatever limits the URL sets. */
  private static final int WHOLE_PROBE_SECONDS = 10;

  private static final String INVALID_PARAMETER = "22023";

  /**
   * Without this setting, a disconnected client's statement runs to its end and keeps its locks.
   */
  private static final String CLIENT_CHECK = "client_connection_check_interval";

  private final PostgresUrl url;
  private final Connection driver;

  /** Null if the URL names another socket factory. */
  private final @Nullable DrainingSocket socket;

  private final int processId;
  private final boolean pooled;
  private final List<String> limits =
      new ArrayList<>(
          List.of(
              "idle_in_transaction_session_timeout = '10s'",
              "lock_timeout = '10s'",
              // The driver sends the machine's zone, which would decide the day of a column of type
              // date.
              "TimeZone = 'UTC'",
              // These are the server's defaults. Other choices change how it reads or prints a
              // value.
              // DateStyle and lc_monetary stay, because users' triggers and prices depend on them.
              "IntervalStyle = postgres",
              "extra_float_digits = 1",
              "bytea_output = hex",
              "array_nulls = on",
              "xmloption = content"));

  private PostgresSession(PostgresUrl url, Connection driver, @Nullable DrainingSocket socket)
      throws SQLException {
    this.url = url;
    this.driver = driver;
    this.socket = socket;
    this.processId = Integer.parseInt(Queries.texts(driver, "SELECT pg_backend_pid()").getFirst());
    // Detect a pooler: it answers the start of a connection itself, with an invented process id
    // that differs from the one that the server reports.
    this.pooled = processId != driver.unwrap(PgConnection.class).getBackendPID();
  }

  /**
   * Connects, and sets the session's limits.
   *
   * @throws MillraceException if that fails, or the server does not answer
   */
  public static PostgresSession open(PostgresUrl url) {
    PostgresSession session = openQuietly(url);
    if (session.pooled) {
      LOG.info(
          "{}: connected through a connection pooler, so Millrace uses no prepared statements",
          url.shown());
    }
    return session;
  }

  /** As {@link #open}, without a line in the log, for connections that come and go. */
  public static PostgresSession openQuietly(PostgresUrl url) {
    AtomicReference<@Nullable DrainingSocket> socket = new AtomicReference<>();
    Connection driver = KeepAliveSockets.observing(socket::set, () -> connect(url));
    try {
      PostgresSession session = new PostgresSession(url, driver, socket.get());
      session.configure();
      return session;
    } catch (SQLException e) {
      abort(driver);
      throw ConnectionFailures.of(e, url);
    }
  }

  /** Returns a plain connection for short work: each answer has the time limit of a login. */
  public static Connection connect(PostgresUrl url) {
    try {
      return connect(url, Map.of("socketTimeout", LOGIN_SECONDS));
    } catch (SQLException e) {
      throw ConnectionFailures.of(e, url);
    }
  }

  private static Connection connect(PostgresUrl url, Map<String, Integer> defaults)
      throws SQLException {
    Properties properties = new Properties();
    defaults.forEach((name, value) -> properties.setProperty(name, value.toString()));
    properties.putAll(url.properties());
    return DriverManager.getConnection(url.jdbc(), properties);
  }

  private void configure() throws SQLException {
    if (canCheckClient()) {
      limits.add(CLIENT_CHECK + " = '2s'");
    }
    if (mayChooseLz4()) {
      limits.add("default_toast_compression = lz4");
    }
    if (pooled) {
      driver.unwrap(PgConnection.class).setPrepareThreshold(0);
    } else {
      Queries.execute(driver, "SET " + String.join("; SET ", limits));
    }
    driver.setAutoCommit(false);
    if (!url.sets("socketTimeout")) {
      driver.setNetworkTimeout(Runnable::run, 0);
    }
  }

  /** Whether Millrace can turn the client check on. Servers on some operating systems reject it. */
  private boolean canCheckClient() throws SQLException {
    try {
      return Queries.any(
          driver,
          "SELECT set_config('%1$s', '2s', true) WHERE current_setting('%1$s', true) = '0'"
              .formatted(CLIENT_CHECK));
    } catch (SQLException e) {
      if (PostgresFailures.state(e).equals(INVALID_PARAMETER)) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Whether lz4 is available and no administrator has chosen a compression. The default, pglz, is a
   * third of the server's work on rows above 2 KB.
   */
  private boolean mayChooseLz4() throws SQLException {
    return Queries.any(
        driver,
        "SELECT 1 FROM pg_settings WHERE name = 'default_toast_compression' AND source = 'default' AND 'lz4' = ANY (enumvals)");
  }

  /**
   * Returns a new session if the server has ended this one, as it does when it suspends itself.
   * Otherwise, or if that fails, returns this one: its next statement then reports the problem.
   */
  public PostgresSession revived() {
    try {
      return driver.isClosed() || driver.isValid(PROBE_SECONDS) ? this : open(url);
    } catch (SQLException | MillraceException e) {
      LOG.debug("connecting to {} again", url.shown(), e);
      return this;
    }
  }

  public boolean isClosed() {
    try {
      return driver.isClosed();
    } catch (SQLException e) {
      return true;
    }
  }

  public boolean isPooled() {
    return pooled;
  }

  public Connection driver() {
    return driver;
  }

  /** The settings that each transaction needs, because a pooler may give it any session. */
  public List<String> limitsOfTransaction() {
    return pooled ? limits : List.of();
  }

  /** Whether bytes have moved this recently, or the server is working on a statement. */
  public boolean isMakingProgress(Duration recently) {
    return hadTraffic(recently) || serverIsWorking(recently) || hadTraffic(recently);
  }

  boolean hadTraffic(Duration recently) {
    return socket != null && socket.hadTrafficWithin(recently);
  }

  private boolean serverIsWorking(Duration recently) {
    FutureTask<Boolean> probe = new FutureTask<>(() -> readActivity(recently));
    Thread.ofVirtual().name("millrace-postgres-activity").start(LogContext.inherited(probe));
    try {
      return probe.get(WHOLE_PROBE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("asking {} about session {}", url.shown(), processId, e);
      // If the check was refused for too many connections, count the server as working. It is
      // alive, and would refuse a reconnection too.
      return e.getCause() instanceof SQLException refusal
          && PostgresFailures.state(refusal).equals(PostgresFailures.TOO_MANY_CONNECTIONS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      probe.cancel(true);
    }
  }

  /**
   * Asks {@code pg_stat_activity} whether the session is working. Behind a pooler its process id is
   * unknown, so any long statement of the pipeline counts.
   */
  private boolean readActivity(Duration recently) throws SQLException {
    try (Connection other = connectBriefly()) {
      return Queries.any(
          other,
"""
SELECT 1 FROM pg_stat_activity, LATERAL (
  SELECT state = 'active' AND wait_event_type IS DISTINCT FROM 'Client' AS works,
         clock_timestamp() - ?::interval AS recently) it
WHERE usename = session_user AND datname = current_database()
  AND pid <> pg_backend_pid() AND %s
  AND CASE WHEN ?::boolean THEN works AND xact_start < recently
           ELSE pid = ?::integer AND (works OR state_change > recently) END
"""
              .formatted(StalledSessions.SAME_APPLICATION),
          recently.toMillis() + " ms",
          Boolean.toString(pooled),
          Integer.toString(processId));
    }
  }

  /** A pooler does not show its limits, so this tries whether it serves one more client. */
  public boolean isPoolExhausted() {
    if (!pooled) {
      return false;
    }
    try (Connection other = connectBriefly()) {
      Queries.execute(other, "SELECT 1");
      return false;
    } catch (SQLException e) {
      LOG.debug("asking {} for one more session", url.shown(), e);
      return true;
    }
  }

  /** The connection prepares no statements on the server, because a pooler would keep them. */
  private Connection connectBriefly() throws SQLException {
    return connect(
        url,
        Map.of(
            "connectTimeout",
            PROBE_SECONDS,
            "socketTimeout",
            PROBE_SECONDS,
            "prepareThreshold",
            0));
  }

  /** Cuts the connection at once. The server undoes what was not committed. */
  public void abort() {
    // Close the socket directly. The driver would close TLS first, and so wait for a write that is
    // blocked.
    if (socket != null) {
      try {
        socket.close();
      } catch (IOException e) {
        LOG.debug("closing a socket", e);
      }
    }
    abort(driver);
  }

  private static void abort(Connection driver) {
    try {
      driver.abort(Runnable::run);
    } catch (SQLException e) {
      LOG.debug("closing a connection", e);
    }
  }
}
