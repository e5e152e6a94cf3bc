package dev.millrace.writer.batch;

import dev.millrace.json.JsonBuffer;
import dev.millrace.model.CommitPoint;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline's last {@linkplain CommitPoint commit point}. A subclass supplies the storage. Only
 * the sink's writing thread may use this class.
 *
 * <p>The stored flag <em>exact</em> promises more than a commit point: the tables, as they are now,
 * are in a state that the source once had.
 *
 * @param <T> the open transaction
 * @param <E> the exception of the storage
 */
public abstract class CommitPoints<T, E extends Exception> {
  /** False if the stored point is known to say "inconsistent", so that it needs no update. */
  private boolean mayBeConsistent = true;

  private boolean mayBeConsistentBeforeTransaction = true;

  /** Whether the stored point says "exact"; null while that is unknown. */
  private @Nullable Boolean exact;

  private @Nullable Boolean exactBeforeTransaction;

  /**
   * Replaces the stored commit point.
   *
   * @param deadLetters the number of rejected documents. The tables lack their changes, even if the
   *     point is consistent
   */
  protected abstract void store(T transaction, CommitPoint point, long deadLetters) throws E;

  /**
   * Sets the stored flag "exact", unless the stored point is inconsistent. The default does
   * nothing, because only a target that writes each batch in one transaction can promise an exact
   * state.
   */
  protected void markExact(T transaction, boolean isExact) throws E {}

  /** Returns the value of the flag "exact" that {@link #store} must write with its point. */
  protected final boolean isExact() {
    return Boolean.TRUE.equals(exact);
  }

  /**
   * If the stored point is consistent, marks it as inconsistent and not exact, and keeps its time.
   */
  protected abstract void markInconsistent(T transaction, String reason) throws E;

  /**
   * Updates the stored flag "exact", which can change even in a batch that has no commit point.
   * Sends nothing if the flag is known to have this value, or the point is inconsistent.
   */
  final void writeExact(T transaction, boolean isExact) throws E {
    if (mayBeConsistent && (exact == null || exact != isExact)) {
      markExact(transaction, isExact);
      exact = isExact;
    }
  }

  final void write(T transaction, CommitPoint point, long deadLetters, boolean isExact) throws E {
    exact = isExact && point.consistent();
    mayBeConsistent = point.consistent();
    store(transaction, point, deadLetters);
  }

  /** Records that the tables are no longer consistent. */
  public final void withdraw(T transaction, String reason) throws E {
    if (mayBeConsistent) {
      markInconsistent(transaction, reason);
      mayBeConsistent = false;
      exact = false;
    }
  }

  final void committed() {
    exactBeforeTransaction = exact;
    mayBeConsistentBeforeTransaction = mayBeConsistent;
  }

  final void rolledBack() {
    if (!Objects.equals(exact, exactBeforeTransaction)) {
      // If only the reply to the commit was lost, the transaction has succeeded after all. So the
      // target may have the old value or the new one.
      exact = null;
    }
    mayBeConsistent |= mayBeConsistentBeforeTransaction;
  }

  /**
   * Returns, as a JSON array, the collections that the point does not cover because an operator has
   * removed them from the running pipeline.
   */
  public static JsonBuffer excluded(CommitPoint point) {
    JsonBuffer json = new JsonBuffer(64).ascii('[');
    String separator = "";
    for (String name : point.excluded()) {
      json.ascii(separator).quoted(name);
      separator = ", ";
    }
    return json.ascii(']');
  }
}
