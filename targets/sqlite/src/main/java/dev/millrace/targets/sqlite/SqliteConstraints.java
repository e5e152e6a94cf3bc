package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.SqlConstraints;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** SQLite's triggers and constraints. */
final class SqliteConstraints implements SqlConstraints {
  /**
   * Searches for {@code RAISE(IGNORE)} and {@code ON CONFLICT IGNORE}. If these words mean
   * something else in a definition, the table only gets checks that it does not need.
   */
  @Override
  public void addQueryForSkippingTables(
      Connection connection, Set<String> tables, Consumer<String> receiver) throws SQLException {
    Set<String> skipping = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    skipping.addAll(
        Queries.texts(
            connection,
            """
            SELECT tbl_name FROM sqlite_schema
            WHERE type = 'trigger' AND sql LIKE '%RAISE%IGNORE%'
              OR type = 'table' AND sql LIKE '%CONFLICT%IGNORE%'
            """));
    tables.stream().filter(skipping::contains).forEach(receiver);
  }

  @Override
  public Optional<String> schemaVersion(Connection connection) throws SQLException {
    return Queries.texts(connection, "PRAGMA schema_version").stream().findFirst();
  }

  @Override
  public List<String> uniqueColumns(Connection connection, String table) throws SQLException {
    return Queries.texts(
        connection,
        """
        SELECT coalesce(c.name, '') FROM pragma_index_list(?) i, pragma_index_info(i.name) c
        WHERE i."unique" AND NOT EXISTS (SELECT 1 FROM pragma_index_info(i.name) WHERE name = 'id')
        """,
        table);
  }
}
