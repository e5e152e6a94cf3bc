package dev.millrace.sql.table;

import dev.millrace.model.Failure;
import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.StateTable;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.NewColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Recognizes the tables that users have created, and the columns in which they keep values of their
 * own. It needs no record, so its answers outlast a loss of Millrace's tables.
 *
 * <p>Every method works inside the open transaction.
 */
public record DeclaredTables(Dialect dialect, Connection connection, String pipeline) {
  /** How many rows {@link #looksUnused} reads. */
  private static final int SAMPLE_ROWS = 1_000;

  /** Whether a user has created this table of a collection. False if it does not exist. */
  public boolean isUsers(String table) throws SQLException {
    if (!dialect.metadata().exists(connection, table)) {
      return false;
    }
    List<String> columns = dialect.metadata().columnNames(connection, table);
    if (ColumnOrder.isMillraces(columns)) {
      return false;
    }
    // Millrace's tables from before `tables upgrade` have another order. In them, no column for a
    // field comes before _mismatches.
    return columns.stream()
            .takeWhile(it -> !it.equals(TableShape.MISMATCHES))
            .anyMatch(it -> !isMillraces(dialect, it))
        || !Set.of(Layout.UPGRADED, Layout.PARTLY_UPGRADED).contains(layout());
  }

  /** Returns how the pipeline's tables store documents. */
  public Layout layout() throws SQLException {
    return new StateTable(dialect, pipeline).layout(connection);
  }

  static boolean isMillraces(Dialect dialect, String column) {
    return NewColumns.isMillraces(
        dialect.isSameName("a", "A") ? column.toLowerCase(Locale.ROOT) : column);
  }

  /** Fails if the type of {@code id} or {@code version} would make every write fail. */
  void requireTextKey(String table) throws SQLException {
    for (ColumnDefinition column :
        dialect.metadata().columnDefinitions(connection, table).values()) {
      if (Set.of("id", "version").contains(column.name())
          && !dialect.columnValues().acceptsText(column)) {
        throw Failure.fatal(
            dialect.code("TABLE"),
            "column %1$s of table %2$s has type %3$s, but Millrace needs text there. Run ALTER TABLE %4$s ALTER %1$s TYPE text. To get the field %1$s in a column of another type, declare %1$s_; for MongoDB's id, declare _id"
                .formatted(column.name(), table, column.sqlType(), dialect.printedTable(table)));
      }
    }
  }

  /** Returns the columns that a field could use: Millrace can write them, and does not yet. */
  public List<ColumnDefinition> spareColumns(String table) throws SQLException {
    return spareColumns(dialect, connection, table);
  }

  static List<ColumnDefinition> spareColumns(Dialect dialect, Connection connection, String table)
      throws SQLException {
    List<FieldColumn> recorded = new ColumnCatalog(dialect, connection).of(table);
    return dialect.metadata().columnDefinitions(connection, table).values().stream()
        .filter(it -> it.isWritable() && !isMillraces(dialect, it.name()))
        .filter(it -> recorded.stream().noneMatch(column -> column.name().equals(it.name())))
        .toList();
  }

  /** Whether any row has a value of its own in the column. Can read the whole table. */
  public boolean hasValues(String table, ColumnDefinition column) throws SQLException {
    return new KeyRanges(connection, dialect, table).hasRowWhere(hasValueSql(column));
  }

  /** Whether the first rows have no value of their own in the column. */
  boolean looksUnused(String table, ColumnDefinition column) throws SQLException {
    String rows =
        "(SELECT %s FROM %s LIMIT %s) AS sample"
            .formatted(dialect.quotedColumn(column.name()), dialect.quoted(table), SAMPLE_ROWS);
    return !TableRows.hasRowWhere(connection, rows, hasValueSql(column));
  }

  /** Returns the condition that the column has neither NULL nor its constant default. */
  String hasValueSql(ColumnDefinition column) {
    return hasValueSql(dialect, column);
  }

  static String hasValueSql(Dialect dialect, ColumnDefinition column) {
    String name = dialect.quotedColumn(column.name());
    return name
        + " IS NOT NULL"
        + column
            .constantDefault()
            .map(it -> dialect.columnValues().constant(column.sqlType(), it))
            .map(it -> " AND NOT " + dialect.dml().areSame(List.of(name), List.of(it)))
            .orElse("");
  }
}
