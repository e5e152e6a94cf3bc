package dev.millrace.sql.database;

import dev.millrace.model.MillraceException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs all transactions inside one that is rolled back at the end. So {@code millrace check} can
 * try everything that a sink does, with the same statements and privileges.
 */
public final class TrialDatabase implements Database {
  private final Database database;
  private final Connection connection;

  private TrialDatabase(Database database, Connection connection) {
    this.database = database;
    this.connection = connection;
  }

  /** Carries the result out of a transaction that must not be committed. */
  private static final class Undone extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Object result;

    Undone(Object result) {
      super("undone as intended", null, false, false);
      this.result = result;
    }
  }

  /**
   * Runs a trial in a transaction, rolls that back, and returns the trial's result.
   *
   * @param prepare runs first, instead of {@link Database#prepare}
   * @throws MillraceException if the trial throws it, or the database reports an error
   */
  @SuppressWarnings("unchecked") // the exception carries the trial's result
  public static <T> T in(Database database, Work<?> prepare, Function<Database, T> trial) {
    try {
      database.write(
          "testing",
          connection -> {
            prepare.on(connection);
            throw new Undone(trial.apply(new TrialDatabase(database, connection)));
          });
      throw new IllegalStateException("the trial was not undone");
    } catch (Undone undone) {
      return (T) undone.result;
    }
  }

  @Override
  public Dialect dialect() {
    return database.dialect();
  }

  @Override
  public boolean isTrial() {
    return true;
  }

  @Override
  public String name() {
    return database.name();
  }

  @Override
  public void prepare() {}

  @Override
  public <T> T write(String doing, Work<T> work) {
    return underSavepoint(doing, work, "RELEASE SAVEPOINT millrace_trial");
  }

  @Override
  public <T> T read(String doing, Work<T> work) {
    return underSavepoint(doing, work, "ROLLBACK TO SAVEPOINT millrace_trial");
  }

  private <T> T underSavepoint(String doing, Work<T> work, String end) {
    try {
      Queries.execute(connection, "SAVEPOINT millrace_trial");
      try {
        T outcome = work.on(connection);
        Queries.execute(connection, end);
        return outcome;
      } catch (SQLException | RuntimeException e) {
        Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_trial");
        throw e;
      }
    } catch (SQLException e) {
      throw database.failure(e, doing);
    }
  }

  @Override
  public MillraceException failure(SQLException e, String doing) {
    return database.failure(e, doing);
  }

  @Override
  public MillraceException closed(@Nullable RuntimeException cause) {
    return database.closed(cause);
  }

  /** Does nothing: the caller that opened the underlying database closes it. */
  @Override
  public void close() {}
}
