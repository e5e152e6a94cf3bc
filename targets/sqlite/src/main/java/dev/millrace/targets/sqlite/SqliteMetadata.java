package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.ColumnDefinition;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlMetadata;
import dev.millrace.sql.database.TableNumbering;
import dev.millrace.writer.columns.OptionalColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads SQLite's catalog. */
final class SqliteMetadata implements SqlMetadata {
  /** Matches a default that is a text, a number or a boolean. */
  private static final Pattern CONSTANT =
      Pattern.compile("(?i)x?'(?:[^']|'')*+'|[-+]?[\\d.]+(?:e[-+]?\\d+)?|true|false");

  @Override
  public boolean exists(Connection connection, String name) throws SQLException {
    return mayExist(connection, name)
        && Queries.any(
            connection,
            "SELECT 1 FROM sqlite_schema WHERE name = ? COLLATE NOCASE AND type IN ('table', 'view')",
            name);
  }

  /** A fast first test, which is also true for SQLite's built-in tables. */
  private static boolean mayExist(Connection connection, String name) {
    try {
      return Queries.any(connection, "SELECT 1 FROM pragma_table_info(?)", name);
    } catch (SQLException e) {
      // The pragma fails for a view that refers to a dropped object, and such a view exists.
      return true;
    }
  }

  /** Tables, views and indexes share one namespace. */
  @Override
  public boolean isNameBlocked(Connection connection, String name) throws SQLException {
    // Ask the pragma first: sqlite_schema has no index, and scanning it for each of thousands of
    // tables takes minutes.
    return Queries.any(connection, "SELECT 1 FROM pragma_index_info(?)", name)
        && Queries.any(
            connection,
            "SELECT 1 FROM sqlite_schema WHERE name = ? COLLATE NOCASE AND type = 'index'",
            name);
  }

  @Override
  public List<String> tableNames(Connection connection) throws SQLException {
    return Queries.texts(
        connection,
        "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name NOT LIKE 'millrace\\_%' ESCAPE '\\' ORDER BY 1");
  }

  /**
   * Skips virtual tables (no root page), because their modules may be missing. It first tests
   * whether a table's SQL ends with the column, which is ten times faster than listing its columns.
   */
  @Override
  public Set<String> tablesWithColumn(Connection connection, String column) throws SQLException {
    return Set.copyOf(
        Queries.texts(
            connection,
            """
            SELECT s.name FROM sqlite_schema s WHERE s.type = 'table' AND s.rootpage > 0
              AND (s.sql GLOB ? OR EXISTS (SELECT 1 FROM pragma_table_info(s.name) c WHERE c.name = ?))
            """,
            "*, %s TEXT NOT NULL)".formatted(column),
            column));
  }

  @Override
  public Optional<OptionalColumns> optionalColumns(Connection connection, String table)
      throws SQLException {
    Map<String, String> keyPositions =
        Queries.pairs(connection, "SELECT lower(name), pk FROM pragma_table_info(?)", table);
    Set<String> names = keyPositions.keySet();
    return "1".equals(keyPositions.get("id")) && names.contains("document")
        ? Optional.of(
            new OptionalColumns(names.contains("version"), names.contains("deleted_at"), "TEXT"))
        : Optional.empty();
  }

  @Override
  public boolean hasColumn(Connection connection, String table, String column) throws SQLException {
    return Queries.any(
        connection, "SELECT 1 FROM pragma_table_info(?) WHERE name = ?", table, column);
  }

  @Override
  public List<String> columnNames(Connection connection, String table) throws SQLException {
    return Queries.texts(connection, "SELECT name FROM pragma_table_xinfo(?)", table);
  }

  @Override
  public Map<String, Set<String>> columnNamesByTable(Connection connection) throws SQLException {
    return Queries.groups(
        connection,
        "SELECT s.name, c.name FROM sqlite_schema s, pragma_table_info(s.name) c WHERE s.type = 'table' AND s.rootpage > 0");
  }

  @Override
  public Map<String, String> columnTypes(Connection connection, String table) throws SQLException {
    return Queries.pairs(connection, "SELECT name, type FROM pragma_table_info(?)", table);
  }

  @Override
  public Map<String, Integer> columnNumbers(Connection connection, String table)
      throws SQLException {
    Map<String, Integer> numbers = new HashMap<>();
    Queries.select(
        connection,
        "SELECT name, cid FROM pragma_table_info(?)",
        row -> numbers.put(row.getString(1), row.getInt(2)),
        table);
    return numbers;
  }

  @Override
  public List<String> columnsWithDefault(Connection connection, String table) throws SQLException {
    return Queries.texts(
        connection,
        "SELECT name FROM pragma_table_xinfo(?) WHERE dflt_value IS NOT NULL OR hidden > 0",
        table);
  }

  @Override
  public Map<String, ColumnDefinition> columnDefinitions(Connection connection, String table)
      throws SQLException {
    Map<String, ColumnDefinition> columns = new LinkedHashMap<>();
    Queries.select(
        connection,
        "SELECT name, type, hidden = 0, \"notnull\" AND dflt_value IS NULL, dflt_value FROM pragma_table_xinfo(?)",
        row -> {
          Optional<String> defaultSql =
              Optional.ofNullable(row.getString(5))
                  .filter(it -> !it.equalsIgnoreCase("NULL"))
                  .map(SqliteMetadata::withSingleQuotes);
          Optional<String> constant = defaultSql.filter(it -> CONSTANT.matcher(it).matches());
          columns.put(
              row.getString(1),
              new ColumnDefinition(
                  row.getString(1),
                  row.getString(2),
                  SqliteConversion.of(row.getString(2)),
                  row.getBoolean(3),
                  row.getBoolean(4),
                  constant,
                  defaultSql.isPresent() && constant.isEmpty(),
                  /* isIdentity= */ false));
        },
        table);
    return columns;
  }

  @Override
  public String declaredType(Connection connection, String table, String column) {
    return "TEXT";
  }

  @Override
  public List<String> attachments(Connection connection, String table, Collection<String> own)
      throws SQLException {
    return SqliteAttachments.of(connection, table, own);
  }

  @Override
  public List<String> documentReaders(Connection connection, String table) throws SQLException {
    return SqliteAttachments.documentReaders(connection, table);
  }

  @Override
  public Set<String> tablesWithPartialIndex(Connection connection, String prefix)
      throws SQLException {
    return Set.copyOf(
        Queries.texts(
            connection,
            "SELECT tbl_name FROM sqlite_schema WHERE type = 'index' AND name GLOB ? AND sql LIKE '% WHERE %'",
            prefix + "*"));
  }

  @Override
  public TableNumbering tableNumbering() {
    return new SqliteTableNumbering();
  }

  /** In a default, SQLite reads double quotes as a text. In a query, they could name a column. */
  private static String withSingleQuotes(String sql) {
    return sql.matches("\"[^\"]*\"")
        ? "'" + sql.substring(1, sql.length() - 1).replace("'", "''") + "'"
        : sql;
  }
}
