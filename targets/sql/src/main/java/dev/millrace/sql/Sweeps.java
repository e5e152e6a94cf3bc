package dev.millrace.sql;

import dev.millrace.model.Namespace;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableStep;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Prepares a table for a snapshot, and afterwards removes the rows that it did not bring. */
final class Sweeps {

  private final Catalog tables;
  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;
  private final PrivateRows privateRows;
  private final Optional<TypedTables> typed;

  Sweeps(Catalog tables, CatalogParts parts) {
    this.tables = tables;
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.config = parts.config();
    this.privateRows = parts.privateRows();
    this.typed = parts.typed();
  }

  /**
   * A collection is about to be copied. Rows stay until they are swept, so that readers have them
   * meanwhile. Without versions no sweep could tell which to remove: they go now, and what is there
   * comes with the copy.
   */
  void reset(TableStep.Reset step, RowsOneByOne oneByOne) throws SQLException {
    tables.mismatches().cleared(step.namespace());
    Namespace namespace = step.namespace();
    Table table = tables.table(namespace);
    if (typed.isPresent() && TextIds.areNeededIn(table.columns(), dialect, connection)) {
      // Every row has a value for this column, so only a snapshot can fill it.
      table = tables.withColumns(table, namespace, TextIds.COLUMN);
    }
    tables.incomplete().remove(namespace);
    if (!table.isVersioned() && !step.keepsRows()) {
      tables.adopted().saveAll(namespace, table.shape());
      removeAll(table, namespace, step.version(), oneByOne);
    }
  }

  /** Deletes or marks the rows up to this version. */
  void removeAll(Table table, Namespace namespace, String version, RowsOneByOne oneByOne)
      throws SQLException {
    remove(
        table,
        () -> table.removeAll(version),
        table.isVersioned() ? "coalesce(version, '') <= '%s'".formatted(version) : TableRows.ALL,
        namespace,
        version,
        oneByOne);
  }

  /** A collection is copied: what has an earlier version than this is gone. */
  void sweep(TableStep.Sweep step, RowsOneByOne oneByOne) throws SQLException {
    Namespace namespace = step.namespace();
    String version = step.version();
    Table table = tables.table(namespace);
    String earlier =
        table.isVersioned() ? "coalesce(version, '') < '%s'".formatted(version) : TableRows.ALL;
    if (table.isVersioned() && !step.keepsRows()) {
      tables
          .adopted()
          .save(
              table.shape(),
              earlier + " AND length(coalesce(version, '')) <> %d".formatted(version.length()));
      remove(table, () -> table.sweep(version), earlier, namespace, version, oneByOne);
    }
    boolean hasOlderRows =
        step.keepsRows()
            && tables.rows(table.shape().name(), table.shape().columns()).isAny(earlier);
    if (hasOlderRows) {
      privateRows.kept(namespace, table.shape().name(), earlier);
    } else {
      privateRows.renewed(namespace, table.shape().name());
    }
    if (typed.isPresent()) {
      typed.get().swept(namespace, table.shape());
      if (typed.get().hasHistory(namespace) && !hasOlderRows) {
        privateRows.historyRenewed(namespace, table.shape().name());
      }
    }
  }

  private void remove(
      Table table,
      TableRows.Statements all,
      String condition,
      Namespace namespace,
      String version,
      RowsOneByOne oneByOne)
      throws SQLException {
    tables
        .rows(table.shape().name(), table.shape().columns())
        .remove(
            all,
            config.softDeletes() ? condition + " AND deleted_at IS NULL" : condition,
            tables,
            namespace,
            version,
            oneByOne);
  }
}
