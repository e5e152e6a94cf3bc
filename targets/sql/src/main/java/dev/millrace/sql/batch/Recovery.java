package dev.millrace.sql.batch;

import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.BatchLimit;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.Escalation.Cure;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.TableError;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a sink's failed transactions or gives them up, as an {@link Escalation} decides. A repeat
 * or a reconnection concerns the whole transaction, even if only one table's statement has failed.
 *
 * <p>For the sink's writing thread.
 */
public final class Recovery {
  private final Dialect dialect;
  private final Escalation escalation;
  private Escalation.Attempts attempts;
  private @Nullable Unblamed unblamed;

  /** The open transaction's first error that is not yet attributed to a table or a document. */
  private record Unblamed(SQLException error, Diagnosis diagnosis) {}

  public Recovery(Dialect dialect, Escalation escalation) {
    this.dialect = dialect;
    this.escalation = escalation;
    this.attempts = escalation.attempts();
  }

  /** Runs a transaction, and repeats it after errors for as long as the escalation allows. */
  public <T> T repeating(Supplier<T> transaction) {
    attempts = escalation.attempts();
    while (true) {
      unblamed = null;
      try {
        return transaction.get();
      } catch (MillraceException e) {
        if (cure(e) != Cure.REPEAT) {
          throw e;
        }
      }
    }
  }

  public BatchLimit batchLimit() {
    return escalation.batchLimit();
  }

  /** As {@link #repeating}, and makes later batches smaller if this one was too long. */
  public <T> T repeatingBatch(int changes, Supplier<T> transaction) {
    return repeating(() -> {
      BatchLimit.Attempt attempt = batchLimit().attempt(changes);
      try {
        T outcome = transaction.get();
        attempt.committed();
        return outcome;
      } catch (MillraceException e) {
        if (e.getCause() instanceof SQLException cause) {
          if (dialect.errors().isTransactionTimeout(cause)) {
            attempt.exceededTimeLimit();
          } else if (dialect.errors().hasEndedSession(cause)) {
            attempt.lostSession();
          }
        }
        throw e;
      }
    });
  }

  private Cure cure(MillraceException failure) {
    if (unblamed != null) {
      return attempts.after(unblamed.diagnosis());
    }
    TableError error =
        failure.getCause() instanceof SQLException e
            ? dialect.errors().classify(e)
            : TableError.DATABASE;
    return attempts.after(error.diagnosis(null));
  }

  /**
   * Whether the error counts as caused by the collection's table or document. If not, the
   * transaction must not commit. It may still try its other tables, to find all that fail before it
   * reconnects.
   *
   * @throws SQLException if the transaction is to be repeated at once
   */
  boolean blames(Namespace collection, SQLException error) throws SQLException {
    Diagnosis diagnosis = dialect.errors().classify(error).diagnosis(collection);
    // Do not pause for a retry here. The transaction must first roll back and free its locks.
    boolean repeats = attempts.willRepeat(diagnosis);
    if (!repeats && attempts.after(diagnosis) == Cure.BLAME) {
      return true;
    }
    if (unblamed == null) {
      unblamed = new Unblamed(error, diagnosis);
    }
    if (repeats) {
      throw error;
    }
    return false;
  }

  /**
   * Throws the first error that is not attributed to a table or a document. Call it before the
   * commit, and before acting on a later error, which may be a consequence.
   */
  void throwUnblamedError() throws SQLException {
    if (unblamed != null) {
      throw unblamed.error();
    }
  }
}
