package dev.millrace.sql.catalog;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Owners;
import dev.millrace.source.PrivateFields;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.RelatedTables.Related;
import dev.millrace.sql.state.TableNames;
import dev.millrace.sql.table.ChildTables;
import dev.millrace.sql.table.HistoryTable;
import dev.millrace.table.FieldRules;
import dev.millrace.table.NameWarnings;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.NewColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the tables and columns of a pipeline that have other names than the settings ask for. It
 * changes nothing and locks no table. For one use, inside the transaction that is open.
 */
public final class NamePlanner {
  private final Dialect dialect;
  private final Connection connection;
  private final TableOptions config;
  private final Owners owners;
  private final TableNames names;
  private final Map<Namespace, String> known;
  private final Map<String, List<FieldColumn>> columns;
  private final Map<String, List<Related>> related;

  private final SharedColumnNames shared;

  /** The names that tables have after the change. */
  private final Set<String> claimed;

  /** The present names of the tables that will be renamed. */
  private final Set<String> freed;

  public NamePlanner(Dialect dialect, Connection connection, TableOptions config, Owners owners)
      throws SQLException {
    this.dialect = dialect;
    this.connection = connection;
    this.config = config;
    this.owners = owners;
    this.names = new TableNames(dialect, connection, config.name());
    this.known = names.known();
    this.shared = new SharedColumnNames(config.columns().rules());
    this.columns = new ColumnCatalog(dialect, connection).all();
    RelatedTables stored = new RelatedTables(dialect, connection);
    this.related =
        stored.exists()
            ? stored.all().stream().collect(Collectors.groupingBy(Related::table))
            : Map.of();
    Comparator<String> order =
        dialect.isSameName("a", "A") ? String.CASE_INSENSITIVE_ORDER : Comparator.naturalOrder();
    this.claimed = new TreeSet<>(order);
    this.freed = new TreeSet<>(order);
  }

  List<Finding> warnings(Checkpoint checkpoint) throws SQLException {
    List<Finding> findings = new ArrayList<>();
    Map<String, String> tables = new HashMap<>();
    for (NameChange change : changes(checkpoint)) {
      String parent = known.getOrDefault(change.namespace(), change.table());
      Map<String, String> fields = new HashMap<>();
      change.columns().forEach((column, name) -> fields.put(column.name(), name));
      if (change.renamesTable()) {
        boolean isByTemplate = parent.equals(change.table()) || tables.containsKey(parent);
        (isByTemplate ? tables : fields).put(change.table(), change.next());
      }
      NameWarnings.columnsKept(change.table(), fields).ifPresent(findings::add);
    }
    NameWarnings.tablesKept(tables, NameWarnings.UPGRADE).ifPresent(findings::add);
    Map<Namespace, String> plain = new HashMap<>(known);
    // Ignore tables with custom names, which another pipeline may have chosen on purpose.
    plain
        .entrySet()
        .removeIf(it ->
            !it.getValue().equals(names.configured(it.getKey()))
                && !names.isSubstitute(it.getKey(), it.getValue()));
    findings.addAll(NameWarnings.shared(plain, names::configured, NameWarnings.UPGRADE));
    return findings;
  }

  /** Returns the renames. A collection's own table comes before its child tables and history. */
  public List<NameChange> changes(Checkpoint checkpoint) throws SQLException {
    Map<Namespace, String> own = own(checkpoint);
    Map<Namespace, String> next = tableNames(own);
    Map<Namespace, String> doubtful = new LinkedHashMap<>(own);
    doubtful
        .entrySet()
        .removeIf(it ->
            !next.containsKey(it.getKey())
                && !related.containsKey(it.getValue())
                && misnamed(it.getValue(), rules(it.getKey()), "").isEmpty());
    if (own.keySet().stream().map(Namespace::database).distinct().count() > 1) {
      own.forEach(this::shareLastingNames);
    }
    List<NameChange> changes = new ArrayList<>();
    StatementQueue.of(connection)
        .together(
            doubtful.entrySet(),
            entry -> {
              Namespace namespace = entry.getKey();
              String table = entry.getValue();
              NameChange parent =
                  new NameChange(
                      namespace,
                      table,
                      next.getOrDefault(namespace, table),
                      columnNames(namespace, table, ""));
              changes.add(parent);
              for (Related each : related.getOrDefault(table, List.of())) {
                changes.add(changeOf(each, parent));
              }
            });
    changes.removeIf(NameChange::isEmpty);
    return changes;
  }

