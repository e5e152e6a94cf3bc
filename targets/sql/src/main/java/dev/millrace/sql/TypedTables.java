package dev.millrace.sql;

import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates tables that have columns for the fields of documents, and adds columns to them.
 *
 * <p>Every method works inside the transaction that is open.
 */
final class TypedTables {
  private static final Logger LOG = LoggerFactory.getLogger(TypedTables.class);

  private final String database;
  private final Dialect dialect;
  private final Connection connection;
  private final ColumnRules rules;
  private final DeclaredTypes declared;
  private final boolean softDeletes;
  private final ColumnCatalog catalog;
  private final TableNames names;

  /** Collections with more fields than columns, of which a warning was logged. */
  private final Set<Namespace> full = new HashSet<>();

  TypedTables(
      Database database,
      Connection connection,
      ColumnOptions options,
      boolean softDeletes,
      TableNames names) {
    this.database = database.name();
    this.dialect = database.dialect();
    this.connection = connection;
    this.rules = options.rules();
    this.declared = options.declared();
    this.softDeletes = softDeletes;
    this.catalog = new ColumnCatalog(dialect, connection);
    this.names = names;
  }

  /** Creates the tables with the names of columns and of related tables. */
  void create() throws SQLException {
    catalog.create();
    new RelatedTables(dialect, connection).create();
  }

  FieldRules rules(Namespace namespace) {
    return rules.of(namespace);
  }

  /** The columns for fields that a table has, without those that a person dropped. */
  List<FieldColumn> columns(String table) throws SQLException {
    return catalog.present(table);
  }

  /** All columns that Millrace made beside those of each table of documents. */
  List<String> ownColumns(String table) throws SQLException {
    List<String> own = new ArrayList<>(List.of(TableShape.CHANGED_AT, TableShape.MISMATCHES));
    catalog.of(table).forEach(column -> own.add(column.name()));
    return own;
  }

  /** Makes a collection's table, with columns for the fields that are known of it. */
  void make(Namespace namespace, String table, Map<String, ColumnType> fields) throws SQLException {
    Map<String, ColumnType> wanted = limited(namespace, table, new LinkedHashMap<>(fields), 0);
    List<FieldColumn> columns =
        wanted.isEmpty() ? List.of() : columns(namespace, wanted, List.of());
    make(table, columns);
    indexKey(table, rules(namespace), columns);
  }

  /**
   * Columns for fields, in their order.
   *
   * @param taken names that the table has columns of already
   */
  private List<FieldColumn> columns(
      Namespace namespace, Map<String, ColumnType> fields, Collection<String> taken) {
    declared
        .of(namespace)
        .forEach((field, type) -> fields.replace(FieldRules.escaped(field), type));
    return new NewColumns(dialect, rules(namespace), "").columns(fields, taken);
  }

  private void make(String table, List<FieldColumn> columns) throws SQLException {
    List<String> definitions = new ArrayList<>();
    definitions.add(dialect.keyColumn());
    columns.forEach(column -> definitions.add(catalog.definition(column)));
    definitions.add(dialect.documentColumn());
    definitions.add(changeTimeColumn());
    if (softDeletes) {
      definitions.add("deleted_at " + dialect.instantType());
    }
    definitions.add(mismatchesColumn());
    definitions.add(dialect.versionColumn());
    Queries.execute(
        connection,
        "CREATE TABLE %s (%s)".formatted(dialect.quoted(table), String.join(", ", definitions)));
    Queries.execute(
        connection, dialect.indexing(connection, table, List.of(TableShape.CHANGED_AT)));
    catalog.remove(table);
    catalog.add(table, columns, 0);
  }

  private String changeTimeColumn() {
    return TableShape.CHANGED_AT + " " + dialect.instantType();
  }

  private String mismatchesColumn() {
    return TableShape.MISMATCHES + " " + dialect.columnValues().mismatchesType();
  }

  /** To a table that another program made, or an older pipeline. */
  void addOwnColumns(String table) throws SQLException {
    if (!dialect.hasColumn(connection, table, TableShape.CHANGED_AT)) {
      if (columns(table).isEmpty()) {
        // What is noted is of another table, which a person replaced.
        catalog.remove(table);
      }
      executeAll(dialect.adding(table, List.of(changeTimeColumn())));
      Queries.execute(
          connection, dialect.indexing(connection, table, List.of(TableShape.CHANGED_AT)));
    }
    if (!dialect.hasColumn(connection, table, TableShape.MISMATCHES)) {
      executeAll(dialect.adding(table, List.of(mismatchesColumn())));
    }
  }

  /** Whether no new field of the collection can have a column. */
  boolean isFull(Namespace namespace, int columns) {
    return full.contains(namespace) && columns >= rules(namespace).maxColumns();
  }

