package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows whose columns lack values. They have an index of their own, which is usually
 * empty, so the search does not grow with the table. A table without that index is read whole.
 */
public final class MismatchedRows {
  private static final String LABEL = "mismatches";
  private static final String CONDITION = TableShape.MISMATCHES + " IS NOT NULL";

  /** The rows that one {@link #page} reads. Without the index, most of them lack nothing. */
  private static final int PAGE_ROWS = 500;

  private static final int PAGE_ROWS_WITHOUT_INDEX = 5_000;

  private final Dialect dialect;
  private final Set<String> indexed;

  public MismatchedRows(Connection connection, Dialect dialect) throws SQLException {
    this.dialect = dialect;
    this.indexed = dialect.metadata().tablesWithPartialIndex(connection, "millrace_" + LABEL + "_");
  }

  /** For a new table, whose rows {@link KeyRanges} divides by this column. */
  static void createIndex(Connection connection, Dialect dialect, String table, String key)
      throws SQLException {
    Queries.enqueue(
        connection,
        dialect.ddl().createIndexSql(connection, table, LABEL, List.of(key))
            + " WHERE "
            + CONDITION);
  }

  public boolean isIndexedIn(String table) {
    return indexed.contains(table);
  }

  /** A cheap SQL condition that holds unless the table certainly has no such row. */
  public String mayExistIn(String table) {
    // The order makes the server use the index even before it has statistics.
    return indexed.contains(table)
        ? "(SELECT 1 FROM %s WHERE %s ORDER BY id LIMIT 1) = 1"
            .formatted(dialect.quoted(table), CONDITION)
        : "1 = 1";
  }

  /**
   * @param keys those that the caller should look at, in order
   * @param last the key after which the next page begins; null at the table's end
   */
  public record Page(List<String> keys, @Nullable String last) {
    public static final Page END = new Page(List.of(), null);
  }

  /**
   * Reads a limited number of rows in the order of an indexed column, which need not be unique.
   *
   * @param isWanted selects rows by the fields that they list
   */
  public Page page(
      Connection connection,
      String table,
      String key,
      @Nullable String after,
      Predicate<List<String>> isWanted)
      throws SQLException {
    int limit = isIndexedIn(table) ? PAGE_ROWS : PAGE_ROWS_WITHOUT_INDEX;
    List<String> read = new ArrayList<>();
    Set<String> wanted = new LinkedHashSet<>();
    Queries.select(
        connection,
        "SELECT %1$s, %2$s FROM %3$s WHERE %1$s %4$s%5$s ORDER BY 1 LIMIT %6$s"
            .formatted(
                key,
                dialect.columnValues().selectedMismatches(),
                dialect.quoted(table),
                after == null ? "IS NOT NULL" : "> " + dialect.dml().literal(after),
                isIndexedIn(table) ? " AND " + CONDITION : "",
                limit),
        row -> {
          read.add(row.getString(1));
          // The limit can have cut off further rows with the last key.
          if (read.size() == limit
              || isWanted.test(FieldValues.fieldNamesIfValid(row.getString(2)))) {
            wanted.add(read.getLast());
          }
        });
    return read.isEmpty() ? Page.END : new Page(List.copyOf(wanted), read.getLast());
  }

  /** Counts, for each field, the matching rows that list it in {@code _mismatches}. */
  public Map<String, Long> count(Connection connection, String table, String key, String condition)
      throws SQLException {
    String sql =
        "SELECT %s, count(*) FROM %s WHERE %s AND %s AND "
            .formatted(
                dialect.columnValues().selectedMismatches(),
                dialect.quoted(table),
                CONDITION,
                condition);
    Map<String, Long> counts = new HashMap<>();
    StatementQueue.RowReader reader =
        row -> {
          for (String field : FieldValues.fieldNamesIfValid(row.getString(1))) {
            counts.merge(field, row.getLong(2), Long::sum);
          }
        };
    KeyRanges all = new KeyRanges(connection, dialect, table, key);
    (indexed.contains(table) ? all.within(CONDITION) : all)
        .forEach(range -> Queries.select(connection, sql + range + " GROUP BY 1", reader));
    return counts;
  }
}
