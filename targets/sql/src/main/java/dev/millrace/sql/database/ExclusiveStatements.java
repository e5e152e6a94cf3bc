package dev.millrace.sql.database;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs statements that need an exclusive lock on a table, such as {@code ALTER TABLE}. While such a
 * statement waits for a reader, it blocks all later readers. So it gives up after a short time, and
 * leaves the open transaction intact.
 */
public final class ExclusiveStatements {
  /** The usual lock timeout: enough for the short queries of an application to finish. */
  public static final Duration SHORT_WAIT = Duration.ofMillis(100);

  /** The shortest lock timeout, because zero would mean no limit. */
  private static final Duration NO_WAIT = Duration.ofMillis(1);

  /**
   * After a lock timeout, statements do not wait for locks for this long. A backup locks all
   * tables, and the waits would add up.
   */
  private static final long NO_WAIT_PERIOD_NANOS = Duration.ofSeconds(1).toNanos();

  private static final String SAVEPOINT = "SAVEPOINT millrace_exclusive";

  private final Dialect dialect;
  private final Connection connection;
  private long noWaitUntilNanos = System.nanoTime();

  /**
   * Why a table could not be changed.
   *
   * @param needsPerson false if the cause ends without action by a user
   */
  public record Refusal(String reason, boolean needsPerson) {
    public static final Refusal IN_USE =
        new Refusal("another session uses the table, for example a long query or a dump", false);

    public static Refusal of(SqlErrors errors, SQLException error) {
      return errors.classify(error) == TableError.LOCK
          ? IN_USE
          : new Refusal("the database refused (%s)".formatted(errors.reason(error)), true);
    }
  }

  public ExclusiveStatements(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
  }

  /**
   * Runs all of the statements, or runs none and returns the reason. If the {@code StatementQueue}
   * is collecting statements to send them together, they do not wait for the lock, and an error
   * appears only when they are sent. The sink then repeats them without queueing.
   */
  public Optional<Refusal> attempt(String table, List<String> statements) throws SQLException {
    return attempt(table, statements, SHORT_WAIT);
  }

  public Optional<Refusal> attempt(String table, List<String> statements, Duration wait)
      throws SQLException {
    if (StatementQueue.of(connection).isHolding()) {
      run(statements, NO_WAIT);
      return Optional.empty();
    }
    return underSavepoint(table, statements, wait).map(it -> Refusal.of(dialect.errors(), it));
  }

  /**
   * Runs statements without which the table cannot be written.
   *
   * @throws dev.millrace.model.MillraceException {@code Transient} if the table is in use. In a
   *     batch, this suspends the table's collection at once
   */
  public void require(String table, List<String> statements) throws SQLException {
    StatementQueue.of(connection)
        .alone(() -> {
          SQLException error = underSavepoint(table, statements, SHORT_WAIT).orElse(null);
          if (error == null) {
            return;
          }
          if (dialect.errors().classify(error) != TableError.LOCK) {
            throw error;
          }
          throw Failure.transientFailure(
              dialect.code("TABLE"),
              "Millrace must alter table %s before it can write to it, but %s. %s"
                  .formatted(
                      table,
                      Refusal.IN_USE.reason(),
                      dialect.errors().remedy(connection, error, table)),
              error);
        });
  }

  /** Whether work has failed only because another session has a lock. */
  public static boolean isCausedByLock(Dialect dialect, MillraceException failure) {
    return failure.getCause() instanceof SQLException e
        && dialect.errors().classify(e) == TableError.LOCK;
  }

  private Optional<SQLException> underSavepoint(
      String table, List<String> statements, Duration wait) throws SQLException {
    boolean skipsWait = System.nanoTime() - noWaitUntilNanos < 0;
    Optional<SQLException> error = Optional.empty();
    Queries.execute(connection, SAVEPOINT);
    try {
      if (!skipsWait) {
        dialect.locks().interruptMaintenance(connection, dialect.quoted(table));
      }
      run(statements, skipsWait ? NO_WAIT : wait);
    } catch (SQLException e) {
      TableError kind = dialect.errors().classify(e);
      if (!kind.mayAffectOnlyOneTable()) {
        throw e;
      }
      if (kind == TableError.LOCK && !skipsWait) {
        noWaitUntilNanos = System.nanoTime() + NO_WAIT_PERIOD_NANOS;
      }
      Queries.execute(connection, "ROLLBACK TO " + SAVEPOINT);
      error = Optional.of(e);
    }
    Queries.execute(connection, "RELEASE " + SAVEPOINT);
    return error;
  }

  private void run(List<String> statements, Duration wait) throws SQLException {
    dialect.locks().cancelOwnReads(connection);
    Queries.enqueue(connection, dialect.locks().timeoutSql(wait));
    for (String statement : statements) {
      Queries.enqueue(connection, statement);
    }
    // The exclusive lock blocks readers until the commit, so keep the lock waits in the rest of the
    // transaction short too.
    Queries.enqueue(connection, dialect.locks().shortTimeoutSql());
  }
}
