package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects <em>replaced</em> columns: those that a user has dropped and added again. Such a column
 * can have its old name and type, but has lost its values. That matters with the setting {@code
 * document: rest}, where a column holds the only copy of its field's values in the target.
 *
 * <p>The database numbers the columns of a table ({@code attnum} in PostgreSQL), and gives a new
 * column the highest number. This class records the numbers in the table {@code millrace_columns},
 * and regards a column as replaced if its number has grown. A dump and restore causes no false
 * alarm, because it can only lower the numbers.
 *
 * <p>Every method works inside the open transaction.
 */
public final class ColumnNumbers {
  private final Dialect dialect;
  private final Connection connection;
  private final OwnTable catalogTable;

  public ColumnNumbers(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.catalogTable = new OwnTable(dialect, connection, ColumnCatalog.NAME);
  }

  public void create() throws SQLException {
    catalogTable.addMissingColumns(List.of("column_number INTEGER"));
  }

  public boolean exist() throws SQLException {
    return catalogTable.hasColumn("column_number");
  }

  /** Whether a column of the table was replaced since {@link #record}. */
  public boolean isAnyReplaced(String table) throws SQLException {
    Map<String, Integer> present = dialect.metadata().columnNumbers(connection, table);
    return recorded(table).entrySet().stream()
        .anyMatch(it -> present.getOrDefault(it.getKey(), 0) > it.getValue());
  }

  /** Records the numbers of these existing columns, and returns the replaced columns. */
  public List<FieldColumn> record(String table, List<FieldColumn> columns) throws SQLException {
    Map<String, Integer> present = dialect.metadata().columnNumbers(connection, table);
    Map<String, Integer> recorded = recorded(table);
    List<FieldColumn> replaced = new ArrayList<>();
    for (FieldColumn column : columns) {
      Integer number = present.get(column.name());
      // Skip an "untyped" column, whose field has only been null. Millrace itself replaces that
      // column when the first value arrives.
      if (number != null && !column.isUntyped() && !number.equals(recorded.get(column.name()))) {
        catalogTable.enqueue(
            "UPDATE %s SET column_number = ? WHERE table_name = ? AND column_name = ?",
            number, table, column.name());
        if (number > recorded.getOrDefault(column.name(), number)) {
          replaced.add(column);
        }
      }
    }
    return replaced;
  }

  /**
   * Clears the table's recorded numbers. Call it when Millrace itself replaces columns, or stops
   * updating the numbers, so that no column is wrongly reported as replaced later.
   */
  public void forget(String table) throws SQLException {
    if (exist()) {
      catalogTable.enqueue("UPDATE %s SET column_number = NULL WHERE table_name = ?", table);
    }
  }

  private Map<String, Integer> recorded(String table) throws SQLException {
    Map<String, Integer> numbers = new HashMap<>();
    catalogTable.select(
        "SELECT column_name, column_number FROM %s WHERE table_name = ? AND column_number IS NOT NULL",
        row -> numbers.put(row.getString(1), row.getInt(2)), table);
    return numbers;
  }
}
