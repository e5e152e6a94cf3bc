package dev.millrace.targets.crate.tables;

import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.values.KeyKinds;
import dev.millrace.writer.columns.MapKeys;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the last fifth of a table's columns for ordinary fields. An object can turn out to be a map
 * when it already has a column for each key, for example if it was empty at first.
 */
public final class ColumnBudget {

  private static final int MANY_KEYS = 300;
  private static final int SEVERAL_KEYS = 10;

  private ColumnBudget() {}

  /** Up to this number of columns in the table, the keys of maps get columns too. */
  public static long forMaps(long maxColumns) {
    return maxColumns / 5 * 4;
  }

  /**
   * Returns the column {@code data}, with its maps as strict objects if they have used their share.
   */
  static Column withMapsClosed(CrateTable table) {
    Column closed = closedInside(table.data());
    return !closed.equals(table.data()) && table.columns().count() >= forMaps(table.maxColumns())
        ? closed
        : table.data();
  }

  private static Column closedInside(Column object) {
    Map<String, Column> children = new HashMap<>(object.children());
    children.replaceAll(
        (name, it) -> isMap(it) ? it.with(Column.Type.STRICT, it.children()) : closedInside(it));
    return object.with(object.type(), children);
  }

  private static boolean isMap(Column column) {
    int keys = column.children().size();
    return column.type() == Column.Type.DYNAMIC
        && keys > SEVERAL_KEYS
        && (keys > MANY_KEYS
            || column.children().keySet().stream()
                    .map(ColumnForms::fieldName)
                    .filter(it -> MapKeys.looksLikeValue(it) || KeyKinds.looksRandom(it))
                    .count()
                > keys / 2);
  }
}