  /**
   * Those of these fields that can have a column: not those whose columns a person dropped, and not
   * more than there is room for.
   */
  Map<String, ColumnType> addable(Namespace namespace, String table, Map<String, ColumnType> fields)
      throws SQLException {
    return limited(namespace, table, catalog.missing(table, fields), catalog.of(table).size());
  }

  private Map<String, ColumnType> limited(
      Namespace namespace, String table, Map<String, ColumnType> added, int columns) {
    if (NewColumns.limit(added, columns, rules(namespace).maxColumns())) {
      warnOfManyFields(namespace, table);
    }
    return added;
  }

  private void warnOfManyFields(Namespace namespace, String table) {
    if (full.add(namespace)) {
      LOG.warn(
          "{}: {}: documents of {} have more than {} different fields, probably because values such as ids are used as names of fields. Table {} gets no more columns; the column `document` has all fields",
          dialect.code("FIELDS"),
          database,
          namespace,
          rules(namespace).maxColumns(),
          table);
    }
  }

  /**
   * Adds columns.
   *
   * @param isUnused whether the table can be made again, to have its columns in the fields' order
   */
  void add(Namespace namespace, String table, Map<String, ColumnType> fields, boolean isUnused)
      throws SQLException {
    // A reader who waits for this lock lets nobody else read meanwhile.
    Queries.execute(connection, dialect.waitingBriefly());
    List<FieldColumn> columns;
    if (isUnused && catalog.of(table).isEmpty()) {
      columns = columns(namespace, fields, List.of());
      Queries.execute(connection, "DROP TABLE " + dialect.quoted(table));
      make(table, columns);
    } else {
      columns = columns(namespace, fields, dialect.columnNames(connection, table));
      catalog.extend(table, columns);
    }
    indexKey(table, rules(namespace), columns);
  }

  /** As soon as the last one of the columns for an {@code _id}'s fields is there. */
  private void indexKey(String table, FieldRules rules, List<FieldColumn> added)
      throws SQLException {
    List<String> paths = rules.keyPaths();
    if (added.stream().noneMatch(column -> paths.contains(column.field()))) {
      return;
    }
    Map<String, String> byPath = new LinkedHashMap<>();
    columns(table).forEach(column -> byPath.put(column.field(), column.name()));
    if (byPath.keySet().containsAll(paths)) {
      Queries.execute(
          connection,
          dialect.indexing(connection, table, paths.stream().map(byPath::get).toList()));
    }
  }

  /** The statements that give a table of documents alone columns for these fields. */
  List<String> upgrading(Namespace namespace, String table, Map<String, ColumnType> fields)
      throws SQLException {
    NewColumns.limit(fields, 0, rules(namespace).maxColumns());
    List<String> columns = new ArrayList<>(List.of(changeTimeColumn(), mismatchesColumn()));
    new NewColumns(dialect, rules(namespace), "")
        .columns(fields, dialect.columnNames(connection, table))
        .forEach(column -> columns.add(catalog.definition(column)));
    List<String> statements = new ArrayList<>(dialect.adding(table, columns));
    statements.add(dialect.indexing(connection, table, List.of(TableShape.CHANGED_AT)));
    return statements;
  }

  /** The table is gone. */
  void forget(String table) throws SQLException {
    catalog.remove(table);
  }

  void rename(String table, String name) throws SQLException {
    catalog.rename(table, name);
  }

  /** Notes which child tables and histories the rules do not ask for, so that they grow old. */
  void noteCurrentRelated(Map<Namespace, String> tables) throws SQLException {
    Map<String, FieldRules> byTable = new HashMap<>();
    tables.forEach((namespace, table) -> byTable.put(table, rules(namespace)));
    RelatedTables all = new RelatedTables(dialect, connection);
    for (RelatedTables.Related each : all.all()) {
      FieldRules its = byTable.get(each.table());
      if (its != null
          && each.isCurrent()
          && !(each.path().equals(RelatedTables.HISTORY)
              ? its.history()
              : its.childTables().contains(each.path()))) {
        all.setCurrent(each, false);
      }
    }
  }

  /** What follows each change of a collection's rows; empty if the rules ask for nothing. */
  List<RelatedRows> related(Namespace namespace, TableShape shape) throws SQLException {
    FieldRules its = rules(namespace);
    List<RelatedRows> found = new ArrayList<>();
    if (!its.childTables().isEmpty()) {
      found.add(new ChildTables(connection, dialect, shape, its, names));
    }
    if (its.history()) {
      found.add(new HistoryTable(connection, dialect, shape, names));
    }
    return found;
  }

  private void executeAll(List<String> statements) throws SQLException {
    for (String statement : statements) {
      Queries.execute(connection, statement);
    }
  }
}
