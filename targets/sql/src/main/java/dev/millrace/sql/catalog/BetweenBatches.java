package dev.millrace.sql.catalog;

import dev.millrace.model.Term;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.state.SqlOwnerStore;
import dev.millrace.sql.state.StateTable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Gives work on tables its turns between batches, for at most half of the time while changes
 * arrive. The work uses the sink's connection, so no row changes during one of its transactions.
 *
 * <p>Any thread may call {@link #isDue}. The rest is for the writing thread.
 */
public final class BetweenBatches {
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Database database;
  private final StateTable state;
  private final SqlOwnerStore owners;
  private volatile long restsUntilNanos = System.nanoTime();
  private boolean isIdle;

  public BetweenBatches(Database database, StateTable state, SqlOwnerStore owners) {
    this.database = database;
    this.state = state;
    this.owners = owners;
  }

  /** Whether a step that is planned for this time would get a turn now. */
  public boolean isDue(long nanos) {
    return isReached(nanos) && isReached(restsUntilNanos);
  }

  /**
   * Call it after each batch. One without changes shows that no change needs the time of a rest.
   */
  public void afterBatch(boolean wasEmpty) {
    isIdle = wasEmpty;
  }

  /**
   * Takes steps until the turn is over. Takes none during the rest after the last turn.
   *
   * @param step returns false if no step was due
   */
  public void take(BooleanSupplier step) {
    long began = System.nanoTime();
    boolean continues = isReached(restsUntilNanos);
    while (continues) {
      continues = step.getAsBoolean();
      if (continues) {
        long now = System.nanoTime();
        restsUntilNanos = isIdle ? now : now + (now - began);
        continues = now - began < TURN_NANOS;
      }
    }
  }

  /** Runs a transaction, unless another leader has taken over the pipeline or one of its tables. */
  public <T> T write(Term term, Database.Work<T> work) {
    return database.write(
        "completing a change of a table in",
        connection -> {
          Term newest = state.readHead(connection, true).map(it -> it.term()).orElse(Term.NONE);
          if (newest.compareTo(term) > 0) {
            throw state.fencingError(term, newest);
          }
          owners.requireNoLoss(connection);
          return work.on(connection);
        });
  }

  static boolean isReached(long nanos) {
    return System.nanoTime() - nanos >= 0;
  }
}
