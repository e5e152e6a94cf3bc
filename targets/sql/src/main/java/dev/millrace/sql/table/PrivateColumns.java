package dev.millrace.sql.table;

import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Item;
import dev.millrace.writer.columns.ColumnEntry;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldPaths;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Empties the columns of fields that became private, in the rows that no snapshot writes again:
 * soft-deleted rows, and rows of child tables that are switched off. {@code millrace_columns}
 * records for each column the private fields of which it has no clear values. So a later snapshot
 * does not empty a column that holds only their hashes.
 *
 * <p>Every method works inside the open transaction.
 */
public final class PrivateColumns {
  private static final String DELETED = "deleted_at IS NOT NULL";

  private final Dialect dialect;
  private final Connection connection;
  private final List<String> paths;
  private final ColumnCatalog catalog;

  /**
   * @param paths the private fields of one collection
   */
  public PrivateColumns(Dialect dialect, Connection connection, List<String> paths) {
    this.dialect = dialect;
    this.connection = connection;
    this.paths = paths;
    this.catalog = new ColumnCatalog(dialect, connection);
  }

  /** Records that these new columns have no clear values of the fields that are private now. */
  void added(TableColumns table, List<FieldColumn> columns) throws SQLException {
    for (FieldColumn column : columns) {
      List<String> hidden = privatePathsOf(table.path(""), column);
      if (!hidden.isEmpty()) {
        catalog.setPrivatePaths(table.name(), column.field(), hidden);
      }
    }
  }

  /** The fields of a collection's table that became private after their columns were chosen. */
  public Set<String> newlyPrivate(String table) throws SQLException {
    return catalog.entries(table).stream()
        .filter(
            it -> !it.privatePaths().orElse(List.of()).containsAll(privatePathsOf("", it.column())))
        .map(it -> it.column().field())
        .collect(Collectors.toSet());
  }

  /**
   * Whether the column's field is private, is inside a private one, or contains one.
   *
   * @param prefix for a child table, the array's path and a dot; otherwise empty
   */
  public boolean isPrivate(String prefix, FieldColumn column) {
    return !privatePathsOf(prefix, column).isEmpty();
  }

  private List<String> privatePathsOf(String prefix, FieldColumn column) {
    boolean isWholeElement = !prefix.isEmpty() && column.field().equals(Item.VALUE);
    String path =
        isWholeElement ? prefix.substring(0, prefix.length() - 1) : prefix + column.field();
    return paths.stream().filter(it -> FieldPaths.overlaps(path, it)).toList();
  }

  /** Empties the columns in the rows that a completed snapshot did not replace. */
  void swept(TableShape table, boolean mayHaveRest, ColumnWarnings warnings) throws SQLException {
    boolean hasDeletedRows =
        !paths.isEmpty()
            && table.columns().hasDeletedAt()
            && new KeyRanges(connection, dialect, table.name()).hasRowWhere(DELETED);
    if (hasDeletedRows && mayHaveRest && !newlyPrivate(table.name()).isEmpty()) {
      // The column of an object also has the only copy of its fields that are not private.
      DocumentRewrite.toWhole(dialect, connection, table.name()).all(DELETED);
    }
    clean(table.name(), "", hasDeletedRows ? Optional.of(DELETED) : Optional.empty(), warnings);
    if (hasDeletedRows) {
      warnings.privateValuesInDeletedRows(table.name());
    }
    for (RelatedTables.Related child :
        new RelatedTables(dialect, connection).children(table.name())) {
      boolean isOff = !child.isCurrent() && dialect.metadata().exists(connection, child.name());
      clean(
          child.name(),
          child.path() + ".",
          isOff ? Optional.of(ChildTables.PARENT + " IS NOT NULL") : Optional.empty(),
          warnings);
    }
  }

  /**
   * Empties the columns of one table, and records which fields are private now.
   *
   * @param oldRows the condition for the rows that the snapshot did not write, if there are any
   */
  private void clean(String table, String prefix, Optional<String> oldRows, ColumnWarnings warnings)
      throws SQLException {
    List<String> present =
        oldRows.isEmpty() ? List.of() : dialect.metadata().columnNames(connection, table);
    List<FieldColumn> clear = new ArrayList<>();
    List<FieldColumn> unknown = new ArrayList<>();
    for (ColumnEntry entry : catalog.entries(table)) {
      FieldColumn column = entry.column();
      List<String> hidden = privatePathsOf(prefix, column);
      if (present.contains(column.name())
          && !entry.privatePaths().orElse(List.of()).containsAll(hidden)) {
        // It is unknown whether the column has clear values or hashes. Emptying it could destroy
        // the only copy of the hashes, so only warn.
        if (entry.privatePaths().isEmpty() && column.type().accepts(ColumnType.TEXT)) {
          unknown.add(column);
          continue;
        }
        clear.add(column);
      }
      if (!entry.isMissing() && !entry.privatePaths().equals(Optional.of(hidden))) {
        catalog.setPrivatePaths(table, column.field(), hidden);
      }
    }
    if (!clear.isEmpty()) {
      new KeyRanges(connection, dialect, table, prefix.isEmpty() ? "id" : ChildTables.PARENT)
          .execute(setNullSql(table, clear, oldRows.orElseThrow()));
    }
    if (!unknown.isEmpty()) {
      warnings.privateValuesUnknown(
          table, unknown, setNullSql(table, unknown, oldRows.orElseThrow()));
    }
  }

  private String setNullSql(String table, List<FieldColumn> columns, String condition) {
    String assignments =
        columns.stream()
            .map(it -> dialect.quotedColumn(it.name()) + " = NULL")
            .collect(Collectors.joining(", "));
    return "UPDATE %s SET %s WHERE %s".formatted(dialect.quoted(table), assignments, condition);
  }
}
