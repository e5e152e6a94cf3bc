package dev.millrace.targets.sqlite;

import dev.millrace.internal.NativeLibraries;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.ProgressHandler;
import org.sqlite.SQLiteConfig;

/**
 * One connection to a SQLite file. A transaction is on disk when {@link #write} returns, because
 * the write-ahead log is synced at every commit ({@code synchronous=FULL}). With {@code NORMAL}, a
 * power failure could lose the last commits.
 */
final class SqliteFile implements Database {
  private static final Logger LOG = LoggerFactory.getLogger(SqliteFile.class);

  /** How long SQLite waits for a lock. Between two waits, Millrace checks whether it must close. */
  private static final int BUSY_MILLIS = 200;

  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);

  /** The size of the page cache. Pages of a large transaction that do not fit are written twice. */
  private static final int CACHE_KIB = 16_384;

  /**
   * The page size of new files. With documents of 1 KB it saves a seventh of the space and work,
   * compared with SQLite's default of 4 KiB. Larger pages cost more in scattered updates than they
   * save.
   */
  private static final int PAGE_BYTES = 8_192;

  /** Each WAL checkpoint syncs the file. One per 32 MiB is rare enough, and keeps the log small. */
  private static final int CHECKPOINT_PAGES = (32 << 20) / PAGE_BYTES;

  /** How many SQLite instructions run between two checks for a close: a few milliseconds. */
  private static final int STEPS_BETWEEN_CHECKS = 100_000;

  /** The files for which this process has enabled the write-ahead log. */
  private static final Set<Path> LOGGED = ConcurrentHashMap.newKeySet();

  static {
    SqliteLibrary.useCached();
    NativeLibraries.redirect("org.sqlite.tmpdir");
  }

  private final Path file;
  private final Connection connection;
  private final OpenFiles files;
  private volatile boolean closed;

  /** Held during a transaction, because a {@link SharedFile} uses the connection too. */
  private final ReentrantLock inUse = new ReentrantLock(true);

  private SqliteFile(Path file, Connection connection) {
    this.file = file;
    this.connection = connection;
    this.files = new OpenFiles(file);
  }

  /**
   * Opens the file, and creates it if necessary. Does not create its folder.
   *
   * @throws MillraceException {@code Fatal} if it cannot be opened
   */
  static SqliteFile open(Path file) {
    return open(file, UnaryOperator.identity());
  }

  /** As {@link #open(Path)}, with a wrapper around the driver's connection, such as a test's. */
  static SqliteFile open(Path file, UnaryOperator<Connection> wrapper) {
    Path folder = file.toAbsolutePath().getParent();
    if (folder != null && !Files.isDirectory(folder)) {
      throw Failure.fatal(
          "MR-SQLITE-OPEN", "cannot open %s: the folder %s does not exist".formatted(file, folder));
    }
    try {
      Connection connection = config().createConnection("jdbc:sqlite:" + file.toAbsolutePath());
      SqliteFile opened = new SqliteFile(file, wrapper.apply(connection));
      try {
        ProgressHandler.setHandler(connection, STEPS_BETWEEN_CHECKS, opened.new EndWhenClosed());
        opened.takeOverTransactions();
      } catch (SQLException e) {
        opened.close();
        throw e;
      }
      return opened;
    } catch (SQLException e) {
      throw SqliteFailures.of(e, "opening", file);
    }
  }

  /**
   * As {@link #open}, but creates no file.
   *
   * @throws MillraceException {@code Fatal} when it cannot be opened
   */
  static SqliteFile openExisting(Path file) {
    if (!Files.exists(file)) {
      throw Failure.fatal(
          "MR-VERIFY-NOTHING",
          "file %s does not exist, so the pipeline has not written anything yet".formatted(file));
    }
    return open(file);
  }

  /**
   * Opens an existing file for queries only.
   *
   * @throws MillraceException {@code Fatal} if it cannot be opened
   */
  static SqliteFile openToRead(Path file) {
    SqliteFile opened = openExisting(file);
    try {
      opened.execute("PRAGMA query_only=ON");
      // Use a quarter of the cache, because a verification has up to four connections.
      opened.execute("PRAGMA cache_size=" + -CACHE_KIB / 4);
      return opened;
    } catch (SQLException e) {
      opened.close();
      throw SqliteFailures.of(e, "opening", file);
    }
  }

  private static SQLiteConfig config() {
    SQLiteConfig config = new SQLiteConfig();
    config.setBusyTimeout(BUSY_MILLIS);
    config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
    config.setPageSize(PAGE_BYTES);
    config.setCacheSize(-CACHE_KIB);
    return config;
  }

  /**
   * Sets the connection's pragmas, and makes the driver believe that a transaction is open, so that
   * it begins none itself. This class begins and ends transactions in SQL, because the driver would
   * hold the write lock between them.
   */
  private void takeOverTransactions() throws SQLException {
    connection.setAutoCommit(false);
    execute("ROLLBACK");
    execute("PRAGMA wal_autocheckpoint=" + CHECKPOINT_PAGES);
    // Otherwise the file's free space would keep deleted documents, and the clear values of a field
    // that became private.
    execute("PRAGMA secure_delete=ON");
    // secure_delete overwrites a dropped table, which makes the write-ahead log as large as that
    // table. This limit shrinks the log afterwards.
    execute("PRAGMA journal_size_limit=" + 2 * CHECKPOINT_PAGES * PAGE_BYTES);
    // A rename must not rewrite users' views, or fail because of them.
    execute("PRAGMA legacy_alter_table=ON");
  }

  @Override
  public Dialect dialect() {
    return SqliteDialect.INSTANCE;
  }

  @Override
  public String name() {
    return file.toString();
  }

  /** Enables the write-ahead log, so that readers and the writer do not block each other. */
  @Override
  public void prepare() {
    LOGGED.add(file.toAbsolutePath());
    if (!exclusively("opening", () -> retryWhileBusy(this::useWriteAheadLog))) {
      Warning.of(
              "MR-SQLITE-NO-WAL",
              "{}: the file system does not support SQLite's write-ahead log, so readers must wait while Millrace writes",
              file)
          .log(SqliteFile.class);
    }
  }

  private boolean useWriteAheadLog() throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet mode = statement.executeQuery("PRAGMA journal_mode=WAL")) {
      if (!mode.next() || !mode.getString(1).equals("wal")) {
        return false;
      }
    }
    // The first read opens the log, after which no other connection can disable it.
    execute("PRAGMA schema_version");
    return true;
  }

  /** The transaction has the write lock from its beginning. */
  @Override
  public <T> T write(String doing, Work<T> work) {
    refuseIfLost();
    T outcome = exclusively(doing, () -> committed(work));
    files.rememberLog();
    refuseIfLost();
    return outcome;
  }

  @Override
  public boolean isLost() {
    return !closed && files.lost().isPresent();
  }

  /**
   * Stops the pipeline if the file was deleted, moved or replaced. The user must decide: a new file
   * would lack the histories, and a replacement may belong to another program.
   */
  private void refuseIfLost() {
    Optional<Path> lost = files.lost();
    if (lost.isPresent() && !closed) {
      throw Failure.fatal(
          "MR-SQLITE-FILE-GONE",
          "%s was deleted, moved or replaced while Millrace had it open. Put the database that you want at %s, or no file for a new snapshot. Then run `millrace restart`"
              .formatted(lost.get(), file));
    }
  }

  private <T> T committed(Work<T> work) throws SQLException {
    retryWhileBusy(() -> {
      execute("BEGIN IMMEDIATE");
      return true;
    });
    try {
      T outcome = work.on(connection);
      execute("COMMIT");
      return outcome;
    } catch (SQLException | RuntimeException | Error e) {
      rollback();
      throw e;
    }
  }

  @Override
  public <T> T read(String doing, Work<T> work) {
    return exclusively(doing, () -> retryWhileBusy(() -> rolledBack(work)));
  }

  private <T> T rolledBack(Work<T> work) throws SQLException {
    execute("BEGIN");
    try {
      return work.on(connection);
    } finally {
      rollback();
    }
  }

  /** Runs the step while no other thread uses the connection. */
  private <T> T exclusively(String doing, Step<T> step) {
    inUse.lock();
    try {
      return step.run();
    } catch (SQLException e) {
      throw failure(e, doing);
    } finally {
      inUse.unlock();
    }
  }

  /**
   * Keeps other threads from beginning a transaction until {@link #release}.
   *
   * @return false if a transaction outlasts {@code timeout}, or if the file is closed
   */
  boolean reserve(Duration timeout) {
    try {
      if (closed || !inUse.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    if (closed) {
      release();
      return false;
    }
    return true;
  }

  void release() {
    inUse.unlock();
  }

  boolean isClosed() {
    return closed;
  }

  /** Repeats the step while another connection holds the lock, for up to {@code LOCK_TIMEOUT}. */
  private <T> T retryWhileBusy(Step<T> step) throws SQLException {
    long deadline = System.nanoTime() + LOCK_TIMEOUT.toNanos();
    while (true) {
      try {
        return step.run();
      } catch (SQLException e) {
        if (closed || !SqliteFailures.isBusy(e) || System.nanoTime() - deadline > 0) {
          throw e;
        }
      }
    }
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private void rollback() {
    try {
      execute("ROLLBACK");
    } catch (SQLException e) {
      // Some errors end the transaction themselves. The caller reports the original error.
      LOG.trace("rolling back", e);
    }
  }

  @Override
  public MillraceException closed(@Nullable RuntimeException cause) {
    return closed(file, cause);
  }

  static MillraceException closed(Path file, @Nullable RuntimeException cause) {
    return Failure.transientFailure(
        "MR-SQLITE-CLOSED", "%s was closed before the work was done".formatted(file), cause);
  }

  @Override
  public MillraceException failure(SQLException e, String doing) {
    return closed
        ? Failure.transientFailure(
            "MR-SQLITE-CLOSED", "the file was closed while %s %s".formatted(doing, file), e)
        : SqliteFailures.of(e, doing, file);
  }

  /** Ends the statement that is running, and rolls its transaction back. */
  @Override
  public void close() {
    if (isLost()) {
      emptyLog();
    } else if (!closed && LOGGED.contains(file.toAbsolutePath()) && inUse.tryLock()) {
      // Another thread must not take the removal of the log for a user's.
      closed = true;
      try {
        leaveWriteAheadLog();
      } finally {
        inUse.unlock();
      }
    }
    closed = true;
    try {
      connection.close();
    } catch (SQLException e) {
      LOG.debug("closing {}", file, e);
    }
  }

  /**
   * Makes the file an ordinary one, if this is its last connection. A reader would otherwise have
   * to create the log's files, which it cannot without write access to the folder.
   */
  private void leaveWriteAheadLog() {
    try {
      // SQLite changes the mode by rewriting the file's first page, which can hold
      // the definitions of tables. It takes that page from this connection's cache, even if another
      // connection has committed since, and so would corrupt the file. Empty the cache first. The
      // query loads the definitions, so that preparing the last statement reads no page.
      execute("SELECT 1 FROM sqlite_schema LIMIT 1");
      execute("PRAGMA shrink_memory");
      execute("PRAGMA journal_mode=DELETE");
    } catch (SQLException e) {
      LOG.debug("{} keeps its write-ahead log: {}", file, e.getMessage());
    }
  }

  /**
   * Moves the write-ahead log's commits into the open database file. If a user has moved that file,
   * the log is still at the old path. So the moved file would otherwise lack these commits, and a
   * new file at the old path would receive them.
   */
  private void emptyLog() {
    try {
      execute("PRAGMA wal_checkpoint(TRUNCATE)");
    } catch (SQLException e) {
      LOG.debug("emptying the write-ahead log of {}", file, e);
    }
  }

  /** Interrupts the running statement, because the driver closes only between statements. */
  private final class EndWhenClosed extends ProgressHandler {
    @Override
    protected int progress() {
      return closed ? 1 : 0;
    }
  }

  @FunctionalInterface
  private interface Step<T> {
    T run() throws SQLException;
  }
}
