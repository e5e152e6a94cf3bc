package dev.millrace.sql.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Divides work on a whole table into ranges of an indexed column, so that no statement takes longer
 * because the table is large. All statements belong to the open transaction.
 *
 * <p>Ranges grow while they are fast. One that exceeds the server's time limit is repeated in
 * smaller parts. If the {@code StatementQueue} holds statements back to send them together, that
 * error ends the transaction instead, and the sink repeats it without holding them.
 *
 * <p>The bounds are literals. With parameters, the server could keep a plan that it has made while
 * a table was still small.
 */
public final class KeyRanges {
  /**
   * Ends a subquery of EXISTS on another table. The server then looks up each row, instead of
   * joining each range with that whole table.
   */
  public static final String ROW_BY_ROW = "LIMIT 1 OFFSET 0";

  private static final String EVERY_ROW = "1 = 1";
  private static final int FIRST_ROWS = 256;
  private static final int MAX_ROWS = 32_768;

  /** Ranges grow while they take at most this much longer than the fastest one. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Connection connection;
  private final Dialect dialect;
  private final String table;
  private final String key;
  private final String scope;
  private final boolean divides;

  /** Work on the rows for which an SQL condition holds. */
  @FunctionalInterface
  public interface Work {
    void on(String range) throws SQLException;
  }

  /** Ranges of {@code id}. */
  public KeyRanges(Connection connection, Dialect dialect, String table) {
    this(connection, dialect, table, "id");
  }

  /**
   * @param key a text column; it need not be unique
   */
  public KeyRanges(Connection connection, Dialect dialect, String table, String key) {
    this(
        connection,
        dialect,
        dialect.quoted(table),
        key,
        EVERY_ROW,
        dialect.dml().canLimitStatementTime());
  }

  private KeyRanges(
      Connection connection,
      Dialect dialect,
      String table,
      String key,
      String scope,
      boolean divides) {
    this.connection = connection;
    this.dialect = dialect;
    this.table = table;
    this.key = key;
    this.scope = scope;
    this.divides = divides;
  }

  /**
   * Restricts the ranges to rows that match a condition. The key's index must be able to test it.
   */
  public KeyRanges within(String condition) {
    return new KeyRanges(connection, dialect, table, key, condition, divides);
  }

  /** All rows as one range. */
  public KeyRanges undivided() {
    return new KeyRanges(connection, dialect, table, key, scope, false);
  }

  /**
   * Runs the work on each range. It should be one statement, because it can be undone and repeated.
   */
  public void forEach(Work work) throws SQLException {
    for (Walk walk = new Walk(); !walk.isAtEnd(); ) {
      walk.step(work);
    }
  }

  /** Runs a statement on this table that ends with a WHERE clause, to which AND can be added. */
  public void execute(String sql, Object... parameters) throws SQLException {
    forEach(range -> Queries.enqueue(connection, sql + " AND " + range, parameters));
  }

  public void deleteAll() throws SQLException {
    forEach(
        range -> Queries.enqueue(connection, "DELETE FROM %s WHERE %s".formatted(table, range)));
  }

  /** Whether any row matches the condition. */
  public boolean hasRowWhere(String condition) throws SQLException {
    return nextWith(new Walk(), condition).isPresent();
  }

  /** Runs the work once for each range in which a row matches the condition. */
  public void forEachWith(String condition, Work work) throws SQLException {
    for (Walk walk = new Walk(); !walk.isAtEnd(); ) {
      Optional<String> range = nextWith(walk, condition);
      if (range.isPresent()) {
        work.on(range.get());
      }
    }
  }

  private Optional<String> nextWith(Walk walk, String condition) throws SQLException {
    List<String> found = new ArrayList<>();
    while (found.isEmpty() && !walk.isAtEnd()) {
      walk.step(range -> {
        if (countIn(range, condition, 1) > 0) {
          found.add(range);
        }
      });
    }
    return found.stream().findFirst();
  }

  /** Counts the rows that match the condition, up to {@code limit}. */
  public long count(String condition, long limit) throws SQLException {
    AtomicLong count = new AtomicLong();
    for (Walk walk = new Walk(); count.get() < limit && !walk.isAtEnd(); ) {
      walk.step(range -> count.addAndGet(countIn(range, condition, limit - count.get())));
    }
    return count.get();
  }

