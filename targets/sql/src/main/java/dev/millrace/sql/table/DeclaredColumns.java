package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.UserTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableOptions;
import dev.millrace.writer.columns.ColumnEntry;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldPaths;
import dev.millrace.writer.columns.Layout;
import dev.millrace.writer.columns.NewColumns;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Gives fields the columns that a user has declared for them. A field gets the column of its name
 * when it first appears, unless that column has values of its own.
 *
 * <p>Every method works inside the open transaction.
 */
public final class DeclaredColumns {
  private static final String DELETED_AT = "deleted_at";

  private final Dialect dialect;
  private final Connection connection;
  private final DeclaredTables tables;
  private final ColumnCatalog catalog;
  private final ColumnEvidence evidence;
  private final ColumnWarnings warnings;
  private final TableOptions config;

  DeclaredColumns(DeclaredTables tables, TableOptions config, ColumnWarnings warnings) {
    this.dialect = tables.dialect();
    this.connection = tables.connection();
    this.tables = tables;
    this.catalog = new ColumnCatalog(dialect, connection);
    this.evidence = new ColumnEvidence(dialect, connection, config);
    this.warnings = warnings;
    this.config = config;
  }

  /**
   * Records and returns the declared columns of new fields.
   *
   * @param fields the fields that have no column yet
   */
  List<FieldColumn> claim(TableColumns table, Set<String> fields) throws SQLException {
    boolean isUsers = tables.isUsers(table.name());
    if (isUsers) {
      tables.requireTextKey(table.name());
    }
    // In a table of Millrace, only a type in the settings shows that a column is meant for a field.
    Set<String> candidates = isUsers ? withWholeValues(table, fields) : withSqlTypes(table, fields);
    if (candidates.isEmpty() || hasRowWhere(table, TableShape.CHANGED_AT + " IS NULL")) {
      // Rows without that time are another program's, and so are the table's columns.
      return List.of();
    }
    List<ColumnDefinition> spare = new ArrayList<>(tables.spareColumns(table.name()));
    NewColumns naming = new NewColumns(dialect, table.rules(), "");
    List<FieldColumn> claimed = new ArrayList<>();
    for (String field : candidates) {
      String name = naming.plainName(field);
      Optional<ColumnDefinition> column =
          spare.stream().filter(it -> dialect.isSameName(it.name(), name)).findFirst();
      if (column.isEmpty()) {
        continue;
      }
      if (mayWrite(table, field, column.get(), !fields.contains(field))) {
        spare.remove(column.get());
        claimed.add(of(field, column.get()));
      } else if (fields.contains(field)) {
        warnings.ownValuesKept(table, column.get().name());
      }
    }
    if (!claimed.isEmpty()) {
      catalog.add(table.name(), claimed, catalog.of(table.name()).size());
    }
    return claimed;
  }

  /** Returns the record for a field in a declared column. */
  public static FieldColumn of(String field, ColumnDefinition column) {
    return new FieldColumn(field, column.name(), column.conversion().valueType()).asDeclared();
  }

  private static Set<String> withSqlTypes(TableColumns table, Set<String> fields) {
    Set<String> typed = new LinkedHashSet<>(fields);
    typed.retainAll(table.rules().sqlTypes().keySet());
    return typed;
  }

  /**
   * Adds the values that get no column in Millrace's own tables, but for which users declare one:
   * the flattened objects around these fields, and an {@code _id} that the key holds.
   */
  private static Set<String> withWholeValues(TableColumns table, Set<String> fields) {
    Set<String> all = new LinkedHashSet<>(fields);
    fields.forEach(field -> all.addAll(FieldPaths.parents(field)));
    all.removeIf(it -> !fields.contains(it) && !table.rules().hasColumn(it));
    if (table.rules().hasColumn(FieldRules.ID)) {
      all.add(FieldRules.ID_AS_TEXT);
    }
    all.removeIf(it -> table.column(it).isPresent());
    return all;
  }

  /**
   * Whether the column has no values, or only the field's. It has these if Millrace wrote it before
   * its records were lost.
   *
   * @param mayBeInOlderRows whether documents with the field may have been written already
   */
  private boolean mayWrite(
      TableColumns table, String field, ColumnDefinition column, boolean mayBeInOlderRows)
      throws SQLException {
    boolean hasValues = tables.hasValues(table.name(), column);
    if (hasValues
        && !evidence.hasValuesOf(
            table,
            new UserTypes(dialect, connection).typed(of(field, column), column),
            tables.hasValueSql(column))) {
      return false;
    }
    if (hasValues || (mayBeInOlderRows && hasRowWhere(table, TableRows.ALL))) {
      warnings.unfilled(table, "column %s had no field".formatted(column.name()));
    }
    return true;
  }

