package dev.millrace.targets.sqlite;

import dev.millrace.writer.columns.ColumnStorage;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts values for one table. A number widens its column's {@link NumberDeclaration}, but text
 * that reads as a number does not: the column holds it only if it is wide enough already.
 */
final class SqliteTableValues implements ColumnStorage {
  private final Connection connection;
  private final String table;

  /** The last known declarations. A column can have become wider since. */
  private final Map<String, NumberDeclaration> declared = new HashMap<>();

  SqliteTableValues(Connection connection, String table) {
    this.connection = connection;
    this.table = table;
  }

  @Override
  public @Nullable Object stored(FieldColumn column, Object value) {
    return SqliteValues.INSTANCE.stored(column.type(), value);
  }

  @Override
  public @Nullable Object storedFromText(FieldColumn column, Object value) {
    Object stored = SqliteValues.INSTANCE.storedFromText(column, value);
    NumberDeclaration need = NumberDeclaration.of(stored);
    return holds(column, need) || (readDeclarations() && holds(column, need)) ? stored : null;
  }

  @Override
  public Object comparable(Object stored) {
    return SqliteValues.INSTANCE.comparable(stored);
  }

  private boolean holds(FieldColumn column, NumberDeclaration need) {
    NumberDeclaration present = declared.getOrDefault(column.name(), NumberDeclaration.INTEGER);
    return present.with(need) == present;
  }

  private boolean readDeclarations() {
    try {
      new SqliteMetadata()
          .columnTypes(connection, table)
          .forEach(
              (name, sql) -> NumberDeclaration.named(sql).ifPresent(it -> declared.put(name, it)));
      return true;
    } catch (SQLException e) {
      // The row then lists the value as missing, and the statement that writes it reports the
      // error.
      return false;
    }
  }
}
