package dev.millrace.sql;

import dev.millrace.table.Item;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Empties the columns of fields that became private, in the rows that no snapshot writes again:
 * rows that are marked as deleted, and child tables that are switched off. {@code millrace_columns}
 * notes which private fields a column is free of, so hashes survive later snapshots.
 *
 * <p>Every method works inside the transaction that is open.
 */
final class PrivateColumns {
  private static final String DELETED = "deleted_at IS NOT NULL";

  private final Dialect dialect;
  private final Connection connection;
  private final List<String> paths;
  private final ColumnCatalog catalog;

  /**
   * @param paths of one collection's private fields
   */
  PrivateColumns(Dialect dialect, Connection connection, List<String> paths) {
    this.dialect = dialect;
    this.connection = connection;
    this.paths = paths;
    this.catalog = new ColumnCatalog(dialect, connection);
  }

  /** New columns never had the values of fields that are private already. */
  void added(TableColumns table, List<FieldColumn> columns) throws SQLException {
    for (FieldColumn column : columns) {
      List<String> hidden = hiddenIn(table.path(""), column);
      if (!hidden.isEmpty()) {
        catalog.setPrivatePaths(table.name(), column.field(), hidden);
      }
    }
  }

  private List<String> hiddenIn(String prefix, FieldColumn column) {
    boolean isWholeElement = !prefix.isEmpty() && column.field().equals(Item.VALUE);
    String path =
        isWholeElement ? prefix.substring(0, prefix.length() - 1) : prefix + column.field();
    return paths.stream().filter(it -> FieldPaths.overlaps(path, it)).toList();
  }

  /** A snapshot has replaced all other rows. */
  void swept(TableShape table, ColumnWarnings warnings) throws SQLException {
    boolean hasDeletedRows =
        !paths.isEmpty()
            && table.columns().marking()
            && TableRows.isAny(connection, dialect.quoted(table.name()), DELETED);
    List<FieldColumn> columns = newlyPrivate(table.name(), "");
    if (hasDeletedRows) {
      empty(table.name(), columns, DELETED);
      warnings.privateValuesInDeletedRows(table.name());
    }
    for (RelatedTables.Related child :
        new RelatedTables(dialect, connection).children(table.name())) {
      List<FieldColumn> ofChild = newlyPrivate(child.name(), child.path() + ".");
      if (!child.isCurrent() && dialect.exists(connection, child.name())) {
        empty(child.name(), ofChild, ChildTables.PARENT + " IS NOT NULL");
      }
    }
  }

  /** Also notes the present private fields of all columns. */
  private List<FieldColumn> newlyPrivate(String table, String prefix) throws SQLException {
    List<FieldColumn> columns = new ArrayList<>();
    for (ColumnCatalog.Entry entry : catalog.entries(table)) {
      List<String> hidden = hiddenIn(prefix, entry.column());
      if (!entry.privatePaths().containsAll(hidden)) {
        columns.add(entry.column());
      }
      if (!entry.isMissing() && !entry.privatePaths().equals(hidden)) {
        catalog.setPrivatePaths(table, entry.column().field(), hidden);
      }
    }
    return columns;
  }

  private void empty(String table, List<FieldColumn> columns, String condition)
      throws SQLException {
    String assignments =
        catalog.present(table).stream()
            .filter(columns::contains)
            .map(it -> dialect.quotedColumn(it.name()) + " = NULL")
            .collect(Collectors.joining(", "));
    if (!assignments.isEmpty()) {
      Queries.execute(
          connection,
          "UPDATE %s SET %s WHERE %s".formatted(dialect.quoted(table), assignments, condition));
    }
  }
}
