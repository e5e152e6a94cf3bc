package dev.millrace.writer.columns;

import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Chooses which fields of the documents get columns, and the columns' names and types, for a target
 * that is not a SQL database. It follows the same rules as the SQL targets. Not thread-safe.
 */
public final class ColumnChooser {
  private final ColumnNames names;
  private final ColumnOptions options;
  private final BiConsumer<String, String> warnings;
  private final ColumnPlanner planner;

  /**
   * How a table's columns must change.
   *
   * @param added the columns to add
   * @param maps the paths of objects whose keys turn out to be data, such as user ids. One column
   *     stores each such object whole
   * @param needsSnapshot whether a new snapshot must rewrite the stored rows. That is so if an
   *     object in {@code maps} had a column for each key until now, because the stored rows then
   *     have no value in the column for the whole object
   */
  public record Choice(List<FieldColumn> added, Set<String> maps, boolean needsSnapshot) {
    public boolean isEmpty() {
      return added.isEmpty() && maps.isEmpty();
    }
  }

  /**
   * @param warnings receives the last part of a warning's code ({@code FIELDS} or {@code JOIN}),
   *     and the warning's message. It can receive the same warning several times
   */
  public ColumnChooser(
      ColumnNames names, ColumnOptions options, BiConsumer<String, String> warnings) {
    this.names = names;
    this.options = options;
    this.warnings = warnings;
    this.planner = new ColumnPlanner(names, options, message -> warnings.accept("FIELDS", message));
  }

  /**
   * Chooses columns for the fields of these rows.
   *
   * @param fieldColumns the columns that were chosen earlier, even if a user has since dropped them
   * @param takenNames the names of all columns of the table
   * @param rows the field values of each row, by its key
   * @param replacesAll whether the table is empty, or a snapshot will replace all its rows
   * @param others the tables of this collection's name in other databases, the oldest first. They
   *     are needed only if there is a new column
   */
  public Choice choose(
      Namespace collection,
      String table,
      List<FieldColumn> fieldColumns,
      Set<String> takenNames,
      Map<String, List<Cell>> rows,
      boolean replacesAll,
      Supplier<List<NamesakeColumns.Table>> others) {
    FieldRules rules = options.rules().of(collection);
    TableColumns columns = columns(collection, table, fieldColumns, takenNames);
    List<List<Cell>> cells = List.copyOf(rows.values());
    ColumnPlan own = planner.plan(columns, cells, replacesAll);
    NamesakeColumns namesakes =
        own.fields().isEmpty() ? NamesakeColumns.NONE : new NamesakeColumns(columns, others.get());
    ColumnPlan plan = namesakes.applyTo(own, columns, planner.examined(columns, cells));
    Map<String, ColumnType> fields = new LinkedHashMap<>(plan.fields());
    fieldColumns.forEach(it -> fields.remove(it.field()));
    // The column id stores some keys in quotes or as JSON, for example the string "7", to
    // distinguish it from the number 7. A join on id misses such rows. Warn if no other column has
    // their plain _id.
    boolean joinOnIdMissesRows = fields.isEmpty() && TextIds.areNeededFor(columns, rows.keySet());
    if (joinOnIdMissesRows) {
      warnings.accept("JOIN", TextIds.warning(columns));
    }
    List<FieldColumn> added =
        fields.isEmpty()
            ? List.of()
            : new NewColumns(names, rules, "", namesakes)
                .columns(fields, options.declared().of(collection), takenNames);
    // plan.marked flags the columns whose types are unknown, because all their values were null.
    return new Choice(
        plan.marked(added),
        plan.maps(),
        !replacesAll && plan.maps().stream().anyMatch(columns::hasColumnsInside));
  }

  private TableColumns columns(
      Namespace collection, String table, List<FieldColumn> fieldColumns, Set<String> takenNames) {
    List<ColumnEntry> entries =
        fieldColumns.stream().map(it -> new ColumnEntry(it, false, Optional.empty())).toList();
    return new TableColumns(
        collection, table, "", options.rules().of(collection), entries, takenNames);
  }

  /**
   * Chooses types for the columns that get their first non-null values in these rows: see {@link
   * ColumnPlanner#firstTypes}. The parameters are those of {@link #choose}.
   */
  public Map<FieldColumn, Optional<ColumnType>> firstTypes(
      Namespace collection,
      String table,
      List<FieldColumn> fieldColumns,
      Set<String> takenNames,
      Map<String, List<Cell>> rows) {
    return planner.firstTypes(
        columns(collection, table, fieldColumns, takenNames), List.copyOf(rows.values()));
  }

  /** Returns the name that a new column for this field would get, avoiding the taken names. */
  public static String name(
      ColumnNames names, FieldRules rules, String field, Set<String> takenNames) {
    return new NewColumns(names, rules, "")
        .columns(Map.of(field, ColumnType.TEXT), takenNames)
        .getFirst()
        .name();
  }

  /** Whether a field is private, is inside a private one, or contains one. */
  public boolean isPrivate(Namespace collection, String field) {
    return options.declared().privatePaths(collection).stream()
        .anyMatch(path -> FieldPaths.overlaps(field, path));
  }

  /**
   * Returns the random sample of the collection's documents that {@link #choose} considers in
   * addition to the rows.
   */
  public List<RawValue> sample(Namespace collection) {
    return planner.sample(collection);
  }

  /**
   * Discards the cached sample of a collection that was dropped, because a new collection of the
   * same name will have other documents.
   */
  public void dropped(Namespace collection) {
    planner.dropped(collection);
  }

  /**
   * Returns, as JSON, the settings that decide which fields have which columns. Comparing two
   * results shows whether these settings have changed.
   */
  public static String describe(FieldRules rules) {
    return StoredRules.write(rules).toJson();
  }
}