  private FieldRules rules(Namespace namespace) {
    return config.columns().rules().of(namespace);
  }

  /**
   * Returns this pipeline's tables. With {@code snapshot: never} the checkpoint lists no
   * collections, so it returns the tables that the pipeline has claimed.
   */
  private Map<Namespace, String> own(Checkpoint checkpoint) throws SQLException {
    Map<Namespace, String> own = new LinkedHashMap<>(known);
    own.keySet().removeIf(PrivateFields::isTemporary);
    Set<Namespace> listed = checkpoint.copy().collections().keySet();
    own.keySet()
        .removeIf(it ->
            listed.isEmpty() ? !owners.isOwn(it) : !listed.contains(it) || owners.isForeign(it));
    return own;
  }

  /** Returns the next names of the tables that change. One can take the name that another frees. */
  private Map<Namespace, String> tableNames(Map<Namespace, String> own) throws SQLException {
    claimed.addAll(known.values());
    Map<Namespace, String> moving = new LinkedHashMap<>(own);
    moving
        .entrySet()
        .removeIf(it ->
            dialect.isSameName(it.getValue(), names.configured(it.getKey()))
                || (names.isSubstitute(it.getKey(), it.getValue())
                    && claimed.contains(names.configured(it.getKey()))));
    Set<Namespace> withheld = new HashSet<>();
    StatementQueue.of(connection)
        .together(
            moving.entrySet(),
            entry -> {
              String wanted = names.configured(entry.getKey());
              if (names.isWithheld(entry.getKey(), wanted)
                  || (names.isSubstitute(entry.getKey(), entry.getValue())
                      && dialect.metadata().exists(connection, wanted))) {
                withheld.add(entry.getKey());
              }
              if (dialect.metadata().exists(connection, entry.getValue())) {
                freed.add(entry.getValue());
              }
            });
    moving.values().retainAll(freed);
    claimed.removeAll(freed);
    Map<Namespace, String> next = new HashMap<>();
    for (Namespace namespace : moving.keySet()) {
      String wanted = names.configured(namespace);
      next.put(
          namespace,
          !withheld.contains(namespace) && claimed.add(wanted) ? wanted : substitute(namespace));
    }
    return next;
  }

  private String substitute(Namespace namespace) throws SQLException {
    String name = dialect.fitting(namespace.toString());
    while (names.isWithheld(namespace, name) || !claimed.add(name)) {
      name = dialect.fitting("_" + name);
    }
    return name;
  }

  private NameChange changeOf(Related table, NameChange parent) throws SQLException {
    FieldRules rules = rules(parent.namespace());
    boolean isHistory = table.path().equals(RelatedTables.HISTORY);
    String wanted =
        isHistory
            ? HistoryTable.wantedName(parent.next())
            : ChildTables.wantedName(parent.next(), table.path(), rules);
    return new NameChange(
        parent.namespace(),
        table.name(),
        relatedName(table.name(), wanted),
        isHistory
            ? historyNames(table.name(), parent)
            : columnNames(parent.namespace(), table.name(), table.path() + "."));
  }

  /**
   * Chooses the name of a child table or history. It keeps a numbered name that it got because the
   * plain one was taken.
   */
  private String relatedName(String present, String wanted) throws SQLException {
    String name = dialect.fitting(wanted);
    if (dialect.isSameName(present, name)
        || present.replaceFirst("_\\d+$", "").equals(wanted)
        || !dialect.metadata().exists(connection, present)) {
      return present;
    }
    for (int i = 2; !name.equals(present) && (isOccupied(name) || !claimed.add(name)); i++) {
      name = dialect.fitting(wanted + "_" + i);
    }
    return name;
  }

