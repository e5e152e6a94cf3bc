package dev.millrace.targets.postgres;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.sink.internal.TransactionLock;
import dev.millrace.sql.database.EarlyWrites;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.ReadAhead;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.table.RowKey;
import dev.millrace.targets.postgres.connection.ConnectionFailures;
import dev.millrace.targets.postgres.connection.PostgresFailures;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.connection.PostgresUrl;
import dev.millrace.targets.postgres.connection.SilenceGuard;
import dev.millrace.targets.postgres.connection.StalledSessions;
import dev.millrace.targets.postgres.dialect.PostgresDialect;
import dev.millrace.targets.postgres.dialect.SchemaMarkers;
import dev.millrace.targets.postgres.readahead.PostgresReadAhead;
import dev.millrace.targets.postgres.readahead.Readers;
import dev.millrace.targets.postgres.rows.Identifiers;
import dev.millrace.targets.postgres.rows.ServerEncoding;
import dev.millrace.targets.postgres.transaction.ConnectionLimits;
import dev.millrace.targets.postgres.transaction.LockBudget;
import dev.millrace.targets.postgres.transaction.PipelinedStatements;
import dev.millrace.targets.postgres.transaction.SideConnections;
import dev.millrace.targets.postgres.transaction.SideDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.PgConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a PostgreSQL database. During a snapshot it also has {@link SideConnections}:
 * additional connections that write rows in parallel. Each of them is another instance of this
 * class, used as a {@code SideDatabase}. While writes wait for storage, it has {@link Readers}.
 *
 * <p>A process that freezes in a transaction keeps the lock on its pipeline's row in {@code
 * millrace_state}, and its connection may stay open forever. So the server ends a session of
 * Millrace that is idle in a transaction for ten seconds. Also, after a lock timeout, a connection
 * ends the {@link StalledSessions} that block it.
 */
final class PostgresDatabase implements SideDatabase {
  /**
   * Longer keys are hashed, because an index entry can have only 2,704 bytes, a third of a page.
   */
  private static final int MAX_KEY_BYTES = 2_000;

