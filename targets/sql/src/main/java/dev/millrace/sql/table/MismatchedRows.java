package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the rows whose columns lack values. They have an index of their own, which is usually
 * empty, so the search does not grow with the table. A table without that index is read whole.
 */
public final class MismatchedRows {
  private static final String LABEL = "mismatches";
  private static final String CONDITION = TableShape.MISMATCHES + " IS NOT NULL";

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
