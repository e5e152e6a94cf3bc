package dev.millrace.sql.batch;

import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.database.StatementQueue.Task;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.table.Table;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.internal.RestWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes rows under a savepoint, and finds those that their tables reject. It halves the number of
 * rows after a failure, and doubles it after a success. If many are rejected, the server finds them
 * in a dry run: it tries many writes in one round trip, reports their errors, and undoes them all.
 *
 * <p>Deferred constraints are checked at the end of each attempt, so their errors belong to its
 * rows.
 */
final class RowAttempts {
  private static final String SAVEPOINT = "SAVEPOINT millrace_rows";

  /**
   * A dry run starts only after this many rejected rows, because it costs a subtransaction for each
   * row.
   */
  private static final int REJECTIONS_BEFORE_DRY_RUN = 2;

  private static final int DRY_RUN_ROWS = 500;

  /**
   * Larger documents get no dry run: they take longer to send than a round trip, and a snapshot may
   * write them with COPY.
   */
  private static final int DRY_RUN_DOCUMENT_BYTES = 256 << 10;

  private final Dialect dialect;
  private final Connection connection;
  private final StatementQueue queue;
  private final Catalog tables;
  private final StatementSize size;
  private final ErrorCheck errorCheck;
  private final Map<RowChange, SQLException> rejected = new LinkedHashMap<>();

  /** Inspects each error, and throws it to end the search if no row has caused it. */
  @FunctionalInterface
  interface ErrorCheck {
    void throwUnlessCausedByRows(SQLException error, int groups) throws SQLException;
  }

  RowAttempts(
      Dialect dialect,
      Connection connection,
      Catalog tables,
      StatementSize size,
      ErrorCheck errorCheck) {
    this.dialect = dialect;
    this.connection = connection;
    this.queue = StatementQueue.of(connection);
    this.tables = tables;
    this.size = size;
    this.errorCheck = errorCheck;
  }

  /**
   * Returns the rejected rows. Call it once.
   *
   * @param groups in the order of writing; each is accepted or rejected as a whole
   */
  Map<RowChange, SQLException> write(List<List<RowChange>> groups) throws SQLException {
    if (!groups.isEmpty()) {
      underSavepoint(() -> search(groups, true));
    }
    return rejected;
  }

  /**
   * Runs other statements for these rows. Returns false, and undoes them, if a table rejects them.
   */
  boolean succeeds(List<RowChange> rows, Task statements) throws SQLException {
    underSavepoint(() -> attempt(rows, statements).ifPresent(error -> reject(rows, error)));
    return rejected.isEmpty();
  }

  private void underSavepoint(Task attempts) throws SQLException {
    queue.hold(() -> {
      Queries.enqueue(connection, dialect.constraints().checkSql());
      queue.add(SAVEPOINT);
    });
    queue.alone(() -> {
      attempts.run();
      queue.prepend("RELEASE " + SAVEPOINT);
    });
  }

  private void search(List<List<RowChange>> groups, boolean mayDryRun) throws SQLException {
    int maxRows = groups.size();
    int rejections = 0;
    for (int at = 0; at < groups.size(); ) {
      if (mayDryRun && rejections >= REJECTIONS_BEFORE_DRY_RUN) {
        List<List<RowChange>> some = next(groups, at, DRY_RUN_ROWS);
        int before = rejected.size();
        search(passingDryRun(some), false);
        rejections = rejected.size() - before;
        at += some.size();
        maxRows = groups.size();
        continue;
      }
      List<List<RowChange>> some = next(groups, at, maxRows);
      List<RowChange> rows = some.stream().flatMap(List::stream).toList();
      size.begins();
      Optional<SQLException> error = attempt(rows, () -> put(rows));
      if (error.isEmpty()) {
        size.passed(some.size());
        maxRows = 2 * some.size();
        at += some.size();
      } else if (shouldTryFewerRows(error.get(), some.size())) {
        maxRows = some.size() / 2;
      } else {
        reject(rows, error.get());
        rejections++;
        at += some.size();
      }
    }
  }

  private List<List<RowChange>> next(List<List<RowChange>> groups, int at, int maxRows) {
    return groups.subList(at, Math.min(groups.size(), at + Math.min(maxRows, size.maxRows())));
  }

  private boolean shouldTryFewerRows(SQLException error, int groups) throws SQLException {
    errorCheck.throwUnlessCausedByRows(error, groups);
    TableError kind = dialect.errors().classify(error);
    if (groups > 1 && kind == TableError.TIME_LIMIT) {
      size.exceeded(groups);
    }
    return groups > 1 && kind != TableError.LOCK;
  }

  private void reject(List<RowChange> rows, SQLException error) {
    rows.forEach(row -> rejected.put(row, error));
  }

