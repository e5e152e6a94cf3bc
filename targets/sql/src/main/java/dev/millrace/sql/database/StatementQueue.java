package dev.millrace.sql.database;

import dev.millrace.internal.time.RecentTimes;
import dev.millrace.model.Namespace;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs the statements of one connection in their order. While it {@linkplain #hold holds} them
 * back, they travel together in one round trip, when a result is needed or the connection is used
 * directly. An error can then belong to any of these statements, and ends the transaction.
 *
 * <p>At all other times, and for a database without a network, each statement runs at once.
 */
public interface StatementQueue {

  /** Takes one row of a result. */
  @FunctionalInterface
  interface RowReader {
    void take(ResultSet row) throws SQLException;
  }

  /** Work on the connection. */
  @FunctionalInterface
  interface Task {
    void run() throws SQLException;
  }

  /** Work on the connection for one of several things, such as tables. */
  @FunctionalInterface
  interface TaskFor<T> {
    void run(T item) throws SQLException;
  }

  /** Runs the work of one collection, and adds the time that the database needs for it. */
  default void timed(Namespace collection, RecentTimes<Namespace> times, Task task)
      throws SQLException {
    long began = System.nanoTime();
    task.run();
    times.add(collection, System.nanoTime() - began);
  }

  /** Returns the queue that the connection wraps, or else one that runs each statement at once. */
  static StatementQueue of(Connection connection) {
    try {
      return connection.isWrapperFor(StatementQueue.class)
          ? connection.unwrap(StatementQueue.class)
          : immediate(connection);
    } catch (SQLException closed) {
      // Only a driver's own connection throws here. Its first statement reports the error.
      return immediate(connection);
    }
  }

  /** Returns a queue that never holds a statement back. */
  static StatementQueue immediate(Connection connection) {
    return new ImmediateStatements(connection);
  }

  /** Adds one statement that returns no rows. */
  void add(String sql, @Nullable Object... parameters) throws SQLException;

  /** Sends a statement in one round trip with the next ones, even if these are not held back. */
  default void prepend(String sql) throws SQLException {
    add(sql);
  }

  /** Ends the statements of the connections that read ahead for this one, if there are any. */
  default void cancelOwnReads() {}

  /** Adds the statement once for each list of parameters. */
  void addAll(String sql, List<@Nullable Object[]> parameters) throws SQLException;

  /**
   * Adds an UPDATE, and returns false if it finds no row. While statements are held back, it
   * returns true, and a missing row fails the transaction later.
   */
  boolean addUpdateOfRow(String sql, @Nullable Object... parameters) throws SQLException;

  /** Adds a query. The reader has got all rows when {@link #await} returns. */
  void addQuery(String sql, RowReader reader, @Nullable Object... parameters) throws SQLException;

  /**
   * As {@link #addQuery}, for a query that has no effect. If several tasks add the same one with no
   * other statement between, it runs once, and each reader gets its rows.
   */
  default void addLookup(String sql, RowReader reader, @Nullable Object... parameters)
      throws SQLException {
    addQuery(sql, reader, parameters);
  }

  /** Returns when the statements that were added have run. */
  default void await() throws SQLException {}

  /** Whether {@link #hold} has an effect. */
  default boolean canHold() {
    return false;
  }

  default boolean isHolding() {
    return false;
  }

  /** Whether the caller is one of several tasks that share round trips. */
  default boolean isShared() {
    return false;
  }

  /** Holds the task's statements back. If it fails, those that were not sent are discarded. */
  default void hold(Task task) throws SQLException {
    task.run();
  }

  /**
   * Runs the task's statements at once, and no others between them. Work needs this if it sets a
   * savepoint, handles an error, or measures time.
   */
  default void alone(Task task) throws SQLException {
    task.run();
  }

  /**
   * Runs a task for each item, and lets them share round trips. One task runs at a time. They begin
   * in order, and the next one continues whenever one calls {@link #await}. So they must not depend
   * on each other, unless a conflict makes a statement fail.
   */
  default <T> void together(Collection<T> items, TaskFor<T> task) throws SQLException {
    for (T item : items) {
      task.run(item);
    }
  }
}
