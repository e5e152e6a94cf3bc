package dev.millrace.targets.crate.upgrade;

import dev.millrace.table.ColumnType;
import dev.millrace.targets.crate.tables.TableDefinition;
import dev.millrace.targets.crate.values.Column;
import java.util.List;
import java.util.Set;

/** Changes the columns and the rows of one table. */
interface RowUpgrade {
  /**
   * Reads the table, and returns whether there is anything to do.
   *
   * @param retypes the columns that may change to any type
   */
  boolean plan(Set<List<String>> retypes, TableDefinition definition);

  /**
   * Whether the field's column gets the requested type, with room for all its values. True if the
   * field has no column.
   */
  boolean achieves(List<String> path, ColumnType type);

  /** The number of rows to write. */
  long rows();

  long bytes();

  List<String> statements();

  /**
   * Rewrites the next rows, and returns the progress as a number of rows; 0 at the end. All results
   * add up to {@link #rows()}, even if each row is written twice.
   */
  long step();

  /** A user can request text or JSON for any values, so the values alone do not prove the type. */
  static boolean hasType(Column column, ColumnType type) {
    return switch (type) {
      case TEXT -> column.type() == Column.Type.TEXT;
      case JSON -> column.isObject() || column.dimensions() > 0;
      default -> true;
    };
  }
}
