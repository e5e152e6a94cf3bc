package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.KeyRanges;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.ColumnNumbers;
import dev.millrace.sql.state.TypeNotes;
import dev.millrace.sql.state.UserTypes;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.ColumnEntry;
import dev.millrace.writer.columns.ColumnOrder;
import dev.millrace.writer.columns.ColumnPlan;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableColumns;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.TextIds;
import dev.millrace.writer.columns.TextValues;
import dev.millrace.writer.columns.ValuesAsText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reports columns whose values can differ from the documents. It runs when a table is
 * opened, gets columns, or gets rows.
 *
 * <p>Every method works inside the open transaction.
 */
public final class ColumnReview {
  private final Dialect dialect;
  private final Connection connection;
  private final ColumnOptions options;
  private final ColumnCatalog catalog;
  private final ColumnWarnings warnings;
  private final LateColumns late;
  private final ColumnRecovery recovery;
  private final DeclaredColumns declared;
  private final TypeWatch typeWatch;

  /** The tables that were already searched for ids that a join on {@code id} would miss. */
  private final Set<String> reviewedIds = new HashSet<>();

  ColumnReview(
      Dialect dialect,
      Connection connection,
      ColumnOptions options,
      ColumnWarnings warnings,
      LateColumns late,
      ColumnRecovery recovery,
      DeclaredColumns declared) {
    this.declared = declared;
    this.recovery = recovery;
    this.dialect = dialect;
    this.connection = connection;
    this.options = options;
    this.catalog = new ColumnCatalog(dialect, connection);
    this.warnings = warnings;
    this.late = late;
    this.typeWatch = new TypeWatch(new TypeNotes(dialect, connection));
  }

  ColumnRecovery recovery() {
    return recovery;
  }

  UntypedColumns untyped() {
    return new UntypedColumns(dialect, connection, late.postponed().exclusive(), warnings);
  }

  /**
   * Returns the columns whose computed defaults apply to a document without their field. A column
   * whose field has just become private is always written, or it would keep its clear values.
   */
  List<FieldColumn> leftToDefaults(TableColumns table) throws SQLException {
    List<FieldColumn> defaulted = having(table, FieldColumn::hasComputedDefault);
    List<String> paths = options.declared().privatePaths(table.namespace());
    if (defaulted.isEmpty() || paths.isEmpty()) {
      return defaulted;
    }
    Set<String> hidden = new PrivateColumns(dialect, connection, paths).newlyPrivate(table.name());
    return defaulted.stream().filter(it -> !hidden.contains(it.field())).toList();
  }

  boolean storesRest() {
    return options.storesRest();
  }

  LateColumns late() {
    return late;
  }

  TypeWatch typeWatch() {
    return typeWatch;
  }

  /**
   * Compares a table with {@code millrace_columns} and with the settings.
   *
   * @param prefix for a child table, the array's path and a dot; otherwise empty
   */
  TableColumns open(Namespace namespace, String name, String prefix) throws SQLException {
    FieldRules rules = options.rules().of(namespace);
    List<ColumnEntry> entries = catalog.entries(name);
    Map<String, String> types = dialect.metadata().columnTypes(connection, name);
    if (entries.isEmpty()) {
      TableColumns none = new TableColumns(namespace, name, prefix, rules, entries, types.keySet());
      if (recovery.recover(none, types)) {
        entries = catalog.entries(name);
        warnings.unfilled(none, "millrace_columns had no record of its columns");
      }
    }
    if (prefix.isEmpty()) {
      entries = declared.releaseExcluded(TableColumns.none(namespace, name, rules), entries);
    }
    entries = withUserTypes(name, entries, types);
    Set<String> lateFields =
        entries.stream().anyMatch(ColumnEntry::isMissing)
            ? late.postponed().claimFields(name)
            : Set.of();
    TableColumns table =
        new TableColumns(namespace, name, prefix, rules, entries, types.keySet(), lateFields);
    noteMissing(table, entries, types);
    List<String> unrecorded =
        new ArrayList<>(
            ColumnOrder.of(types.keySet()).map(ColumnOrder::original).orElse(List.of()));
    table.present().forEach(it -> unrecorded.remove(it.name()));
    warnings.replaced(
        table,
        having(
            table,
            it ->
                it.name().endsWith("_")
                    && unrecorded.contains(rules.columnName(it.field(), prefix))));
    if (!table.isChildTable()) {
      List<String> others = new ArrayList<>(types.keySet());
      others.removeAll(unrecorded);
      table.present().forEach(it -> others.remove(it.name()));
      declared.reviewUnused(table, others);
    }
    warnings.unused(
        table, having(table, it -> !rules.hasColumn(table.path(it.field()))), hasOnlyCopies(table));
    warnings.flattened(
        table,
        having(
            table,
            it ->
                it.type() == ColumnType.JSON
                    && !it.isMap()
                    && !it.isDeclared()
                    && table.hasColumnsInside(it.field())
                    && rules.flattens(table.path(it.field()))));
    warnings.notUpgraded(
        table,
        List.copyOf(
            new ConfiguredTypes(dialect, connection)
                .differing(table.present(), rules, prefix)
                .keySet()));
    warnings.altered(
        table,
        having(
            table,
            it -> isAltered(it, types.get(it.name())) && dialect.columnValues().mayRound(it)));
    return table;
  }