  private long countIn(String range, String condition, long limit) throws SQLException {
    // Use no LIMIT if the table is divided into ranges. With LIMIT, the server would scan the whole
    // table instead of the range, in the hope of an early match.
    String sql =
        "SELECT count(*) FROM (SELECT 1 FROM %s WHERE %s AND %s%s) AS counted"
            .formatted(table, range, condition, divides ? "" : " LIMIT " + limit);
    return Math.min(limit, Long.parseLong(Queries.texts(connection, sql).getFirst()));
  }

  /**
   * Returns a condition that selects the next page of matching rows by their keys. The caller's
   * query then need not scan an unlimited number of other rows.
   *
   * @param after the last key of the previous page
   */
  public String forPage(String condition, @Nullable String after, int rows) throws SQLException {
    if (!divides) {
      return condition;
    }
    List<String> keys = new ArrayList<>();
    for (Walk walk = new Walk(after, 2L * rows); keys.size() < rows && !walk.isAtEnd(); ) {
      walk.step(range ->
          keys.addAll(
              Queries.texts(
                  connection,
                  "SELECT %1$s FROM %2$s WHERE %1$s IS NOT NULL AND %3$s AND %4$s ORDER BY 1 LIMIT %5$s"
                      .formatted(key, table, range, condition, rows - keys.size()))));
    }
    return keys.isEmpty()
        ? "1 = 0"
        : keys.stream().map(this::literal).collect(Collectors.joining(", ", key + " IN (", ")"));
  }

  private String literal(String text) {
    return dialect.dml().literal(text);
  }

  /** The keys of some adjacent rows, and the number of these rows. */
  private record Bounds(String first, String last, int rows) {}

  /** One pass through the table. */
  private final class Walk {
    private @Nullable String after;
    private int size;
    private int maxSize = MAX_ROWS;
    private long fastestNanos = Long.MAX_VALUE;
    private boolean isAtEnd;

    Walk() {
      this(null, FIRST_ROWS);
    }

    Walk(@Nullable String after, long size) {
      this.after = after;
      this.size = Math.clamp(size, FIRST_ROWS, MAX_ROWS);
    }

    boolean isAtEnd() {
      return isAtEnd;
    }

    void step(Work work) throws SQLException {
      if (!divides) {
        work.on(scope);
        isAtEnd = true;
      } else if (StatementQueue.of(connection).isHolding()) {
        advance(work);
      } else {
        advanceOrShrink(work);
      }
    }

    private void advanceOrShrink(Work work) throws SQLException {
      Queries.execute(connection, "SAVEPOINT millrace_range");
      try {
        advance(work);
      } catch (SQLException e) {
        if (size == 1 || dialect.errors().classify(e) != TableError.TIME_LIMIT) {
          throw e;
        }
        Queries.execute(connection, "ROLLBACK TO SAVEPOINT millrace_range");
        size = Math.max(1, size / 4);
        maxSize = size;
      }
      Queries.execute(connection, "RELEASE SAVEPOINT millrace_range");
    }

    private void advance(Work work) throws SQLException {
      long began = System.nanoTime();
      Bounds next = nextBounds();
      if (after == null && next.rows() < size) {
        work.on(scope);
        isAtEnd = true;
      } else if (next.rows() == 0) {
        // Finish with the rows whose key is NULL, which another program's table can have.
        work.on("%s AND %s IS NULL".formatted(scope, key));
        isAtEnd = true;
      } else {
        // Without statistics, the server uses the index only for a range that has both ends.
        work.on(
            "%s AND %s BETWEEN %s AND %s"
                .formatted(scope, key, literal(next.first()), literal(next.last())));
        after = next.last();
        growIfFast(System.nanoTime() - began);
      }
    }

    private Bounds nextBounds() throws SQLException {
      String sql =
          "SELECT min(%1$s), max(%1$s), count(*) FROM (SELECT %1$s FROM %2$s WHERE %3$s AND %1$s %4$s ORDER BY 1 LIMIT %5$s) AS page"
              .formatted(
                  key, table, scope, after == null ? "IS NOT NULL" : "> " + literal(after), size);
      return Queries.rows(
              connection,
              sql,
              row -> new Bounds(row.get(0), row.get(1), Integer.parseInt(row.get(2))))
          .getFirst();
    }

    /**
     * Doubles the range if it took little longer than the fastest one. That one approximates the
     * network latency, which does not grow with the range.
     */
    private void growIfFast(long nanos) {
      fastestNanos = Math.min(fastestNanos, nanos);
      if (nanos - fastestNanos < SLACK_NANOS) {
        size = Math.min(maxSize, 2 * size);
      }
    }
  }
}
