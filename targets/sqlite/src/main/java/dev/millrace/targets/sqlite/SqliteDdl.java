package dev.millrace.targets.sqlite;

import static dev.millrace.targets.sqlite.SqliteDialect.quote;

import dev.millrace.sql.columns.FieldColumn;
import dev.millrace.sql.database.SqlDdl;
import dev.millrace.table.ColumnType;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

/** SQLite's column definitions and DDL. */
final class SqliteDdl implements SqlDdl {
  /**
   * Tables are not {@code WITHOUT ROWID}: inside the key's index, rows of 1 KB would overflow
   * pages.
   */
  @Override
  public String keyColumn() {
    return "id TEXT NOT NULL PRIMARY KEY";
  }

  @Override
  public String documentColumn() {
    return "document TEXT NOT NULL";
  }

  @Override
  public String versionColumn() {
    return "version TEXT NOT NULL";
  }

  @Override
  public String tableNameType() {
    return "TEXT NOT NULL COLLATE NOCASE UNIQUE";
  }

  @Override
  public String timestampType() {
    return "TEXT";
  }

  @Override
  public List<String> addColumnsSql(String table, List<String> columns) {
    return columns.stream()
        .map(column -> "ALTER TABLE %s ADD COLUMN %s".formatted(quote(table), column))
        .toList();
  }

  @Override
  public List<String> changeColumnTypesSql(
      Connection connection, String table, Map<FieldColumn, ColumnType> columns)
      throws SQLException {
    return SqliteRetyping.statements(connection, table, columns);
  }

  /** The index gets the prefix {@code millrace_}, which no collection's table can have. */
  @Override
  public String createIndexSql(Connection connection, String table, List<String> columns)
      throws SQLException {
    String wanted = "millrace_%s_%s".formatted(String.join("_", columns), table);
    String name = wanted;
    for (int i = 2; new SqliteMetadata().isNameBlocked(connection, name); i++) {
      name = wanted + "_" + i;
    }
    return "CREATE INDEX %s ON %s (%s)"
        .formatted(
            quote(name),
            quote(table),
            String.join(", ", columns.stream().map(SqliteDialect::quote).toList()));
  }

  @Override
  public String renameTableSql(String table, String name) {
    return "ALTER TABLE %s RENAME TO %s".formatted(quote(table), quote(name));
  }

  @Override
  public String followRenamesSql(boolean follow) {
    return "PRAGMA legacy_alter_table=" + (follow ? "OFF" : "ON");
  }

  @Override
  public void createPrivateCopy(Connection connection, String table, String name, String condition)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE %s AS SELECT * FROM %s WHERE %s"
              .formatted(quote(name), quote(table), condition));
    }
  }
}