  private List<ColumnEntry> withUserTypes(
      String table, List<ColumnEntry> entries, Map<String, String> types) throws SQLException {
    List<FieldColumn> columns =
        new UserTypes(dialect, connection)
            .add(table, entries.stream().map(ColumnEntry::column).toList(), types);
    return IntStream.range(0, entries.size())
        .mapToObj(i ->
            new ColumnEntry(
                columns.get(i), entries.get(i).isMissing(), entries.get(i).privatePaths()))
        .toList();
  }

  /** Whether another program has changed the type of a column that Millrace chose. */
  private boolean isAltered(FieldColumn column, @Nullable String type) {
    return type != null
        && !column.isDeclared()
        && !dialect.columnValues().isDeclaredAs(column.type(), type);
  }

  private static List<FieldColumn> having(TableColumns table, Predicate<FieldColumn> condition) {
    return table.present().stream().filter(condition).toList();
  }

  private boolean hasOnlyCopies(TableColumns table) {
    return storesRest() && !table.isChildTable();
  }

  private void noteMissing(TableColumns table, List<ColumnEntry> entries, Map<String, String> types)
      throws SQLException {
    boolean hasOnlyCopies = hasOnlyCopies(table);
    List<FieldColumn> lost = new ArrayList<>();
    if (hasOnlyCopies) {
      lost.addAll(new ColumnNumbers(dialect, connection).record(table.name(), table.present()));
    }
    List<FieldColumn> missing = new ArrayList<>();
    List<FieldColumn> restored = new ArrayList<>();
    for (ColumnEntry entry : entries) {
      FieldColumn column = entry.column();
      if (table.isLate(column.field())) {
        continue;
      }
      String type = types.get(column.name());
      // A column of another type may have rounded its values, which is as bad as losing them.
      boolean isAltered = hasOnlyCopies && isAltered(column, type);
      boolean isMissing = type == null || isAltered;
      if (hasOnlyCopies && isMissing && !entry.isMissing() && !lost.contains(column)) {
        lost.add(column);
      }
      if (isMissing != entry.isMissing()) {
        catalog.setMissing(table.name(), column.field(), isMissing);
      }
      if (!isAltered
          && (isMissing || entry.isMissing())
          && table.rules().hasColumn(table.path(column.field()))) {
        (isMissing ? missing : restored).add(column);
      }
    }
    lost.removeIf(FieldColumn::isDeclared);
    warnings.missing(table, missing);
    if (!restored.isEmpty()) {
      warnings.unfilled(
          table, "columns were missing for a time (%s)".formatted(ColumnWarnings.names(restored)));
    }
    if (!lost.isEmpty()) {
      warnings.lost(
          table,
          "another program dropped, renamed or changed them (%s)"
              .formatted(ColumnWarnings.names(lost)));
    }
  }

  /**
   * Call it after new columns were added. Records which objects are stored whole, and warns of
   * fields that have values of several types.
   *
   * @param table the table before the change
   */
  void added(TableColumns table, ColumnPlan plan, List<FieldColumn> columns) throws SQLException {
    if (table.isEmpty()) {
      reviewedIds.add(table.name());
    }
    for (String map : plan.maps()) {
      catalog.setMap(table.name(), map);
      if (table.hasColumnsInside(map)) {
        warnings.unfilled(table, "the flattened object %s is a map".formatted(table.path(map)));
      }
    }
    new PrivateColumns(dialect, connection, options.declared().privatePaths(table.namespace()))
        .added(table, columns);
    for (FieldColumn column : columns) {
      Set<ColumnType> found = plan.found().getOrDefault(column.field(), Set.of());
      // A setting or a namesake has chosen this column for text. A row that it cannot read warns.
      boolean readsText = found.equals(Set.of(ColumnType.TEXT)) && TextValues.areReadBy(column);
      found.stream()
          .filter(type -> type != column.type() && !column.isDeclared() && !readsText)
          .forEach(type -> otherType(table, column, type));
      if (column.field().equals(FieldRules.ID) && !ColumnType.TEXT.accepts(column.type())) {
        table
            .column(FieldRules.ID_AS_TEXT)
            .ifPresent(text -> warnings.idsMoved(table, text, column));
      }
      if (column.type() == ColumnType.JSON
          && table.hasColumnsInside(column.field())
          && !table.rules().flattens(table.path(column.field()))) {
        warnings.unfilled(
            table, "column %s is new for an object that was flattened".formatted(column.name()));
      }
    }
  }

