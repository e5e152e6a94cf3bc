package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.table.Cell;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds columns to existing tables, and postpones that if the table cannot be altered now, for
 * example because it is locked. A postponed column is <i>waiting</i> until it is added. It is
 * <i>late</i> until it has also been filled for the rows that were written meanwhile.
 *
 * <p>A late column is filled from the JSON in the column {@code document}. That JSON does not show
 * types: a string may have been a date or text. So the column's name and type are recorded in
 * {@code millrace_columns} at once, even while it is waiting. If a row is written meanwhile with a
 * value of another type, the row lists that field in its column {@code _mismatches}. Every value
 * that is not listed there is known to have the column's type.
 *
 * <p>Every method works inside the transaction that is open.
 */
public final class LateColumns {
  /** The reason for postponing a column when Millrace's own earlier work is unfinished. */
  public static final Refusal UNDER_WAY =
      new Refusal("Millrace completes other work on the collection's tables first", false);

  private final Dialect dialect;
  private final ColumnCatalog catalog;
  private final PostponedChanges postponed;
  private final ColumnWarnings warnings;

  LateColumns(
      Dialect dialect, Connection connection, PostponedChanges postponed, ColumnWarnings warnings) {
    this.dialect = dialect;
    this.catalog = new ColumnCatalog(dialect, connection);
    this.postponed = postponed;
    this.warnings = warnings;
  }

  PostponedChanges postponed() {
    return postponed;
  }

  /**
   * Adds these columns, and returns false if that is postponed.
   *
   * @param mustWait whether to postpone it without an attempt
   */
  boolean add(String table, List<FieldColumn> columns, boolean mustWait) throws SQLException {
    List<FieldColumn> declared = columns.stream().filter(FieldColumn::isDeclared).toList();
    if (!declared.isEmpty()) {
      // Only the existing column shows which values fit an SQL type, so the rows must wait for it.
      postponed.exclusive().require(table, catalog.addSql(table, declared));
      catalog.append(table, declared);
    }
    List<FieldColumn> others = columns.stream().filter(it -> !it.isDeclared()).toList();
    return others.isEmpty() || addOrPostpone(table, others, mustWait);
  }

  private boolean addOrPostpone(String table, List<FieldColumn> columns, boolean mustWait)
      throws SQLException {
    List<String> statements = catalog.addSql(table, columns);
    // The statements need an exclusive lock. If they cannot run, the Refusal has the reason.
    Optional<Refusal> refusal =
        mustWait ? Optional.of(UNDER_WAY) : postponed.exclusive().attempt(table, statements);
    catalog.append(table, columns);
    if (refusal.isEmpty()) {
      return true;
    }
    markLate(table, columns, refusal.get());
    if (!mustWait) {
      warnings.add(
          new PostponedMessages(dialect, table).waiting(columns, refusal.get(), statements));
    }
    return false;
  }

  /**
   * Drops an empty table, so that the caller can create it again with columns for fields. Returns
   * false if the table is locked, or the database refuses the drop.
   */
  boolean dropUnused(String table) throws SQLException {
    return postponed.exclusive().attempt(table, postponed.dropSql(table)).isEmpty();
  }

  /** Records that these columns must still be added or filled, and why. */
  void markLate(String table, List<FieldColumn> columns, Refusal why) throws SQLException {
    for (FieldColumn column : columns) {
      catalog.setMissing(table, column.field(), true);
      postponed.postponeColumn(table, column.field(), why);
    }
  }

  /**
   * Call it after writing rows. Records the ids of the rows that have values for waiting columns,
   * so that those columns can be filled later.
   */
  void written(TableColumns table, Map<String, Row> rows) throws SQLException {
    written(table.name(), table.waiting(), rows, table::rowsOf);
  }

  /**
   * Like the other {@code written}, for a table that is given by its name and waiting columns.
   *
   * @param rowsOf returns the rows that one document has in this table, each as a list of cells
   */
  void written(
      String table,
      List<FieldColumn> waiting,
      Map<String, Row> rows,
      Function<RowFields, Stream<List<Cell>>> rowsOf)
      throws SQLException {
    if (waiting.isEmpty()) {
      return;
    }
    Set<String> fields = waiting.stream().map(FieldColumn::field).collect(Collectors.toSet());
    List<String> ids = new ArrayList<>();
    rows.forEach((id, row) -> {
      if (rowsOf
          .apply(fieldsOf(row))
          .flatMap(List::stream)
          .anyMatch(cell -> fields.contains(cell.field()))) {
        ids.add(id);
      }
    });
    postponed.rows().add(table, ids);
  }

  private static RowFields fieldsOf(Row row) {
    return switch (row) {
      case Row.Put put -> put.fields();
      case Row.Marked marked -> marked.fields();
      default -> RowFields.NONE;
    };
  }

  /**
   * Call it after copying rows from one table to another. The copies lack the values of columns
   * that are late in {@code from} or waiting in {@code to}. If there are such columns, this records
   * all copied rows, so that they are filled later.
   */
  void copied(TableColumns from, TableColumns to) throws SQLException {
    List<FieldColumn> unfilled =
        to.present().stream().filter(it -> from.isLate(it.field())).toList();
    markLate(to.name(), unfilled, UNDER_WAY);
    if (!unfilled.isEmpty() || !to.waiting().isEmpty()) {
      postponed.rows().addAllOf(from.name(), to.name());
    }
  }
}
