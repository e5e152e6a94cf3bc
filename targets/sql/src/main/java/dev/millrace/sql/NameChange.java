package dev.millrace.sql;

import dev.millrace.model.Namespace;
import java.util.Map;

/**
 * The names that the settings ask for in a collection's table, a child table or a history.
 *
 * @param next the table's name afterwards, which can be the same
 * @param columns those that change, each with its next name
 */
record NameChange(
    Namespace namespace, String table, String next, Map<FieldColumn, String> columns) {
  boolean renamesTable() {
    return !table.equals(next);
  }

  boolean isEmpty() {
    return !renamesTable() && columns.isEmpty();
  }
}
