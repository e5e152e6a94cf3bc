package dev.millrace.sql.catalog;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Owners;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.table.ColumnWarnings;
import dev.millrace.sql.table.PrivateRows;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NewColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares the existing tables with the settings when a pipeline starts, or gets a table. */
public final class SettingsReview {

  private final Catalog tables;
  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;
  private final ColumnWarnings warnings;
  private final PrivateRows privateRows;
  private final Optional<TypedTables> typed;

  SettingsReview(Catalog tables, CatalogParts parts) {
    this.tables = tables;
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.config = parts.config();
    this.warnings = parts.warnings();
    this.privateRows = parts.privateRows();
    this.typed = parts.typed();
  }

  /** Warns of names that differ from the settings. */
  public void reviewNames(Owners owners, Checkpoint checkpoint) throws SQLException {
    new NamePlanner(dialect, connection, config, owners)
        .warnings(checkpoint)
        .forEach(warnings::add);
  }

  /**
   * Warns of whatever the former owner of these collections' tables has kept current, and this
   * pipeline does not. A start reviews only the tables that the pipeline already has.
   */
  public void reviewInherited(Set<Namespace> collections, Owners owners, Checkpoint checkpoint)
      throws SQLException {
    Map<Namespace, String> tableNames = new HashMap<>(tables.known());
    tableNames.keySet().retainAll(collections);
    for (RelatedTables.Related each : noteCurrentRelated(tableNames)) {
      if (each.path().equals(RelatedTables.HISTORY)
          && dialect.metadata().exists(connection, each.name())) {
        warnings.unusedHistory(each.name());
      }
    }
    if (typed.isEmpty()) {
      Map<String, List<FieldColumn>> columns = new ColumnCatalog(dialect, connection).all();
      tableNames
          .values()
          .forEach(it -> warnings.withoutFieldColumns(it, columns.getOrDefault(it, List.of())));
    }
    reviewNames(owners, checkpoint);
  }

  /**
   * Records which child tables and histories the settings no longer ask for, and warns of such
   * child tables. Returns those that were current until this call.
   */
  private List<RelatedTables.Related> noteCurrentRelated(Map<Namespace, String> tableNames)
      throws SQLException {
    RelatedTables all = new RelatedTables(dialect, connection);
    Map<String, Namespace> byTable = new HashMap<>();
    tableNames.forEach((namespace, table) -> byTable.put(table, namespace));
    List<RelatedTables.Related> ended = new ArrayList<>();
    for (RelatedTables.Related each : all.all()) {
      Namespace namespace = byTable.get(each.table());
      if (namespace == null || isConfigured(each, namespace)) {
        continue;
      }
      if (each.isCurrent()) {
        all.setCurrent(each, false);
        ended.add(each);
      }
      if (!each.path().equals(RelatedTables.HISTORY)
          && dialect.metadata().exists(connection, each.name())) {
        warnings.unusedChildTable(each.name(), each.path());
      }
    }
    return ended;
  }

  private boolean isConfigured(RelatedTables.Related table, Namespace namespace) {
    return typed
        .map(it -> it.rules(namespace))
        .filter(it ->
            table.path().equals(RelatedTables.HISTORY)
                ? it.history()
                : it.childTables().contains(table.path()))
        .isPresent();
  }

  /**
   * Finds the columns that lack values because the settings have changed.
   *
   * @param before the rules of the last start
   * @param tableNames the tables of the pipeline's collections
   */
  public void settingsChanged(ColumnRules before, Map<Namespace, String> tableNames)
      throws SQLException {
    StatementQueue.of(connection)
        .together(
            tableNames.entrySet(),
            entry -> {
              if (typed.isPresent() && !tables.awaitsRecreation(entry.getKey())) {
                typed
                    .get()
                    .settingsChanged(entry.getKey(), entry.getValue(), before.of(entry.getKey()));
              }
            });
  }

  /** Returns the tables in which a field may have got another name because of a user's column. */
  public Set<String> tablesWithSubstitutes() throws SQLException {
    Map<String, List<FieldColumn>> all = new ColumnCatalog(dialect, connection).all();
    all.values().removeIf(columns -> columns.stream().noneMatch(SettingsReview::mayBeSubstitute));
    return all.keySet();
  }

  private static boolean mayBeSubstitute(FieldColumn column) {
    String name = column.name();
    return name.endsWith("_")
        && !column.field().endsWith("_")
        && !NewColumns.isMillraces(name.substring(0, name.length() - 1));
  }

  /** Warns of rows from before a field became private. */
  public void reviewPrivateRows(CopyState snapshots) throws SQLException {
    Map<Namespace, String> tableNames = tables.known();
    privateRows.reviewKept(tableNames, snapshots);
    if (typed.isPresent()) {
      privateRows.reviewHistories(tableNames);
    }
  }

  /** Whether there are child tables or histories, or the configuration asks for some. */
  public boolean hasRelatedTables() throws SQLException {
    return typed.isPresent()
        && (config.columns().rules().hasRelatedTables()
            || !new RelatedTables(dialect, connection).all().isEmpty());
  }

  /**
   * Creates the child tables and histories that were configured since the last start, and records
   * which ones are no longer configured.
   *
   * @param tableNames the tables of this pipeline; other pipelines may use the same schema
   */
  public void createRelatedTables(Map<Namespace, String> tableNames) throws SQLException {
    if (typed.isEmpty()) {
      return;
    }

    noteCurrentRelated(tableNames);
    Set<List<String>> named = new HashSet<>();
    new RelatedTables(dialect, connection)
        .all()
        .forEach(it -> named.add(List.of(it.table(), it.path())));
    List<Map.Entry<Namespace, String>> complete = new ArrayList<>();
    for (Map.Entry<Namespace, String> entry : tableNames.entrySet()) {
      FieldRules rules = typed.get().rules(entry.getKey());
      if (!rules.hasRelatedTables() || tables.awaitsRecreation(entry.getKey())) {
        continue;
      }
      String table = entry.getValue();
      if (rules.childTables().stream().allMatch(path -> named.contains(List.of(table, path)))
          && (!rules.history() || named.contains(List.of(table, RelatedTables.HISTORY)))) {
        complete.add(entry);
      } else {
        // This collection needs a new child table or history. Open it now, not interleaved with the
        // others below, because two new tables could then choose the same name.
        openIfWritable(entry.getKey(), table);
      }
    }
    StatementQueue.of(connection)
        .together(complete, entry -> openIfWritable(entry.getKey(), entry.getValue()));
  }

  /**
   * Opens the table, which creates its child tables and history. Skips a locked or unusable table:
   * the next write to it suspends the collection.
   */
  private void openIfWritable(Namespace namespace, String name) throws SQLException {
    if (dialect.metadata().optionalColumns(connection, name).isPresent()) {
      try {
        tables.table(namespace);
      } catch (MillraceException e) {
        if (!ExclusiveStatements.isCausedByLock(dialect, e)) {
          throw e;
        }
        tables.parts().warnings().add(Finding.warning(e.failure().code(), e.failure().message()));
      }
    }
  }
}
