package dev.millrace.sql.catalog;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.TableNames;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.OptionalColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds Millrace's tables again after {@code millrace_collections}, which lists the table of each
 * collection, was emptied or lost.
 *
 * <p>Every method works inside the open transaction.
 */
public final class UnrecordedTables {
  private final CatalogParts parts;
  private final Dialect dialect;
  private final Connection connection;

  /** Reads and writes {@code millrace_collections}. */
  private final TableNames names;

  /**
   * The tables that looked like Millrace's when {@code millrace_collections} was found empty. Such
   * a table is <em>abandoned</em> if it still belongs to no collection when the snapshots are
   * complete.
   */
  private final Set<String> maybeAbandoned = new TreeSet<>();

  UnrecordedTables(CatalogParts parts) {
    this.parts = parts;
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.names = parts.names();
  }

  /**
   * Fills {@code millrace_collections} again if it is empty, with the existing table of each
   * collection whose snapshot is complete. Without these entries, a later drop or rename of a
   * collection would not find its table. Call it when the pipeline starts.
   *
   * @param inTarget the checkpoint that is stored in the target database. Its {@code copy()} has
   *     the status of each collection's snapshot
   */
  public void review(Optional<Checkpoint> inTarget) throws SQLException {
    if (!names.isEmpty()) {
      return;
    }
    // Millrace adds the column _mismatches to its tables that have columns for fields.
    maybeAbandoned.addAll(dialect.metadata().tablesWithColumn(connection, TableShape.MISMATCHES));
    for (Map.Entry<Namespace, CollectionCopy> each :
        inTarget.map(Checkpoint::copy).orElse(CopyState.NONE).collections().entrySet()) {
      if (each.getValue().status() == CollectionCopy.Status.DONE) {
        // Look under the name that a new table of the collection would get. Accept the table if it
        // has Millrace's key and its columns document and version.
        String name = names.free(each.getKey());
        if (dialect
            .metadata()
            .optionalColumns(connection, name)
            .filter(OptionalColumns::versioned)
            .isPresent()) {
          names.add(each.getKey(), name);
        }
      }
    }
  }

  /**
   * Warns once of the abandoned tables, as soon as all snapshots are complete. Call it at the end
   * of each batch. It reads only metadata and no rows of these tables, because a lock or a missing
   * privilege would fail the batch.
   */
  void reportAbandoned(CopyState snapshots) throws SQLException {
    if (maybeAbandoned.isEmpty() || snapshots.collections().isEmpty() || snapshots.isAnyPending()) {
      return;
    }
    List<String> abandoned = new ArrayList<>();
    for (String table : maybeAbandoned) {
      if (!names.isTaken(table) && isCreatedByMillrace(table)) {
        abandoned.add(table);
      }
    }
    maybeAbandoned.clear();
    if (!abandoned.isEmpty()) {
      parts.warnings().abandoned(abandoned);
    }
  }

  /**
   * Whether Millrace has created this table, judging by its columns. A table that looks like a
   * collection's main table must also have the key on {@code id}, because a user's copy, such as a
   * backup, has the same columns but no key. {@code optionalColumns} is empty without that key.
   */
  private boolean isCreatedByMillrace(String table) throws SQLException {
    Optional<ColumnOrder.Kind> kind = names.kindOf(table);
    return kind.isPresent()
        && (kind.get() != ColumnOrder.Kind.COLLECTION
            || dialect.metadata().optionalColumns(connection, table).isPresent());
  }
}
