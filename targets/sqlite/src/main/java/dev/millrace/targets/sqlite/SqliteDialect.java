package dev.millrace.targets.sqlite;

import dev.millrace.sql.ColumnValues;
import dev.millrace.sql.Dialect;
import dev.millrace.sql.ElementRow;
import dev.millrace.sql.FieldColumn;
import dev.millrace.sql.OptionalColumns;
import dev.millrace.sql.Queries;
import dev.millrace.sql.RowWriter;
import dev.millrace.sql.TableError;
import dev.millrace.sql.TableShape;
import dev.millrace.table.ColumnType;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * SQLite compares names without regard to ASCII case and keeps {@code sqlite_…} for itself. A
 * transaction that writes has the only lock there is.
 */
enum SqliteDialect implements Dialect {
  INSTANCE;

  static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  @Override
  public String code(String problem) {
    return "MR-SQLITE-" + problem;
  }

  @Override
  public String quoted(String table) {
    return quote(table);
  }

  @Override
  public String renaming(String table, String name) {
    return "ALTER TABLE %s RENAME TO %s".formatted(quote(table), quote(name));
  }

  @Override
  public String followingRenames(boolean follow) {
    return "PRAGMA legacy_alter_table=" + (follow ? "OFF" : "ON");
  }

  @Override
  public String fitting(String name) {
    return name;
  }

  @Override
  public boolean isSameName(String one, String other) {
    return one.equalsIgnoreCase(other);
  }

  @Override
  public boolean isReserved(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.startsWith("sqlite_") || lower.startsWith("millrace_");
  }

  @Override
  public String nameColumn() {
    return "TEXT NOT NULL COLLATE NOCASE UNIQUE";
  }

  @Override
  public String instantType() {
    return "TEXT";
  }

  @Override
  public String instant() {
    return "?";
  }

  @Override
  public String later(String one, String other) {
    return "max(coalesce(%s, ''), coalesce(%s, ''))".formatted(one, other);
  }

  /** The rows are kept beside the key's index: with it, rows of 1 KB would spill out of pages. */
  @Override
  public String columnsOfDocuments() {
    return "id TEXT NOT NULL PRIMARY KEY, document TEXT NOT NULL, version TEXT NOT NULL";
  }

  @Override
  public String quotedColumn(String name) {
    return quote(name);
  }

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
  public ColumnValues columnValues() {
    return SqliteValues.INSTANCE;
  }

  @Override
  public List<String> adding(String table, List<String> columns) {
    return columns.stream()
        .map(column -> "ALTER TABLE %s ADD COLUMN %s".formatted(quote(table), column))
        .toList();
  }

  /** These also mean the row number, so ALTER TABLE refuses to add, rename or drop them. */
  @Override
  public List<String> fixedColumnNames() {
    return List.of("rowid", "oid", "_rowid_");
  }

  /** Under a name that no collection's table can have. */
  @Override
  public String indexing(Connection connection, String table, List<String> columns)
      throws SQLException {
    String wanted = "millrace_%s_%s".formatted(String.join("_", columns), table);
    String name = wanted;
    for (int i = 2; isBlocked(connection, name); i++) {
      name = wanted + "_" + i;
    }
    return "CREATE INDEX %s ON %s (%s)"
        .formatted(
            quote(name),
            quote(table),
            String.join(", ", columns.stream().map(SqliteDialect::quote).toList()));
  }

  @Override
  public String typeOf(Connection connection, String table, String column) {
    return "TEXT";
  }

  @Override
  public Map<String, String> columnTypes(Connection connection, String table) throws SQLException {
    return Queries.pairs(connection, "SELECT name, type FROM pragma_table_info(?)", table);
  }

  @Override
  public List<String> retyping(
      Connection connection, String table, Map<FieldColumn, ColumnType> columns)
      throws SQLException {
    return SqliteRetyping.statements(connection, table, columns);
  }

  @Override
  public List<String> columnNames(Connection connection, String table) throws SQLException {
    return Queries.texts(connection, "SELECT name FROM pragma_table_info(?)", table);
  }

