package dev.millrace.sql.database;

import dev.millrace.model.MillraceException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a SQL database, which runs work in transactions. A transaction is durable when
 * {@link #write} returns.
 *
 * <p>Only its own work can commit a transaction. So {@link #prepare}, {@link #write} and {@link
 * #read} wait for the transaction of another thread, and fail inside their own thread's. Any thread
 * may call {@link #close}, which aborts the running work without a commit. That work and all later
 * calls fail with a {@code Failure.Transient}.
 *
 * <p>An implementation may borrow the connection of another {@code Database}, as SQLite's
 * checkpoint store borrows the sink's. Then only closing the lender aborts the running work.
 */
public interface Database extends AutoCloseable {
  Dialect dialect();

  /** Returns the database's name for messages. It contains no secret. */
  String name();

  /**
   * Sets the database up, for example by creating the schema. Call it each time the pipeline
   * starts, before the first write.
   */
  void prepare();

  /**
   * Runs work in one atomic transaction, during which no other process takes over this pipeline or
   * writes its state.
   *
   * @param doing the activity for error messages, such as "writing to"
   * @throws MillraceException if the work throws it, or the database reports an error
   */
  <T> T write(String doing, Work<T> work);

  /**
   * Like {@link #write}, for a batch. To load a snapshot faster, an implementation may open
   * additional connections, which write and commit the rows that {@code early} permits. Those rows
   * can become durable even if this transaction fails.
   *
   * <p>The work must first update the pipeline's row in {@code millrace_state}. That update fails
   * if a newer leader has taken over, and the additional connections commit only after it has
   * succeeded.
   */
  default <T> T writeBatch(String doing, EarlyWrites early, Work<T> work) {
    return write(doing, work);
  }

  /** Called after the commit of each batch, to free the resources that only a snapshot needs. */
  default void afterBatch(boolean isSnapshotPending) {}

  /** Any thread may call this method. */
  default ReadAhead readAhead() {
    return ReadAhead.NONE;
  }

  /** Runs read-only work in one transaction. The work may be repeated. */
  <T> T read(String doing, Work<T> work);

  /**
   * Returns how many tables a transaction should write to at most. Valid after {@link #prepare}.
   * Any thread may call it.
   */
  default int tablesAtOnce() {
    return Integer.MAX_VALUE;
  }

  /**
   * Whether the database's storage, such as a SQLite file, was removed. If so, the next transaction
   * fails with an error that says so. Any thread may call this method, and it does not block.
   */
  default boolean isLost() {
    return false;
  }

  /** Whether it serves {@code millrace check}, and rolls back all writes at the end. */
  default boolean isTrial() {
    return false;
  }

  /**
   * Whether a slow transaction is still advancing. If so, the caller should wait, because
   * reconnecting would only start the same work again. Always true for a database in a local file.
   * Any thread may call this method, and it returns within seconds.
   */
  default boolean isMakingProgress() {
    return true;
  }

  /**
   * Whether an instance that runs this pipeline (its owner) is connected: that is, whether another
   * connection has called {@code prepare} and is still open. Empty if unknown.
   */
  default Optional<Boolean> isOwnerConnected() {
    return Optional.empty();
  }

  /** As {@link #isOwnerConnected}, for any pipeline. */
  default Optional<Boolean> isConnected(String pipeline) {
    return Optional.empty();
  }

  /** Converts a SQL error to a failure, whose kind decides how the pipeline reacts. */
  MillraceException failure(SQLException e, String doing);

  /** Returns the error for work that did not start because the database is closed. */
  MillraceException closed(@Nullable RuntimeException cause);

  @Override
  void close();

  /** The body of a transaction. */
  @FunctionalInterface
  interface Work<T> {
    T on(Connection connection) throws SQLException;
  }
}
