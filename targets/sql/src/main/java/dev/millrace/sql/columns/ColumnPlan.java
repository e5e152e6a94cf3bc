package dev.millrace.sql.columns;

import dev.millrace.table.ColumnType;
import java.util.Map;
import java.util.Set;

/**
 * The columns that a table is about to get.
 *
 * @param fields the fields in column order, each with the type that its values suggest
 * @param maps the objects whose keys turn out to be data, so that they are stored whole. Each has a
 *     column already, or is among the fields
 * @param found all types that were seen, by field
 * @param fractions for each field with doubles or decimals, one of them
 */
public record ColumnPlan(
    Map<String, ColumnType> fields,
    Set<String> maps,
    Map<String, Set<ColumnType>> found,
    Map<String, Object> fractions) {
  static final ColumnPlan NONE = new ColumnPlan(Map.of(), Set.of(), Map.of());

  ColumnPlan(Map<String, ColumnType> fields, Set<String> maps, Map<String, Set<ColumnType>> found) {
    this(fields, maps, found, Map.of());
  }

  public boolean isEmpty() {
    return fields.isEmpty() && maps.isEmpty();
  }
}
