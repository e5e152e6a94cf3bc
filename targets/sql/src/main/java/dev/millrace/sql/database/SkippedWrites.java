package dev.millrace.sql.database;

import dev.millrace.sql.database.StatementQueue.Task;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Turns a write that a user's trigger or rule has skipped into an error, as if the trigger had
 * rejected the row. The database reports nothing, so a query must look at the rows afterwards.
 *
 * <p>Only the tables that are known to have such a trigger get these queries. Before the commit,
 * one query of the database's system catalog shows whether another table of the transaction has one
 * too. If so, the transaction is repeated with checks for that table. The answer stays valid until
 * the commit, because the transaction's locks keep users from adding or dropping a trigger.
 */
public final class SkippedWrites {
  private final Connection connection;
  private final Dialect dialect;

  /** The tables whose writes are checked. */
  private final Set<String> tablesToCheck = new HashSet<>();

  /** The tables that were written since the last look at the catalog. */
  private final Set<String> writtenTables = new HashSet<>();

  /**
   * The tables whose triggers {@code reviewTables} has looked up. They need no further lookup until
   * the database's schema version differs from {@link #schemaVersion}.
   */
  private final Set<String> reviewedTables = new HashSet<>();

  /** The database's schema version at the last review; empty if unknown. */
  private Optional<String> schemaVersion = Optional.empty();

  /** What a statement does to a row. */
  public enum Write {
    INSERT,
    UPDATE,
    DELETE
  }

  /** The transaction must be repeated, because it has not checked a table that can skip writes. */
  public static final class UncheckedTableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UncheckedTableException() {
      super("a table has a new trigger or rule");
    }
  }

  public SkippedWrites(Connection connection, Dialect dialect) {
    this.connection = connection;
    this.dialect = dialect;
  }

  /** Notes a write to the table, and returns whether the caller must check its result. */
  public boolean mustCheck(String table) {
    writtenTables.add(table);
    return tablesToCheck.contains(table);
  }

  /** Returns the error which reports that a trigger or rule has skipped this write. */
  public SQLException error(String table, Write write) {
    return dialect.errors().skipped(table, write);
  }

  /**
   * Throws if a write has skipped the row of one of these ids.
   *
   * @param missed the part of a query that selects the skipped rows, from {@code FROM} to {@code
   *     IN}. For a delete, this could be {@code FROM orders WHERE id IN}
   */
  public void requireNone(String table, Write write, String missed, Collection<String> ids)
      throws SQLException {
    if (!ids.isEmpty() && mustCheck(table)) {
      Set<Integer> found = new HashSet<>();
      ManyIds.select(connection, "SELECT 1 " + missed, ids, "", row -> found.add(row.getInt(1)));
      if (!found.isEmpty()) {
        throw error(table, write);
      }
    }
  }

  /**
   * Throws if a write to a whole table has skipped a row.
   *
   * @param missed the FROM and WHERE clauses of a query that selects the skipped rows
   * @param ranges divides the queried table into key ranges, so that each query is short
   */
  public void requireNone(String table, Write write, String missed, KeyRanges ranges)
      throws SQLException {
    if (mustCheck(table)) {
      ranges.forEach(range -> {
        String count = "SELECT count(*) %s AND %s".formatted(missed, range);
        if (!Queries.texts(connection, count).getFirst().equals("0")) {
          throw error(table, write);
        }
      });
    }
  }

  /**
   * Asks the system catalog which of the written tables have a trigger or rule that can skip
   * writes. Call it after the transaction's last write.
   *
   * @param otherQueries unrelated queries of the caller, which are sent in the same round trip
   * @throws UncheckedTableException if a write may have been skipped unnoticed
   */
  public void reviewTables(Task otherQueries) throws SQLException {
    Set<String> tables = takeUnreviewed();
    Set<String> found = new HashSet<>();
    if (!tables.isEmpty()) {
      dialect.constraints().addQueryForSkippingTables(connection, tables, found::add);
    }
    otherQueries.run();
    if (tables.isEmpty()) {
      return;
    }

    StatementQueue.of(connection).await();
    boolean wereAllChecked = tablesToCheck.containsAll(found);
    tablesToCheck.removeAll(tables);
    tablesToCheck.addAll(found);
    reviewedTables.addAll(tables);
    if (!wereAllChecked) {
      throw new UncheckedTableException();
    }
  }

  /** Returns the written tables whose triggers are unknown, and clears {@code writtenTables}. */
  private Set<String> takeUnreviewed() throws SQLException {
    Set<String> tables = new HashSet<>(writtenTables);
    writtenTables.clear();
    if (!tables.isEmpty()) {
      Optional<String> version = dialect.constraints().schemaVersion(connection);
      if (version.isEmpty() || !version.equals(schemaVersion)) {
        reviewedTables.clear();
      }
      schemaVersion = version;
      tables.removeIf(reviewedTables::contains);
    }
    return tables;
  }

  /**
   * Forgets which tables were reviewed. A rollback also resets the schema's version number, so a
   * later, different schema could get a number that this class has already seen.
   */
  public void rolledBack() {
    reviewedTables.clear();
  }
}
