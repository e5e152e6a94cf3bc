package dev.millrace.sql.table;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.TableColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives the column of a field that was always null the type of its first values, in the open
 * transaction. It stays text if the database refuses the change, as PostgreSQL does for a view.
 */
record UntypedColumns(
    Dialect dialect,
    Connection connection,
    ExclusiveStatements exclusive,
    ColumnWarnings warnings) {
  /**
   * @param types as {@code ColumnPlanner.firstTypes} returns them
   */
  void settle(TableColumns table, Map<FieldColumn, Optional<ColumnType>> types)
      throws SQLException {
    ColumnCatalog catalog = new ColumnCatalog(dialect, connection);
    for (Map.Entry<FieldColumn, Optional<ColumnType>> each : types.entrySet()) {
      FieldColumn column = each.getKey();
      Optional<ColumnType> type = each.getValue();
      if (table.present().contains(column) && !change(table, column, type, true)) {
        catalog.retype(table.name(), column.field(), column.type());
        warnings.staysText(table, column);
      } else if (type.isPresent()) {
        catalog.retype(table.name(), column.field(), type.get());
      } else {
        catalog.remove(table.name(), List.of(column));
      }
    }
  }

  /** Gives a column that still has no values a type. Returns false if that is refused now. */
  boolean offer(TableColumns table, FieldColumn column, ColumnType type) throws SQLException {
    boolean isChanged = change(table, column, Optional.of(type), false);
    if (isChanged) {
      new ColumnCatalog(dialect, connection).retype(table.name(), column.field(), type);
    }
    return isChanged;
  }

  private boolean change(
      TableColumns table, FieldColumn column, Optional<ColumnType> type, boolean valuesWait)
      throws SQLException {
    String declared = dialect.columnValues().definition(column.type());
    if (type.map(dialect.columnValues()::definition).filter(declared::equals).isPresent()) {
      return true;
    }
    // An older version of Millrace writes values without noting that the column has some.
    String key = table.isChildTable() ? ChildTables.PARENT : "id";
    if (new KeyRanges(connection, dialect, table.name(), key)
        .hasRowWhere(dialect.quotedColumn(column.name()) + " IS NOT NULL")) {
      return false;
    }
    List<String> statements = statements(table.name(), column, type);
    if (statements.isEmpty()) {
      return false;
    }
    Optional<Refusal> refusal = exclusive.attempt(table.name(), statements);
    if (valuesWait && refusal.isPresent() && !refusal.get().needsPerson()) {
      // A long query must not decide the type for good, so the collection waits for its end.
      exclusive.require(table.name(), statements);
      return true;
    }
    return refusal.isEmpty();
  }

  /** Returns none if the change would lose something that a user has added to the column. */
  private List<String> statements(String table, FieldColumn column, Optional<ColumnType> type)
      throws SQLException {
    List<String> statements = new ArrayList<>();
    dialect.ddl().dropColumnSql(connection, table, column.name()).ifPresent(statements::add);
    if (type.isEmpty()) {
      return statements;
    }
    FieldColumn typed = new FieldColumn(column.field(), column.name(), type.get());
    if (!statements.isEmpty() && dialect.locks().ddlBlocksReaders()) {
      // Replace the column, because readers would wait while a change of type rewrites the table.
      statements.addAll(new ColumnCatalog(dialect, connection).addSql(table, List.of(typed)));
      return statements;
    }
    try {
      return dialect.ddl().changeColumnTypesSql(connection, table, Map.of(column, typed));
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Fatal) {
        return List.of();
      }
      throw e;
    }
  }
}