  /** Tables, views and indexes share their names. */
  @Override
  public boolean isBlocked(Connection connection, String name) throws SQLException {
    // The schema has no index: going through it for each of thousands of tables takes minutes.
    return Queries.any(connection, "SELECT 1 FROM pragma_index_info(?)", name)
        && Queries.any(
            connection,
            "SELECT 1 FROM sqlite_schema WHERE name = ? COLLATE NOCASE AND type = 'index'",
            name);
  }

  @Override
  public List<String> attachments(Connection connection, String table, Collection<String> own)
      throws SQLException {
    return SqliteAttachments.of(connection, table, own);
  }

  @Override
  public boolean exists(Connection connection, String name) throws SQLException {
    return mayExist(connection, name)
        && Queries.any(
            connection,
            "SELECT 1 FROM sqlite_schema WHERE name = ? COLLATE NOCASE AND type IN ('table', 'view')",
            name);
  }

  /** Fast, but also true for the tables that SQLite has in every file. */
  private static boolean mayExist(Connection connection, String name) {
    try {
      return Queries.any(connection, "SELECT 1 FROM pragma_table_info(?)", name);
    } catch (SQLException e) {
      // A view that refers to what is gone.
      return true;
    }
  }

  @Override
  public List<String> tables(Connection connection) throws SQLException {
    return Queries.texts(
        connection,
        "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name NOT LIKE 'millrace\\_%' ESCAPE '\\' ORDER BY 1");
  }

  /**
   * Without virtual tables, which have no page: their modules may be missing. If the statement of a
   * table ends with the column, its columns are not listed, which takes ten times as long.
   */
  @Override
  public Set<String> tablesWith(Connection connection, String column) throws SQLException {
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
  public void copy(Connection connection, String table, String name, String condition)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE %s AS SELECT * FROM %s WHERE %s"
              .formatted(quote(name), quote(table), condition));
    }
  }

  @Override
  public Optional<OptionalColumns> columns(Connection connection, String table)
      throws SQLException {
    Set<String> names = new HashSet<>();
    boolean keyed = false;
    try (PreparedStatement select =
        connection.prepareStatement("SELECT lower(name), pk FROM pragma_table_info(?)")) {
      select.setString(1, table);
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          names.add(row.getString(1));
          keyed |= row.getString(1).equals("id") && row.getInt(2) == 1;
        }
      }
    }
    return keyed && names.contains("document")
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
  public void lock(Connection connection) {
    // Held since the transaction began.
  }

  @Override
  public String lockingRows() {
    return "";
  }

  @Override
  public RowWriter rows(Connection connection, TableShape shape) throws SQLException {
    return new SqliteRows(connection, shape);
  }

  @Override
  public void insertElements(
      Connection connection, String table, List<FieldColumn> columns, List<ElementRow> rows)
      throws SQLException {
    StringBuilder names = new StringBuilder(ElementRow.KEY_COLUMNS);
    StringBuilder parameters = new StringBuilder("?, ?");
    for (FieldColumn column : columns) {
      names.append(", ").append(quotedColumn(column.name()));
      parameters.append(", ").append(SqliteValues.INSTANCE.parameter(column.type()));
    }
    String sql =
        "INSERT INTO %s (%s, %s) VALUES (%s, ?)"
            .formatted(quoted(table), names, TableShape.MISMATCHES, parameters);
    try (PreparedStatement insert = connection.prepareStatement(sql)) {
      for (ElementRow row : rows) {
        int next = 1;
        insert.setString(next++, row.parent());
        insert.setInt(next++, row.position());
        for (int i = 0; i < columns.size(); i++) {
          SqliteValues.INSTANCE.set(
              insert, next++, columns.get(i).type(), row.values().stored()[i]);
        }
        insert.setString(next, row.values().mismatches());
        insert.addBatch();
      }
      insert.executeBatch();
    }
  }

  @Override
  public String waitingBriefly() {
    return "";
  }

  @Override
  public String remedy(Connection connection, SQLException failure, String table) {
    return "";
  }

  /** SQLite enforces foreign keys only where a connection asks for that, and ours do not. */
  @Override
  public boolean deletesElsewhere(Connection connection, String table) {
    return false;
  }

  @Override
  public boolean isSavepointMissing(SQLException e) {
    return reason(e).contains("no such savepoint");
  }

  @Override
  public TableError trouble(SQLException e) {
    return SqliteFailures.trouble(e);
  }
}