  private boolean hasRowWhere(TableColumns table, String condition) throws SQLException {
    return TableRows.hasRowWhere(connection, dialect.quoted(table.name()), condition);
  }

  /**
   * Returns declared columns to the user if the settings give their fields no columns any more. The
   * column of a private field stays Millrace's, so that a snapshot removes its clear values.
   *
   * @return the entries that remain
   */
  List<ColumnEntry> releaseExcluded(TableColumns table, List<ColumnEntry> entries)
      throws SQLException {
    List<FieldColumn> released =
        entries.stream()
            .map(ColumnEntry::column)
            .filter(it ->
                it.isDeclared() && !table.rules().hasColumn(it.field()) && !isPrivate(table, it))
            .toList();
    if (!released.isEmpty()) {
      catalog.remove(table.name(), released);
      warnings.released(table, released);
    }
    return entries.stream().filter(it -> !released.contains(it.column())).toList();
  }

  private boolean isPrivate(TableColumns table, FieldColumn column) {
    return config.columns().declared().privatePaths(table.namespace()).stream()
        .anyMatch(it -> FieldPaths.overlaps(column.field(), it));
  }

  /** Returns the recorded columns for fields, without those that a user's table has declared. */
  List<FieldColumn> addedByMillrace(String table) throws SQLException {
    List<FieldColumn> recorded = catalog.of(table);
    return recorded.stream().anyMatch(FieldColumn::isDeclared) && tables.isUsers(table)
        ? recorded.stream().filter(it -> !it.isDeclared()).toList()
        : recorded;
  }

  /**
   * Call it before a table is dropped for another one of its name. Warns if a user has created it.
   */
  public void replacing(String table) throws SQLException {
    if (tables.isUsers(table)) {
      warnings.tableReplaced(table);
    }
  }

  /** As {@link LateColumns#dropUnused}, and warns if a user had created the table. */
  boolean replace(String table, LateColumns late) throws SQLException {
    boolean isUsers = tables.isUsers(table);
    boolean isDropped = late.dropUnused(table);
    if (isDropped && isUsers) {
      warnings.tableReplaced(table);
    }
    return isDropped;
  }

  /** Returns the reader for the values that a copy of rows cannot take from their columns. */
  public OriginalValues originalValues(Namespace namespace, TableShape from, TableShape to)
      throws SQLException {
    Set<String> fields = OriginalValues.fields(from, to);
    // The format of the documents matters only if one of them is read.
    Layout layout = fields.isEmpty() ? Layout.TYPED : tables.layout();
    return new OriginalValues(namespace, fields, to, new DocumentCells(config, layout));
  }

  /**
   * Warns of each unused column that has the name of a field whose values are in another column.
   *
   * @param columns the names of the table's columns that store no field
   */
  void reviewUnused(TableColumns table, Collection<String> columns) throws SQLException {
    if (columns.contains(DELETED_AT) && !config.softDeletes()) {
      for (FieldColumn column : table.present()) {
        if (column.name().equals(DELETED_AT + "_")
            && !column.isDeclared()
            && tables.isUsers(table.name())) {
          warnings.deletedAtUnused(table, column);
        }
      }
    }
    for (String name : columns) {
      Optional<FieldColumn> twin =
          NewColumns.isMillraces(name)
              ? Optional.empty()
              : twinOf(dialect, name, table.present(), table.rules());
      if (twin.isEmpty()) {
        continue;
      }
      for (ColumnDefinition spare : tables.spareColumns(table.name())) {
        if (spare.name().equals(name) && tables.looksUnused(table.name(), spare)) {
          warnings.unusedBeside(table, name, twin.get());
        }
      }
    }
  }

  /** Returns the column of the field that the settings would give a column of this name. */
  public static Optional<FieldColumn> twinOf(
      Dialect dialect, String name, List<FieldColumn> columns, FieldRules rules) {
    NewColumns naming = new NewColumns(dialect, rules, "");
    return columns.stream()
        .filter(it -> !it.isDeclared() && rules.hasColumn(it.field()))
        .filter(it -> dialect.isSameName(naming.plainName(it.field()), name))
        .findFirst();
  }
}
