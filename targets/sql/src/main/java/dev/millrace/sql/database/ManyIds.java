package dev.millrace.sql.database;

import dev.millrace.sql.database.StatementQueue.RowReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs a statement with {@code IN (…)} for any number of ids, in chunks. */
public final class ManyIds {
  /** The ids per statement. Must be a power of two. */
  private static final int AT_ONCE = 512;

  private ManyIds() {}

  /** Runs or queues the statement for one chunk of ids. The parameters end with these ids. */
  @FunctionalInterface
  private interface Use {
    void of(String sql, Object[] parameters) throws SQLException;
  }

  /**
   * Adds an UPDATE or DELETE for each chunk of ids to the connection's statement queue.
   *
   * @param sql ends with {@code IN}
   * @param first the parameters before the ids
   */
  public static void update(
      Connection connection, String sql, Collection<String> ids, @Nullable Object... first)
      throws SQLException {
    each(in(sql), first, ids, StatementQueue.of(connection)::add);
  }

  /**
   * Adds an INSERT for each chunk of ids to the connection's statement queue.
   *
   * @param sql builds the statement from a {@code VALUES} list of ids. The statement must tolerate
   *     duplicates, because the list is padded with its last id
   * @param first the parameters before the ids
   */
  public static void insert(
      Connection connection, UnaryOperator<String> sql, Collection<String> ids, String... first)
      throws SQLException {
    each(
        places -> sql.apply("VALUES " + repeated("(?)", places)),
        first,
        ids,
        StatementQueue.of(connection)::add);
  }

  /**
   * @param sql ends with {@code IN}
   * @param order comes after the ids: {@code ORDER BY …}, or empty
   * @param first the parameters before the ids
   */
  public static void select(
      Connection connection,
      String sql,
      Collection<String> ids,
      String order,
      RowReader reader,
      @Nullable Object... first)
      throws SQLException {
    addSelect(connection, sql, ids, order, reader, first);
    StatementQueue.of(connection).await();
  }

  /** As {@link #select}, but the reader has all rows only after {@link StatementQueue#await}. */
  public static void addSelect(
      Connection connection,
      String sql,
      Collection<String> ids,
      String order,
      RowReader reader,
      @Nullable Object... first)
      throws SQLException {
    StatementQueue queue = StatementQueue.of(connection);
    each(in(sql), first, ids, (text, some) -> queue.addQuery(text + " " + order, reader, some));
  }

  private static IntFunction<String> in(String sql) {
    return places -> sql + " (" + repeated("?", places) + ")";
  }

  private static String repeated(String place, int times) {
    return String.join(", ", Collections.nCopies(times, place));
  }

  private static void each(
      IntFunction<String> sql, @Nullable Object[] first, Collection<String> ids, Use use)
      throws SQLException {
    List<String> all = List.copyOf(ids);
    for (int at = 0; at < all.size(); at += AT_ONCE) {
      List<String> some = all.subList(at, Math.min(all.size(), at + AT_ONCE));
      // Pad the list to a power of two, so that the server prepares only a few statements.
      int places = some.size() == 1 ? 1 : Integer.highestOneBit(some.size() - 1) << 1;
      Object[] parameters = Arrays.copyOf(first, first.length + places, Object[].class);
      for (int i = 0; i < places; i++) {
        parameters[first.length + i] = some.get(Math.min(i, some.size() - 1));
      }
      use.of(sql.apply(places), parameters);
    }
  }
}
