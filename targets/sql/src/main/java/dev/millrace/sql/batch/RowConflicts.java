package dev.millrace.sql.batch;

import dev.millrace.model.Namespace;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.catalog.ForeignKeys;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.table.Table;
import dev.millrace.sql.table.UserValues;
import dev.millrace.table.RowVersion;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes rows that were rejected because of other rows. A batch has only the last state of each
 * document, so every order can fail although the source never violated a constraint: rows can refer
 * to each other, or have exchanged unique values.
 */
final class RowConflicts {
  /**
   * How often rejected rows are tried again. More rounds rarely help, and dead letters are retried
   * later anyway.
   */
  private static final int MAX_ROUNDS = 3;

  private static final String SAVEPOINT = "SAVEPOINT millrace_exchange";

  private final Dialect dialect;
  private final Connection connection;
  private final Catalog tables;
  private final ForeignKeys keys;
  private final RowReferences references;

  /** The unwritten rows, each with its last error. A delete that was not tried yet has none. */
  private final Map<RowChange, Optional<SQLException>> unwritten;

  RowConflicts(
      Dialect dialect,
      Connection connection,
      Catalog tables,
      Map<RowChange, Optional<SQLException>> rows)
      throws SQLException {
    this.dialect = dialect;
    this.connection = connection;
    this.tables = tables;
    // Read the foreign keys again: through a new one, a delete could cascade unnoticed.
    this.keys = tables.foreignKeys().read();
    this.references = new RowReferences(dialect, connection, tables, keys);
    this.unwritten = new LinkedHashMap<>(rows);
  }

  /** Returns the rows that stay rejected. */
  Map<RowChange, SQLException> resolve() throws SQLException {
    // Leave deletes that cascade for last. They would delete child rows whose change to another
    // parent is not written yet.
    retry(row -> !cascades(row));
    if (exchange() || !select(this::cascades).isEmpty()) {
      retry(row -> true);
    }
    Map<RowChange, SQLException> rejected = new LinkedHashMap<>();
    unwritten.forEach((row, error) -> rejected.put(row, error.orElseThrow()));
    return rejected;
  }

  private boolean cascades(RowChange row) {
    return row.isDelete() && keys.cascades(row.collection());
  }

  private List<RowChange> select(Predicate<RowChange> which) {
    return unwritten.keySet().stream().filter(which).toList();
  }

