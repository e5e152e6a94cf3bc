package dev.millrace.targets.postgres;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.sql.Database;
import dev.millrace.sql.Dialect;
import dev.millrace.table.RowKey;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.PgConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to one PostgreSQL database.
 *
 * <p>Whoever stalls in the midst of a transaction holds the lock of its pipeline's row, and the
 * server may see its connection alive for ever. So a session of ours that stands in a transaction
 * and says nothing is ended: by the server after {@link #IDLE_LIMIT}, and by whoever waits for its
 * lock after a second.
 */
final class PostgresDatabase implements Database {
  /** An index entry may have 2,704 bytes, a third of a page. */
  private static final int KEY_BYTES = 2_000;

  /** For each answer during a login. The driver would wait for ever, as on a web server's port. */
  private static final int LOGIN_SECONDS = 20;

  private static final Logger LOG = LoggerFactory.getLogger(PostgresDatabase.class);

  private static final String IDLE_LIMIT = "idle_in_transaction_session_timeout = '10s'";
  private static final String LOCK_LIMIT = "lock_timeout = '10s'";

  private final String name;
  private final PostgresDialect dialect;
  private final Connection driver;
  private final PipelinedStatements statements;
  private final Connection connection;
  private final boolean pooled;
  private final LockBudget locks;
  private volatile boolean closed;

  private PostgresDatabase(String name, PostgresDialect dialect, Connection driver, boolean pooled)
      throws SQLException {
    this.name = name;
    this.dialect = dialect;
    this.driver = driver;
    this.statements = new PipelinedStatements(driver);
    this.connection = statements.connection();
    this.pooled = pooled;
    this.locks = new LockBudget(name);
  }

  /**
   * Connects.
   *
   * @throws MillraceException when that fails
   */
  static PostgresDatabase open(PostgresTarget config, String pipeline) {
    PostgresUrl url = PostgresUrl.of(config, pipeline);
    Connection connection = connect(url);
    try {
      PgConnection server = connection.unwrap(PgConnection.class);
      boolean pooled = isPooled(connection, server);
      if (pooled) {
        LOG.info(
            "{}: connected through a connection pooler, so Millrace uses no prepared statements",
            url.shown());
        server.setPrepareThreshold(0);
      } else {
        execute(connection, "SET " + IDLE_LIMIT);
        execute(connection, "SET " + LOCK_LIMIT);
      }
      connection.setAutoCommit(false);
      PostgresDialect dialect =
          new PostgresDialect(
              config.schema(), ServerEncoding.of(server.getParameterStatus("server_encoding")));
      return new PostgresDatabase(url.shown(), dialect, connection, pooled);
    } catch (SQLException e) {
      abort(connection, url.shown());
      throw failed(e, url);
    }
  }

  /**
   * Whether a pooler such as PgBouncer is between. It may give each transaction another session of
   * the server, where settings and prepared statements of the last one are missing. A pooler
   * answers the start of a connection itself, with an invented process id.
   */
  private static boolean isPooled(Connection connection, PgConnection server) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT pg_backend_pid()")) {
      row.next();
      return row.getInt(1) != server.getBackendPID();
    }
  }

  /** As {@link #open} does, without settings of ours. */
  static Connection connect(PostgresUrl url) {
    try {
      if (url.sets("socketTimeout")) {
        return DriverManager.getConnection(url.jdbc(), url.properties());
      }
      Properties limited = new Properties();
      limited.putAll(url.properties());
      limited.setProperty("socketTimeout", Integer.toString(LOGIN_SECONDS));
      Connection connection = DriverManager.getConnection(url.jdbc(), limited);
      connection.setNetworkTimeout(Runnable::run, 0);
      return connection;
    } catch (SQLException e) {
      throw failed(e, url);
    }
  }

  private static MillraceException failed(SQLException e, PostgresUrl url) {
    return ConnectionFailures.of(e, url);
  }

  @Override
  public Dialect dialect() {
    return dialect;
  }

  ServerEncoding encoding() {
    return dialect.encoding();
  }

  @Override
  public String name() {
    return name;
  }

  /** Makes the schema where there is none. */
  @Override
  public void prepare() {
    write(
        "creating the schema in",
        it -> {
          dialect.lock(it);
          locks.read(it);
          return createSchema(it);
        });
  }

  @Override
  public int tablesAtOnce() {
    return locks.tables();
  }

  /** Makes it where there is none; whether it did. */
  boolean createSchema(Connection it) throws SQLException {
    boolean missing = !hasSchema(it);
    if (missing) {
      execute("CREATE SCHEMA " + PostgresDialect.quote(dialect.schema()));
    }
    return missing;
  }

  private boolean hasSchema(Connection it) throws SQLException {
    try (PreparedStatement select =
        it.prepareStatement("SELECT 1 FROM pg_namespace WHERE nspname = ?")) {
      select.setString(1, dialect.schema());
      try (ResultSet row = select.executeQuery()) {
        return row.next();
      }
    }
  }

  @Override
  public <T> T write(String doing, Work<T> work) {
    try {
      try {
        limit();
        T outcome = work.on(connection);
        connection.commit();
        return outcome;
      } catch (SQLException | RuntimeException e) {
        rollback();
        throw e;
      }
    } catch (SQLException e) {
      if (PostgresFailures.state(e).equals(PostgresFailures.LOCK_NOT_AVAILABLE)) {
        endStalledSessions();
      } else if (PostgresFailures.state(e).equals(PostgresFailures.OUT_OF_MEMORY)) {
        locks.exceeded();
      }
      throw failure(e, doing);
    }
  }

  @Override
  public <T> T read(String doing, Work<T> work) {
    try {
      try {
        execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY");
        limit();
        return work.on(connection);
      } finally {
        rollback();
      }
    } catch (SQLException e) {
      throw failure(e, doing);
    }
  }

  /**
   * Those of the same user, which is all that an ordinary user may end. A session whose client
   * stopped in the middle of {@code COPY} or of a batch counts as active, and no timeout ends it.
   */
  private void endStalledSessions() {
    try (Statement statement = connection.createStatement();
        ResultSet ended =
            statement.executeQuery(
                """
                SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity
                WHERE application_name LIKE 'millrace %' AND usename = current_user
                  AND pid <> pg_backend_pid() AND (state = 'idle in transaction'
                    OR state = 'active' AND wait_event = 'ClientRead' AND xact_start IS NOT NULL
                      -- PgBouncer can add the address of the client.
                      AND split_part(application_name, ' - ', 1)
                        = split_part(current_setting('application_name'), ' - ', 1))
                  AND state_change < clock_timestamp() - interval '1 second'
                """)) {
      while (ended.next()) {
        LOG.warn(
            "{}: terminated session {}: another session of Millrace that was idle in a transaction and may hold a lock",
            name,
            ended.getInt(1));
      }
    } catch (SQLException e) {
      LOG.debug("looking for stalled sessions", e);
    } finally {
      rollback();
    }
  }

  /** The session's limits, where the transaction may have any session of a pooler. */
  private void limit() throws SQLException {
    if (pooled) {
      statements.prepend("SET LOCAL " + IDLE_LIMIT);
      statements.prepend("SET LOCAL " + LOCK_LIMIT);
    }
  }

  private void execute(String sql) throws SQLException {
    execute(connection, sql);
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private void rollback() {
    try {
      connection.rollback();
    } catch (SQLException e) {
      // The connection is gone, and with it the transaction; what matters is the error before.
      LOG.trace("rolling back", e);
    }
  }

  @Override
  public MillraceException closed(@Nullable RuntimeException cause) {
    return closed(name, cause);
  }

  static MillraceException closed(String name, @Nullable RuntimeException cause) {
    return Failure.transientFailure(
        "MR-POSTGRES-CLOSED",
        "the connection to %s was closed before the work was done".formatted(name),
        cause);
  }

  @Override
  public MillraceException failure(SQLException e, String doing) {
    return closed
        ? Failure.transientFailure(
            "MR-POSTGRES-CLOSED", "the connection was closed while %s %s".formatted(doing, name), e)
        : PostgresFailures.of(e, doing, name);
  }

  /** Cuts the connection, whatever the server does; it undoes what was not committed. */
  @Override
  public void close() {
    closed = true;
    abort(driver, name);
  }

  private static void abort(Connection connection, String name) {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException e) {
      LOG.debug("closing {}", name, e);
    }
  }

  /** Maps an {@code _id} to its primary key, which is a hash if the server cannot store it. */
  Function<RawValue, String> rowKey() {
    return RowKey.within(KEY_BYTES, encoding()::canStore);
  }
}