  /** Reports the values that did not fit since the last call. */
  void written(TableColumns table, FieldValues values, Map<String, Row> rows) throws SQLException {
    warnings.counts().written(table, values, rows);
    typeWatch.written(table, rows);
    for (FieldValues.Problem problem : values.takeProblems()) {
      switch (problem) {
        case FieldValues.OtherType it -> {
          otherType(table, it.column(), it.found());
          typeWatch.otherType(table, it.column());
        }
        case FieldValues.NotStorable it when it.column().userType() != null ->
            warnings.notConvertible(table, it.column());
        case FieldValues.NotStorable it ->
            warnings.mismatch(table, it.column(), it.column().type());
        case FieldValues.TooWide it -> warnings.tooWide(table);
      }
    }
  }

  private void otherType(TableColumns table, FieldColumn column, ColumnType found) {
    if (!column.type().accepts(found)) {
      warnings.mismatch(table, column, found);
    } else if (!typeWatch.acceptsOtherTypes(table, column)
        && ValuesAsText.misleads(column, found, table.rules(), table.path(column.field()))) {
      warnings.storedAsText(table, column, found);
    }
  }

  /**
   * Warns if a join on {@code id} would miss one of these rows. Also checks the table's stored
   * rows, but only once.
   */
  void idsWritten(TableColumns table, Collection<String> ids) throws SQLException {
    if (TextIds.areNeededFor(table, ids)
        || (reviewedIds.add(table.name()) && hasUnjoinableIds(table, dialect, connection))) {
      warnings.idsDoNotJoin(table);
    }
  }

  /**
   * Requests a snapshot if rows that were copied between these tables can lack values. Only the
   * columns of {@code from} are copied; the documents supply only the values that are converted.
   */
  public void copied(TableColumns from, TableColumns to) throws SQLException {
    late.copied(from, to);
    Map<String, ColumnType> sourceTypes = new HashMap<>();
    from.presentAndWaiting().forEach(column -> sourceTypes.put(column.field(), column.type()));
    String source = dialect.quoted(from.name());
    boolean lacksIds =
        TextIds.belongInFirstColumn(to.present()) && !TextIds.belongInFirstColumn(from.present());
    List<FieldColumn> lacking =
        having(
            to,
            it ->
                isConvertedIn(from, it.field())
                    || (!sourceTypes.containsKey(it.field())
                        && from.documentsMayContain(it.field()))
                    || (it.field().equals(FieldRules.ID) && lacksIds)
                    || (it.isMap()
                        && !from.maps().contains(it.field())
                        && from.hasColumnsInside(it.field())));
    List<FieldColumn> converted =
        to.presentAndWaiting().stream()
            // The documents supply converted values, but have binary data only as text.
            .filter(it -> it.userType() == null || it.valueType() == ColumnType.BINARY)
            .filter(it -> sourceTypes.getOrDefault(it.field(), it.type()) != it.type())
            .filter(it -> from.column(it.field()).filter(FieldColumn::isUntyped).isEmpty())
            .toList();
    // A conversion can lose values: text and JSON do not show their original type, and a mismatched
    // value is stored as NULL.
    if (lacking.isEmpty()
        && !converted.isEmpty()
        && (converted.stream()
                .map(it -> sourceTypes.getOrDefault(it.field(), it.type()))
                .anyMatch(type -> type.accepts(ColumnType.TEXT))
            || new KeyRanges(connection, dialect, from.name())
                .hasRowWhere(TableShape.MISMATCHES + " IS NOT NULL"))) {
      lacking = converted;
    }
    if (!lacking.isEmpty() && TableRows.hasRowWhere(connection, source, TableRows.ALL)) {
      warnings.unfilled(
          to,
          "its rows come from a table with other columns (%s)"
              .formatted(ColumnWarnings.names(lacking)));
    }
  }

  /** Neither a converted column nor the document shows which BSON type a value had. */
  private static boolean isConvertedIn(TableColumns table, String field) {
    return table.column(field).map(FieldColumn::userType).isPresent();
  }

  /** Whether a join on {@code id} would miss a stored row. Reads ranges of the primary key. */
  public static boolean hasUnjoinableIds(TableColumns table, Dialect dialect, Connection connection)
      throws SQLException {
    String ranges =
        TextIds.unjoinable(table).stream()
            .map(it ->
                "SELECT 1 FROM %s WHERE id >= '%s' AND id < '%s#'"
                    .formatted(dialect.quoted(table.name()), it, it.substring(0, it.length() - 1)))
            .collect(Collectors.joining(" UNION ALL "));
    return !ranges.isEmpty() && Queries.any(connection, ranges + " LIMIT 1");
  }
}
