package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.TableNumbering;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * A table's number is its rowid in {@code sqlite_schema}, where a new object gets the highest one.
 */
final class SqliteTableNumbering implements TableNumbering {
  private static final String LAST_OBJECT = "millrace_last_object";

  @Override
  public String tablesSql() {
    return "SELECT name, rowid AS number FROM sqlite_schema WHERE type = 'table'";
  }

  @Override
  public String originSql(String table) {
    return "(SELECT CAST(rowid AS TEXT) FROM sqlite_schema WHERE name = '%s')".formatted(table);
  }

  /**
   * {@code VACUUM} keeps the order of the tables and closes the gaps, so it only lowers numbers.
   */
  @Override
  public String isReplacedSql(String recorded, String present) {
    return present + " > " + recorded;
  }

  /** The newest table would get its own number again, unless another object follows it. */
  @Override
  public void reserveNumbers(Connection connection, String ownTable) throws SQLException {
    if (!Queries.texts(connection, "SELECT name FROM sqlite_schema ORDER BY rowid DESC LIMIT 1")
        .equals(List.of(LAST_OBJECT))) {
      Queries.execute(connection, "DROP INDEX IF EXISTS " + LAST_OBJECT);
      Queries.execute(
          connection, "CREATE INDEX %s ON %s (table_number)".formatted(LAST_OBJECT, ownTable));
    }
  }
}