  private boolean isOccupied(String name) throws SQLException {
    return !freed.contains(name)
        && (dialect.metadata().exists(connection, name)
            || dialect.metadata().isNameBlocked(connection, name));
  }

  private List<FieldColumn> misnamed(String table, FieldRules rules, String prefix) {
    NewColumns naming = new NewColumns(dialect, rules, prefix);
    return columns.getOrDefault(table, List.of()).stream()
        .filter(it -> !naming.isAsConfigured(it) && !dialect.isFixedColumn(it.name()))
        .filter(
            it -> it.field().equals(FieldRules.ID_AS_TEXT) || rules.hasColumn(prefix + it.field()))
        .toList();
  }

  /** Notes the columns that keep their names, in a collection's table and its child tables. */
  private void shareLastingNames(Namespace namespace, String table) {
    Map<String, String> byPrefix = new HashMap<>(Map.of("", table));
    related.getOrDefault(table, List.of()).stream()
        .filter(it -> !it.path().equals(RelatedTables.HISTORY))
        .forEach(it -> byPrefix.put(it.path() + ".", it.name()));
    byPrefix.forEach((prefix, name) -> {
      List<FieldColumn> lasting = new ArrayList<>(columns.getOrDefault(name, List.of()));
      lasting.removeAll(misnamed(name, rules(namespace), prefix));
      lasting.forEach(it -> shared.add(namespace, prefix, it.field(), it.name()));
    });
  }

  private Map<FieldColumn, String> columnNames(Namespace namespace, String table, String prefix)
      throws SQLException {
    FieldRules rules = rules(namespace);
    return nextNames(
        table,
        misnamed(table, rules, prefix),
        (column, taken) -> {
          String name =
              new NewColumns(dialect, rules, prefix, shared.of(namespace, table, prefix))
                  .columns(Map.of(column.field(), column.type()), taken)
                  .getFirst()
                  .name();
          shared.add(namespace, prefix, column.field(), name);
          return name;
        });
  }

  /** Renames the history's columns to match the new names in the collection's table. */
  private Map<FieldColumn, String> historyNames(String history, NameChange parent)
      throws SQLException {
    Map<String, String> byField = new HashMap<>();
    parent.columns().forEach((column, name) -> byField.put(column.field(), name));
    return nextNames(
        history,
        columns.getOrDefault(history, List.of()).stream()
            .filter(it -> byField.containsKey(it.field()) && !dialect.isFixedColumn(it.name()))
            .toList(),
        (column, taken) ->
            HistoryTable.freeColumn(
                dialect, byField.getOrDefault(column.field(), column.name()), taken));
  }

  private interface Naming {
    String free(FieldColumn column, List<String> taken);
  }

  /**
   * Returns the new name of each column that changes. Skips columns that a user has dropped or
   * renamed.
   */
  private Map<FieldColumn, String> nextNames(
      String table, List<FieldColumn> candidates, Naming naming) throws SQLException {
    if (candidates.isEmpty() || !dialect.metadata().exists(connection, table)) {
      return Map.of();
    }
    List<String> present = dialect.metadata().columnNames(connection, table);
    List<FieldColumn> moving =
        candidates.stream().filter(it -> present.contains(it.name())).toList();
    List<String> taken = new ColumnCatalog(dialect, connection).takenNames(table);
    taken.removeAll(moving.stream().map(FieldColumn::name).toList());
    Map<FieldColumn, String> next = new LinkedHashMap<>();
    for (FieldColumn column : moving) {
      String name = naming.free(column, taken);
      taken.add(name);
      if (!name.equals(column.name())) {
        next.put(column, name);
      }
    }
    return next;
  }
}