  private void retry(Predicate<RowChange> which) throws SQLException {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      int before = unwritten.size();
      List<RowChange> rows = select(which);
      record(rows, attempts().write(references.inOrder(rows)));
      writeSourceTransactions(select(which));
      if (unwritten.size() == before) {
        return;
      }
    }
  }

  /**
   * Writes the rows of each source transaction together. A constraint trigger may require that, as
   * for a debit and its credit.
   */
  private void writeSourceTransactions(List<RowChange> rows) throws SQLException {
    List<List<RowChange>> transactions =
        rows.stream()
            .collect(
                Collectors.groupingBy(
                    it -> RowVersion.time(it.row().version()), TreeMap::new, Collectors.toList()))
            .values()
            .stream()
            .filter(it -> it.size() > 1)
            .toList();
    Map<RowChange, SQLException> rejected = attempts().write(transactions);
    // A row that fails again keeps its earlier error, which is more specific than that of its
    // group.
    transactions.stream()
        .flatMap(List::stream)
        .filter(it -> !rejected.containsKey(it))
        .forEach(unwritten::remove);
  }

  private void record(List<RowChange> tried, Map<RowChange, SQLException> rejected) {
    tried.forEach(unwritten::remove);
    rejected.forEach((row, error) -> unwritten.put(row, Optional.of(error)));
  }

  private RowAttempts attempts() {
    // Treat every error as a rejected row. The first attempt has already found errors of whole
    // tables.
    return new RowAttempts(
        dialect, connection, tables, new StatementSize(System::nanoTime), (error, groups) -> {});
  }

  /**
   * Resolves rows that have exchanged unique values: removes these values from the stored rows, and
   * then writes the new rows. If one is still rejected, all is undone and repeated without that
   * row, so that it stays as it was stored.
   *
   * @return whether rows were written
   */
  private boolean exchange() throws SQLException {
    Set<RowChange> holders = holdersOfUniqueValues();
    List<RowChange> others = select(row -> !holders.contains(row) && !cascades(row));
    for (int round = 0; round < MAX_ROUNDS && !holders.isEmpty(); round++) {
      List<RowChange> rows = Stream.concat(holders.stream(), others.stream()).toList();
      List<List<RowChange>> groups = references.inOrder(rows);
      Queries.execute(connection, SAVEPOINT);
      Runnable undoCounts = tables.mismatches().prepareUndo();
      Map<List<RowChange>, UserValues> removed = new LinkedHashMap<>();
      for (List<RowChange> some : RowChange.byCollection(holders).values()) {
        if (!attempts().succeeds(some, () -> freeUniqueValues(some, removed))) {
          some.forEach(holders::remove);
        }
      }
      Map<RowChange, SQLException> rejected = attempts().write(groups);
      if (!holders.removeAll(rejected.keySet()) && restoreUserValues(removed, holders)) {
        Queries.execute(connection, "RELEASE " + SAVEPOINT);
        record(rows, rejected);
        return true;
      }
      Queries.execute(connection, "ROLLBACK TO " + SAVEPOINT);
      Queries.execute(connection, "RELEASE " + SAVEPOINT);
      undoCounts.run();
    }
    return false;
  }

  /**
   * The changes that replace or delete a stored row, in the tables that have reported a duplicate.
   */
  private Set<RowChange> holdersOfUniqueValues() throws SQLException {
    Set<RowChange> holders = new LinkedHashSet<>();
    for (List<RowChange> rows : RowChange.byCollection(unwritten.keySet()).values()) {
      if (rows.size() < 2 || rows.stream().noneMatch(this::isDuplicate)) {
        continue;
      }
      TableShape table = tables.table(rows.getFirst().collection()).shape();
      Map<String, String> versions = new HashMap<>();
      ManyIds.select(
          connection,
          "SELECT id, %s FROM %s WHERE id IN"
              .formatted(
                  table.columns().versioned() ? "coalesce(version, '')" : "''",
                  dialect.quoted(table.name())),
          RowChange.ids(rows),
          "",
          row -> versions.put(row.getString(1), row.getString(2)));
      for (RowChange row : rows) {
        String stored = versions.get(row.id());
        if (stored != null && row.replaces(stored) && !(row.isDelete() && table.softDeletes())) {
          holders.add(row);
        }
      }
    }
    return holders;
  }

  private boolean isDuplicate(RowChange row) {
    return unwritten
        .getOrDefault(row, Optional.empty())
        .filter(error -> dialect.errors().classify(error) == TableError.DUPLICATE)
        .isPresent();
  }

  /** Returns false, and leaves the rows out of the holders, if a table rejects its old values. */
  private boolean restoreUserValues(
      Map<List<RowChange>, UserValues> removed, Set<RowChange> holders) throws SQLException {
    for (Map.Entry<List<RowChange>, UserValues> each : removed.entrySet()) {
      if (!attempts().succeeds(each.getKey(), each.getValue()::restore)) {
        each.getKey().forEach(holders::remove);
        return false;
      }
    }
    return true;
  }

  /**
   * @param removed receives the values of the rows that this deletes
   */
  private void freeUniqueValues(List<RowChange> rows, Map<List<RowChange>, UserValues> removed)
      throws SQLException {
    Namespace collection = rows.getFirst().collection();
    Table table = tables.table(collection);
    if (keys.isReferenced(collection)) {
      dialect.constraints().freeUniqueValues(connection, table.shape(), RowChange.ids(rows));
    } else {
      UserValues values =
          table.userValues(rows.stream().collect(Collectors.toMap(RowChange::id, RowChange::row)));
      table.remove(RowChange.ids(rows));
      removed.put(rows, values);
    }
  }
}
