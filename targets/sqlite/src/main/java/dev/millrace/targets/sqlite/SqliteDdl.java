package dev.millrace.targets.sqlite;

import static dev.millrace.targets.sqlite.SqliteDialect.quote;

import dev.millrace.sql.database.SqlDdl;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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
    return SqliteValues.DATETIME;
  }

  @Override
  public List<String> addColumnsSql(String table, List<String> columns) {
    return columns.stream()
        .map(column -> "ALTER TABLE %s ADD COLUMN %s".formatted(quote(table), column))
        .toList();
  }

  @Override
  public List<String> changeColumnTypesSql(
      Connection connection, String table, Map<FieldColumn, FieldColumn> columns)
      throws SQLException {
    return SqliteRetyping.emptying(connection, table, columns);
  }

  @Override
  public void widenForValues(
      Connection connection, String table, List<FieldColumn> columns, List<@Nullable Object[]> rows)
      throws SQLException {
    Map<String, NumberDeclaration> needed = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      NumberDeclaration need = NumberDeclaration.INTEGER;
      for (@Nullable Object[] row : rows) {
        need = need.with(NumberDeclaration.of(row[i]));
      }
      if (need != NumberDeclaration.INTEGER && !columns.get(i).isDeclared()) {
        needed.put(columns.get(i).name(), need);
      }
    }
    if (!needed.isEmpty()) {
      new SqliteDeclarations(connection, table).widen(needed);
    }
  }

  @Override
  public void widenForCopy(
      Connection connection, String from, String to, Map<String, String> columns)
      throws SQLException {
    Map<String, String> types = new SqliteMetadata().columnTypes(connection, from);
    Map<String, NumberDeclaration> needed = new HashMap<>();
    columns.forEach((column, copy) ->
        NumberDeclaration.named(types.get(column)).ifPresent(it -> needed.put(copy, it)));
    new SqliteDeclarations(connection, to).widen(needed);
  }

  @Override
  public List<String> upgradeDeclarationsSql(
      Connection connection, String table, Map<String, ColumnType> columns) throws SQLException {
    return new SqliteDeclarations(connection, table).upgradeSql(columns);
  }

  /** SQLite refuses the statement if an index uses the column. */
  @Override
  public Optional<String> dropColumnSql(Connection connection, String table, String column) {
    return Optional.of("ALTER TABLE %s DROP COLUMN %s".formatted(quote(table), quote(column)));
  }

  /** The index gets the prefix {@code millrace_}, which no collection's table can have. */
  @Override
  public String createIndexSql(
      Connection connection, String table, String label, List<String> columns) throws SQLException {
    String wanted = "millrace_%s_%s".formatted(label, table);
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
