package dev.millrace.writer.columns;

import dev.millrace.model.Namespace;
import dev.millrace.table.Cell;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import dev.millrace.table.RowFields;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes which fields have which columns in one table, as of the time when Millrace read the
 * table's definition. The table is either a collection's table, or a <em>child table</em>, which
 * has one row for each element of an array.
 *
 * <p>Millrace postpones a new column if it cannot alter the table now, for example because the
 * table is locked. The column is <em>waiting</em> until it is added, and <em>present</em> from then
 * on. It counts as <em>late</em> until it is both added and filled for the rows that were written
 * meanwhile.
 */
public final class TableColumns {
  private final Namespace namespace;
  private final String name;
  private final String prefix;
  private final FieldRules rules;
  private final List<FieldColumn> present;
  private final List<FieldColumn> waiting;
  private final Set<String> late;

  /**
   * All chosen columns, by field path. It includes the columns that a user has dropped, so that
   * Millrace does not create them again.
   */
  private final Map<String, FieldColumn> byField = new HashMap<>();

  private final List<FieldColumn> untyped;
  private final Set<String> maps = new HashSet<>();

  /** The paths of the objects that contain a field with a column, at any depth. */
  private final Set<String> objectsWithColumns = new HashSet<>();

  /**
   * Describes a table without postponed columns.
   *
   * @param prefix for a child table, the array's path and a dot; otherwise empty
   * @param entries Millrace's stored records of the columns that it has chosen for this table
   * @param names the names of the columns that exist in the database
   */
  public TableColumns(
      Namespace namespace,
      String name,
      String prefix,
      FieldRules rules,
      List<ColumnEntry> entries,
      Set<String> names) {
    this(namespace, name, prefix, rules, entries, names, Set.of());
  }

  /**
   * Describes a table with postponed columns.
   *
   * @param late the fields whose columns are not yet added or filled
   */
  public TableColumns(
      Namespace namespace,
      String name,
      String prefix,
      FieldRules rules,
      List<ColumnEntry> entries,
      Set<String> names,
      Set<String> late) {
    this.namespace = namespace;
    this.name = name;
    this.prefix = prefix;
    this.rules = rules;
    this.late = late;
    this.waiting =
        entries.stream()
            .map(ColumnEntry::column)
            .filter(it -> late.contains(it.field()) && !names.contains(it.name()))
            .toList();
    this.present =
        entries.stream().map(ColumnEntry::column).filter(it -> names.contains(it.name())).toList();
    this.untyped = presentAndWaiting().stream().filter(FieldColumn::isUntyped).toList();
    for (ColumnEntry entry : entries) {
      String field = entry.column().field();
      byField.put(field, entry.column());
      objectsWithColumns.addAll(FieldPaths.parents(field));
      if (entry.column().isMap()) {
        maps.add(field);
      }
    }
  }

  /** Describes a collection's table that has no columns for fields yet. */
  public static TableColumns none(Namespace namespace, String name, FieldRules rules) {
    return new TableColumns(namespace, name, "", rules, List.of(), Set.of());
  }

  /** Describes this table as if these columns had never been chosen. */
  TableColumns without(Collection<FieldColumn> columns) {
    List<ColumnEntry> others =
        byField.values().stream()
            .filter(it -> !columns.contains(it))
            .map(it -> new ColumnEntry(it, false, Optional.empty()))
            .toList();
    return new TableColumns(namespace, name, prefix, rules, others, Set.of());
  }

  /** Returns the columns whose types are still unknown, because their fields were always null. */
  List<FieldColumn> untyped() {
    return untyped;
  }

  /**
   * Returns the paths of the fields directly inside this object that have a column, or that contain
   * a field with a column.
   */
  Stream<String> fieldsInside(String object) {
    return Stream.concat(byField.keySet().stream(), objectsWithColumns.stream())
        .filter(it -> object.equals(FieldPaths.parent(it)));
  }

  public Namespace namespace() {
    return namespace;
  }

  public String name() {
    return name;
  }

  public FieldRules rules() {
    return rules;
  }

  public boolean isChildTable() {
    return !prefix.isEmpty();
  }

  /** Returns the field's path from the document's root, as the settings use it. */
  public String path(String field) {
    return prefix + field;
  }

  /**
   * Returns the rows that a document has in this table, each as a list of field values: one row in
   * a collection's table, or one row for each array element ({@code Item}) in a child table.
   */
  public Stream<List<Cell>> rowsOf(RowFields document) {
    return isChildTable()
        ? document.items().stream()
            .filter(item -> prefix.equals(item.array() + "."))
            .map(Item::cells)
        : Stream.of(document.cells());
  }

  /** Returns the chosen columns that exist in the database. Only these receive values. */
  public List<FieldColumn> present() {
    return present;
  }

  /** Returns the columns that could not be added yet. */
  public List<FieldColumn> waiting() {
    return waiting;
  }

  public List<FieldColumn> presentAndWaiting() {
    return Stream.concat(present.stream(), waiting.stream()).toList();
  }

  /** Whether the field's column is not yet added or not yet filled. */
  public boolean isLate(String field) {
    return late.contains(field);
  }

  public Optional<FieldColumn> column(String field) {
    return Optional.ofNullable(byField.get(field));
  }

  public boolean isEmpty() {
    return byField.isEmpty();
  }

  /**
   * Returns how many more columns {@code max_columns} allows. The extra column that stores the
   * {@code _id} as text is exempt from that limit.
   */
  public int room() {
    return Math.max(
        0,
        rules.maxColumns() - byField.size() + (byField.containsKey(FieldRules.ID_AS_TEXT) ? 1 : 0));
  }

  /**
   * Returns the paths of the fields that hold objects whose keys are data, such as user ids. One
   * column stores each such object whole.
   */
  public Set<String> maps() {
    return maps;
  }

  boolean isBesideId(String field) {
    return rules.isBesideId(path(field));
  }

  public boolean hasColumnsInside(String field) {
    return objectsWithColumns.contains(field);
  }

  /**
   * Whether a field has priority for a column: it is the {@code _id} or a part of it, or a setting
   * names it.
   */
  boolean isRequired(String field) {
    return rules.isNamed(path(field))
        || FieldRules.steps(path(field)).getFirst().equals(FieldRules.ID);
  }

  /**
   * Whether a field gets no column because it is inside one of these objects, each of which is
   * stored whole in one column. False for a field that a setting names, because such a field still
   * gets its own column.
   */
  boolean isInside(Set<String> objects, String field) {
    return !objects.isEmpty()
        && FieldPaths.parents(field).stream().anyMatch(objects::contains)
        && !rules.isNamed(path(field));
  }

  /**
   * For a field that has no column in the table, returns whether the stored documents may contain
   * it anyway. Usually they cannot, because a field gets a column when it first occurs. They can
   * if, for example, {@code max_columns} is reached or a user has dropped the column.
   */
  public boolean documentsMayContain(String field) {
    return room() == 0
        || field.equals(FieldRules.ID_AS_TEXT)
        || byField.containsKey(field)
        || isBesideId(field)
        || isInside(maps, field);
  }
}
