package dev.millrace.sql;

import dev.millrace.table.ColumnType;
import java.util.Map;
import java.util.Set;

/**
 * The columns that a table is about to get.
 *
 * @param fields with the types that their values suggest, in the order of the columns
 * @param maps objects that turn out to be maps; they have a column already, or are among the fields
 * @param found all types that were seen, by field
 */
record ColumnPlan(
    Map<String, ColumnType> fields, Set<String> maps, Map<String, Set<ColumnType>> found) {
  static final ColumnPlan NONE = new ColumnPlan(Map.of(), Set.of(), Map.of());

  boolean isEmpty() {
    return fields.isEmpty() && maps.isEmpty();
  }
}