  /** Rejects the groups that fail in a dry run, and returns the others. */
  private List<List<RowChange>> passingDryRun(List<List<RowChange>> groups) throws SQLException {
    List<Task> writes = new ArrayList<>();
    boolean hasRelatedRows = false;
    for (List<RowChange> group : groups) {
      Table table = tables.table(group.getFirst().collection());
      // A dry run does not write child tables or history tables. A delete or a deferred constraint
      // may depend on their rows, so for a table that has them the dry run tests neither.
      hasRelatedRows |= table.hasRelatedRows();
      boolean suits =
          group.getFirst().row() instanceof Row.Put put
              ? RestWriter.wholeBytes(put.json(), put.fields()) <= DRY_RUN_DOCUMENT_BYTES
              : !table.hasRelatedRows();
      if (group.size() > 1 || !suits) {
        // End the dry run here, because later rows may refer to the ones that it cannot try.
        break;
      }
      writes.add(() -> table.writeWithoutRelatedRows(clearRefreshedVersions(table, group)));
    }
    Map<Integer, SQLException> errors = new HashMap<>();
    boolean checksDeferred = !hasRelatedRows;
    if (writes.size() > 1) {
      // If the dry run itself fails, as by a time limit, the search goes on without its help.
      attempt(
          List.of(),
          () -> errors.putAll(dialect.constraints().dryRun(connection, writes, checksDeferred)));
    }
    List<List<RowChange>> passing = new ArrayList<>();
    for (int i = 0; i < groups.size(); i++) {
      SQLException error = errors.get(i);
      if (error != null && dialect.errors().classify(error).isCausedByDocument()) {
        reject(groups.get(i), error);
      } else {
        passing.add(groups.get(i));
      }
    }
    return passing;
  }

  private Optional<SQLException> attempt(List<RowChange> rows, Task statements)
      throws SQLException {
    Runnable undoCounts = tables.mismatches().prepareUndo();
    try {
      queue.hold(() -> {
        Queries.enqueue(connection, dialect.constraints().deferSql());
        statements.run();
        Queries.enqueue(connection, dialect.constraints().checkSql());
        queue.add("RELEASE " + SAVEPOINT);
        queue.add(SAVEPOINT);
      });
      return Optional.empty();
    } catch (SQLException e) {
      if (!dialect.errors().classify(e).mayAffectOnlyOneTable()) {
        throw e;
      }
      rollBack(rows, e);
      undoCounts.run();
      return Optional.of(explained(e, rows));
    }
  }

  /**
   * A type can reject a value with an error that looks like a problem of the table or the server.
   */
  private SQLException explained(SQLException error, List<RowChange> rows) throws SQLException {
    TableError kind = dialect.errors().classify(error);
    if (kind != TableError.TABLE && kind != TableError.UNKNOWN) {
      return error;
    }
    for (List<RowChange> some : RowChange.byCollection(rows).values()) {
      Optional<SQLException> rejection =
          tables
              .table(some.getFirst().collection())
              .rejectedValue(some.stream().map(RowChange::row).toList());
      if (rejection.isPresent()) {
        return rejection.get();
      }
    }
    return error;
  }

  private void rollBack(List<RowChange> rows, SQLException cause) throws SQLException {
    try {
      queue.prepend("ROLLBACK TO " + SAVEPOINT);
    } catch (SQLException e) {
      if (!dialect.errors().isSavepointMissing(e)) {
        throw e;
      }
      errorCheck.throwUnlessCausedByRows(cause, rows.size());
      throw new BatchTransaction.RolledBackByTable(RowChange.byCollection(rows).keySet(), cause, e);
    }
  }

  private void put(List<RowChange> rows) throws SQLException {
    put(RowChange.byCollection(rows).values().iterator(), new ArrayList<>());
  }

  /**
   * Writes the rows of several collections in one statement. Each level of the recursion begins one
   * table's write and adds its main part to {@code ownRows}; the deepest level runs these together.
   * So each table can update its child tables and history before and after that statement.
   */
  private void put(Iterator<List<RowChange>> collections, List<Task> ownRows) throws SQLException {
    if (collections.hasNext()) {
      List<RowChange> rows = collections.next();
      Table table = tables.table(rows.getFirst().collection());
      table.write(
          clearRefreshedVersions(table, rows),
          write -> {
            ownRows.add(write);
            put(collections, ownRows);
          });
      return;
    }
    dialect.constraints().asOneStatement(connection, ownRows);
    // Wait for errors here, so that rejected rows cause no warnings about columns.
    queue.await();
  }

  /**
   * Clears the stored versions of the rows that are refreshed (read again from the source), so that
   * the write replaces them even if they were newer. Returns all rows by their ids.
   */
  private static Map<String, Row> clearRefreshedVersions(Table table, List<RowChange> changes)
      throws SQLException {
    table.outdate(RowChange.ids(changes.stream().filter(RowChange::isRenewed).toList()));
    Map<String, Row> rows = new LinkedHashMap<>();
    changes.forEach(it -> rows.put(it.id(), it.row()));
    return rows;
  }
}
