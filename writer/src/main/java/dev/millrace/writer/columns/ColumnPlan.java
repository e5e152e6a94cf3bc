package dev.millrace.writer.columns;

import dev.millrace.table.ColumnType;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The columns that a table is about to get.
 *
 * @param fields the fields in column order, each with the type that its values suggest
 * @param maps the paths of objects whose keys turn out to be data, such as user ids. One column
 *     stores each such object whole, instead of one column for each key. Either that column exists
 *     already, or the path is also in {@code fields}
 * @param found for each field, all types that its values had in the examined documents
 * @param fractions for each field with doubles or decimals, one such value as an example, from
 *     which a target can choose the SQL type of the column
 * @param untyped the fields whose types are still unknown, because all their values were null, and
 *     neither a setting nor the collection's validator gives a type
 */
public record ColumnPlan(
    Map<String, ColumnType> fields,
    Set<String> maps,
    Map<String, Set<ColumnType>> found,
    Map<String, Object> fractions,
    Set<String> untyped) {
  static final ColumnPlan NONE = new ColumnPlan(Map.of(), Set.of(), Map.of(), Set.of());

  ColumnPlan(
      Map<String, ColumnType> fields,
      Set<String> maps,
      Map<String, Set<ColumnType>> found,
      Set<String> untyped) {
    this(fields, maps, found, Map.of(), untyped);
  }

  /**
   * Returns the same columns, with {@link FieldColumn#isUntyped} set for those whose fields are in
   * {@code untyped}.
   */
  public List<FieldColumn> marked(List<FieldColumn> columns) {
    return columns.stream().map(it -> untyped.contains(it.field()) ? it.asUntyped() : it).toList();
  }

  public boolean isEmpty() {
    return fields.isEmpty() && maps.isEmpty();
  }
}
