package dev.millrace.sql.catalog;

import dev.millrace.model.Namespace;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.FilledTable.Author;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.TableRows;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the tables that are unversioned, were dropped by a user, or have rows. It changes nothing.
 * An unversioned table lacks the column {@code version}, so it cannot show which of two states of a
 * document is newer.
 *
 * <p>Every method works inside the open transaction.
 */
public final class TableInventory {
  private final Dialect dialect;
  private final Connection connection;
  private final TableNames names;

  public TableInventory(Dialect dialect, Connection connection, TableNames names) {
    this.dialect = dialect;
    this.connection = connection;
    this.names = names;
  }

  /**
   * The collections that need special handling at a start.
   *
   * @param unversioned those whose tables lack the column {@code version}
   * @param droppedByUser those whose tables a user dropped
   */
  public record Findings(List<Namespace> unversioned, Set<Namespace> droppedByUser) {}

  public Findings findUnversionedAndDropped() throws SQLException {
    Set<String> doubtful = new HashSet<>(names.tables());
    if (!doubtful.isEmpty()) {
      doubtful.removeAll(versioned());
    }
    Findings found = new Findings(new ArrayList<>(), new HashSet<>());
    if (doubtful.isEmpty()) {
      return found;
    }
    for (Map.Entry<Namespace, String> entry : names.known().entrySet()) {
      if (!doubtful.contains(entry.getValue())) {
        continue;
      }
      if (!dialect.metadata().exists(connection, entry.getValue())) {
        found.droppedByUser().add(entry.getKey());
      } else if (isUnversioned(entry.getValue())) {
        found.unversioned().add(entry.getKey());
      }
    }
    return found;
  }

  /**
   * Whether the collection's table lacks the column {@code version}. If it has no table yet, checks
   * the existing table that it would adopt, if there is one.
   */
  public boolean isUnversioned(Namespace namespace) throws SQLException {
    Optional<String> known = names.of(namespace);
    return isUnversioned(known.isPresent() ? known.get() : names.free(namespace));
  }

  /** Filters the collections by {@link #isUnversioned(Namespace)}. */
  public Set<Namespace> unversioned(Set<Namespace> collections) throws SQLException {
    Set<Namespace> found = new HashSet<>();
    if (!versioned().containsAll(dialect.metadata().tableNames(connection))) {
      StatementQueue.of(connection)
          .together(
              collections,
              each -> {
                if (isUnversioned(each)) {
                  found.add(each);
                }
              });
    }
    return found;
  }

  private Set<String> versioned() throws SQLException {
    return dialect.metadata().tablesWithColumn(connection, "version");
  }

  private boolean isUnversioned(String table) throws SQLException {
    return dialect
        .metadata()
        .optionalColumns(connection, table)
        .filter(columns -> !columns.versioned())
        .isPresent();
  }

  /** Implements {@link dev.millrace.owner.FilledTables#filledTables}. */
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> collections, boolean includesRecorded) throws SQLException {
    boolean hasRecords = names.exists();
    Map<Namespace, FilledTable> found = new HashMap<>();
    StatementQueue.of(connection)
        .together(
            collections,
            each -> {
              Optional<String> recorded = hasRecords ? names.of(each) : Optional.empty();
              if (recorded.isEmpty() || includesRecorded) {
                String table = recorded.isPresent() ? recorded.get() : names.expected(each);
                examine(table).ifPresent(it -> found.put(each, it));
              }
            });
    return found;
  }

  private Optional<FilledTable> examine(String table) throws SQLException {
    if (!dialect.metadata().exists(connection, table)) {
      return Optional.empty();
    }
    if (dialect.metadata().optionalColumns(connection, table).isEmpty()) {
      return Optional.of(new FilledTable.Unsuitable());
    }
    Author author = names.kindOf(table).isPresent() ? Author.MILLRACE : Author.UNKNOWN;
    return TableRows.hasRowWhere(connection, dialect.quoted(table), TableRows.ALL)
        ? Optional.of(new FilledTable.Rows("table " + table, author))
        : Optional.empty();
  }

  /** Whether the table has Millrace's columns and at least one row. */
  boolean hasRows(String table) throws SQLException {
    Optional<OptionalColumns> columns = dialect.metadata().optionalColumns(connection, table);
    return columns.isPresent()
        && TableRows.hasRowWhere(connection, dialect.quoted(table), TableRows.ALL);
  }
}