  private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);

  /** Activity of the session counts as progress if it is at most this old. */
  private static final Duration PROGRESS_WINDOW = Duration.ofSeconds(3);

  /** After a pause of this length, a session is tested before a transaction relies on it. */
  private static final Duration TEST_AFTER_IDLE = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(PostgresDatabase.class);

  private final String name;
  private final String user;
  private final PostgresDialect dialect;
  private final String pipeline;

  /** Aborts the connection if the server stops answering during a transaction. */
  private final SilenceGuard guard;

  private final StalledSessions stalled;
  private final PipelinedStatements statements;
  private final Connection connection;

  /** Limits the tables of one transaction, so that the server's lock table does not fill up. */
  private final LockBudget locks;

  private final TransactionLock transactions = new TransactionLock();
  private final SideConnections sides;
  private final Readers readers;
  private final ReadAhead readAhead;
  private volatile PostgresSession session;
  private volatile boolean closed;
  private long usedAtNanos = System.nanoTime();

  /** Whether this is the connection of the pipeline's <em>owner</em>: the instance that runs it. */
  private boolean runsPipeline;

  /** Whether the records are known to be in the schema in which this connection looks for them. */
  private boolean hasCheckedMarkers;

  private PostgresDatabase(
      PostgresUrl url, PostgresTarget config, String pipeline, PostgresSession session)
      throws SQLException {
    String encoding =
        session.driver().unwrap(PgConnection.class).getParameterStatus("server_encoding");
    this.name = url.shown();
    this.user = session.driver().getMetaData().getUserName();
    this.dialect = config.dialect(ServerEncoding.of(encoding));
    this.pipeline = pipeline;
    this.session = session;
    this.guard = new SilenceGuard(() -> this.session, name);
    this.stalled = new StalledSessions(dialect, dialect.schemas(), name);
    this.readers =
        new Readers(url, pipeline, config.readAheadConnections(), config.sharedConnections());
    this.sides =
        new SideConnections(
            name,
            pipeline,
            config.sideConnections(),
            () -> openSide(config, pipeline),
            readers::leaveToSnapshot);
    this.statements = new PipelinedStatements(session.driver(), sides, readers::cancelReads);
    this.connection = statements.connection();
    this.locks = new LockBudget(name);
    this.readAhead =
        new PostgresReadAhead(this, () -> this.session, config.tables().name(), readers);
  }

  /**
   * Connects. A transaction fails if the server neither answers nor works on it for 30 to 60
   * seconds.
   *
   * @throws MillraceException when connecting fails
   */
  static PostgresDatabase open(PostgresTarget config, String pipeline) {
    return open(config, pipeline, SILENCE_TIMEOUT);
  }

  static PostgresDatabase open(PostgresTarget config, String pipeline, Duration silence) {
    PostgresDatabase database = openForSink(config, pipeline);
    database.guard.start(silence);
    return database;
  }

  /**
   * Connects without a timeout for a silent server. A sink needs no such timeout, because the
   * pipeline's engine itself detects a sink that makes no progress.
   */
  static PostgresDatabase openForSink(PostgresTarget config, String pipeline) {
    PostgresUrl url = config.driverUrl(pipeline);
    PostgresSession session = PostgresSession.open(url);
    try {
      return new PostgresDatabase(url, config, pipeline, session);
    } catch (SQLException e) {
      session.abort();
      throw ConnectionFailures.of(e, url);
    }
  }

  /** A side connection needs no check of the markers, because the main connection has made it. */
  private static PostgresDatabase openSide(PostgresTarget config, String pipeline) {
    PostgresDatabase side = open(config, pipeline);
    side.hasCheckedMarkers = true;
    return side;
  }

  @Override
  public boolean isMakingProgress() {
    return session.isMakingProgress(PROGRESS_WINDOW);
  }

  @Override
  public PostgresDialect dialect() {
    return dialect;
  }

  ServerEncoding encoding() {
    return dialect.encoding();
  }

  @Override
  public String name() {
    return name;
  }

  /**
   * Creates the missing schemas, and reads from the server how many locks a transaction can afford.
   * Also marks this connection as that of the pipeline's owner.
   */
  @Override
  public void prepare() {
    write(
        "creating the schema in",
        it -> {
          dialect.locks().lockSetup(it);
          locks.read(it);
          runsPipeline = true;
          lockAsOwner();
          createSchemas(it);
          PublicAccess.warnOnce(it, dialect, name);
          return true;
        });
  }

  /**
   * If this connection runs the pipeline, takes an advisory lock for the rest of the session, which
   * {@link #isOwnerConnected} sees from other processes. It takes none behind a pooler, where the
   * session and its lock could outlive this process.
   */
  private boolean lockAsOwner() throws SQLException {
    return runsPipeline
        && !session.isPooled()
        && tryOwnerLock("pg_try_advisory_lock_shared", pipeline);
  }

  private boolean tryOwnerLock(String function, String ofPipeline) throws SQLException {
    String sql = "SELECT 1 WHERE %s(hashtextextended(?, 0))".formatted(function);
    return Queries.any(connection, sql, dialect.quoted("millrace_state") + ofPipeline);
  }

  /**
   * Whether an instance that runs the pipeline is connected, as its advisory lock shows. If no
   * session holds the lock, the answer is unknown (empty) in two cases. Behind a pooler, instances
   * do not take the lock. And in the first 20 minutes after the server's start, an idle instance
   * may not have reconnected yet.
   */
  @Override
  public Optional<Boolean> isOwnerConnected() {
    return isConnected(pipeline);
  }

  @Override
  public Optional<Boolean> isConnected(String anyPipeline) {
    String isUpLongEnough = "SELECT 1 WHERE pg_postmaster_start_time() < now() - interval '20 min'";
    return read(
        "looking for a running instance in",
        it -> {
          boolean isLocked = !tryOwnerLock("pg_try_advisory_xact_lock", anyPipeline);
          boolean isKnown = isLocked || (!session.isPooled() && Queries.any(it, isUpLongEnough));
          return isKnown ? Optional.of(isLocked) : Optional.empty();
        });
  }

  @Override
  public int tablesAtOnce() {
    return locks.tables();
  }

  /** Creates the schema of the tables and that of the records, if they do not exist. */
  boolean createSchemas(Connection it) throws SQLException {
    for (String schema : dialect.schemas()) {
      if (!Queries.any(it, "SELECT 1 FROM pg_namespace WHERE nspname = ?", schema)) {
        execute("CREATE SCHEMA " + Identifiers.quote(schema));
      }
    }
    return true;
  }

  /**
   * Runs the work in a transaction, and commits it.
   *
   * @param doing the activity for error messages, such as "writing to"; the database's name follows
   */
  @Override
  public <T> T write(String doing, Work<T> work) {
    return transaction(doing, () -> runAndCommit(doing, work));
  }

  private <T> T transaction(String doing, Supplier<T> body) {
    return transactions.run(() -> {
      try {
        return onLiveSession(doing, body);
      } catch (Error e) {
        // The driver may be in the middle of a message, so a rollback is not reliable. The next
        // transaction would continue this one.
        session.abort();
        throw e;
      }
    });
  }

  /**
   * Runs a transaction, and first reconnects if the session has ended while it was idle. The new
   * session may be on another server, as after a failover. That is safe, because each batch checks
   * that this instance is still the leader, and that the previous batch is stored.
   */
  private <T> T onLiveSession(String doing, Supplier<T> body) {
    try {
      PostgresSession next =
          System.nanoTime() - usedAtNanos < TEST_AFTER_IDLE.toNanos() ? session : session.revived();
      if (!next.equals(session)) {
        session.abort();
        session = next;
        statements.switchTo(next.driver());
        if (closed) {
          next.abort();
        }
        guard.during(() -> runReadOnly(doing, it -> lockAsOwner()));
      }
      return guard.during(body);
    } catch (SQLException e) {
      throw failure(e, doing);
    } finally {
      usedAtNanos = System.nanoTime();
    }
  }

  /**
   * Like {@code write}, but side connections may commit the snapshot rows in {@code early} before
   * this transaction commits.
   */
  @Override
  public <T> T writeBatch(String doing, EarlyWrites early, Work<T> work) {
    sides.permit(early);
    try {
      return write(doing, work);
    } finally {
      sides.permit(EarlyWrites.NONE);
    }
  }

  /**
   * Closes the side connections unless a snapshot still uses them. If one of them has broken, this
   * also ends its session, which may still hold locks on the server.
   */
  @Override
  public void afterBatch(boolean isSnapshotPending) {
    sides.trim(isSnapshotPending);
    if (sides.takeLostSession()) {
      transactions.run(() -> {
        aboutStalledSessions(() -> stalled.endLostSides(connection));
        return true;
      });
    }
  }

  @Override
  public ReadAhead readAhead() {
    return readAhead;
  }

  /** Whether other clients can still connect to the server or its pooler. */
  @Override
  public boolean leavesRoomForOthers() {
    return write("counting the connections of", ConnectionLimits::spare) >= 0
        && !session.isPoolExhausted();
  }

  private <T> T runAndCommit(String doing, Work<T> work) {
    try {
      try {
        requireTransaction();
        repeatSessionSettings();
        checkMarkersOnce();
        T outcome = work.on(connection);
        connection.commit();
        return outcome;
      } catch (SQLException | RuntimeException e) {
        rollback();
        throw e;
      }
    } catch (SQLException e) {
      if (PostgresFailures.state(e).equals(PostgresFailures.LOCK_NOT_AVAILABLE)) {
        aboutStalledSessions(this::endBlockers);
      } else if (PostgresFailures.state(e).equals(PostgresFailures.OUT_OF_MEMORY)) {
        locks.exceeded();
      }
      throw failure(e, doing);
    }
  }

  @Override
  public <T> T read(String doing, Work<T> work) {
    return transaction(doing, () -> runReadOnly(doing, work));
  }

  private <T> T runReadOnly(String doing, Work<T> work) {
    try {
      try {
        execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY");
        repeatSessionSettings();
        checkMarkersOnce();
        return work.on(connection);
      } finally {
        rollback();
      }
    } catch (SQLException e) {
      throw failure(e, doing);
    }
  }

  private void endBlockers() throws SQLException {
    stalled.endWriters(connection);
    // A running pipeline has passed the setup lock, so its timeout proves nothing about that lock.
    if (!runsPipeline) {
      stalled.endHolderOfSetupLock(connection);
    }
  }

  /** Runs the task in a transaction of its own, whose failure must not hide that of the work. */
  private void aboutStalledSessions(StatementQueue.Task task) {
    try {
      task.run();
    } catch (SQLException e) {
      LOG.debug("looking for stalled sessions", e);
    } finally {
      rollback();
    }
  }

  /**
   * Guards against a failed {@code BEGIN}, as after a cancel request. The driver sends the first
   * statements without waiting for the result of {@code BEGIN}, so the server would run them in
   * autocommit mode. This method puts a {@code SAVEPOINT} before them. It fails outside a
   * transaction, and the server then skips the statements that follow.
   */
  private void requireTransaction() throws SQLException {
    statements.prepend("SAVEPOINT millrace_begun");
    statements.prepend("RELEASE millrace_begun");
  }

  /**
   * Repeats the session's settings, such as timeouts, for this transaction, because a pooler may
   * run each transaction in another session.
   */
  private void repeatSessionSettings() throws SQLException {
    for (String limit : session.limitsOfTransaction()) {
      statements.prepend("SET LOCAL " + limit);
    }
  }

  /**
   * Each command begins with this check. With the wrong {@code records_schema}, it would otherwise
   * find no records, and report a pipeline that has never run.
   */
  private void checkMarkersOnce() throws SQLException {
    if (!hasCheckedMarkers) {
      SchemaMarkers.read(connection, dialect).requireAgreement();
      hasCheckedMarkers = true;
    }
  }

  private void execute(String sql) throws SQLException {
    Queries.execute(connection, sql);
  }

  private void rollback() {
    try {
      connection.rollback();
    } catch (SQLException e) {
      // The rollback has failed, so abort the connection, or the next transaction would continue
      // this one. The caller reports the error that caused the rollback.
      LOG.trace("rolling back", e);
      session.abort();
    }
  }

  /** Returns the error for work that did not start because this connection is closed. */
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
    if (guard.hasAborted()) {
      return Failure.transientFailure(
          "MR-POSTGRES-AWAY",
          "%s %s failed: PostgreSQL has stopped answering. Check the server and the network"
              .formatted(doing, name),
          e);
    }
    if (dialect.errors().isTransactionTimeout(e)) {
      return PostgresFailures.timedOut(e, doing, name, Identifiers.printed(user));
    }
    return closed
        ? Failure.transientFailure(
            "MR-POSTGRES-CLOSED", "the connection was closed while %s %s".formatted(doing, name), e)
        : PostgresFailures.of(e, doing, name);
  }

  /** Aborts the connection without waiting for the server, which rolls back uncommitted work. */
  @Override
  public void close() {
    closed = true;
    sides.close();
    readers.close();
    guard.close();
    session.abort();
  }

  /**
   * Maps an {@code _id} to its primary key, which is a hash if the id is too long for an index, or
   * has characters that the database cannot store.
   */
  Function<RawValue, String> rowKey() {
    return RowKey.within(MAX_KEY_BYTES, encoding()::canStore);
  }
}
