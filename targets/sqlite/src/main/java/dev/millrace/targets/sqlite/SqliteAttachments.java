package dev.millrace.targets.sqlite;

import dev.millrace.sql.database.Queries;
import dev.millrace.writer.columns.TableShape;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds what users have attached to a table, such as views, indexes and triggers. SQLite does not
 * record which tables a view or trigger uses, so this searches their SQL.
 */
final class SqliteAttachments {
  /** Ignores indexes without SQL text, which SQLite creates for constraints. */
  private static final String OBJECTS =
      """
      SELECT type, name, tbl_name = ?1 COLLATE NOCASE, sql FROM sqlite_schema
      WHERE sql IS NOT NULL AND (type IN ('view', 'trigger')
        OR (type = 'index' AND tbl_name = ?1 COLLATE NOCASE))
      UNION ALL
      SELECT 'column', name, 1, '' FROM pragma_table_xinfo(?1)
      WHERE lower(name) NOT IN ('id', 'document', 'version', 'deleted_at')
      UNION ALL
      SELECT DISTINCT 'foreign key of', m.name, 1, ''
      FROM sqlite_schema m, pragma_foreign_key_list(m.name) k
      WHERE m.type = 'table' AND m.sql LIKE '%references%'
        AND (k."table" = ?1 COLLATE NOCASE OR m.name = ?1 COLLATE NOCASE)
      UNION ALL
      SELECT 'constraint of', name, 1, '' FROM sqlite_schema
      WHERE type = 'table' AND name = ?1 COLLATE NOCASE
        AND (upper(sql) GLOB '*[ ,]CHECK[ (]*' OR upper(sql) GLOB '*[ ,]UNIQUE*'
          OR upper(sql) GLOB '*) STRICT*')
      ORDER BY 1, 2
      """;

  /** Matches {@code main.} before a table's name. A closing quote can follow {@code main}. */
  private static final String OPTIONAL_SCHEMA = "(?:main[\"'`\\]]?\\s*\\.)?";

  /** Matches a star that selects all columns. */
  private static final String ALL_COLUMNS = "(?:select|distinct|[,.])\\s*\\*";

  /**
   * SQLite does not show a column's expression, so all count if the table's SQL names {@code
   * document} twice.
   */
  private static final String GENERATED_COLUMNS =
      """
      SELECT 'column ' || c.name FROM sqlite_schema s, pragma_table_xinfo(s.name) c
      WHERE s.name = ? COLLATE NOCASE AND s.sql LIKE '%(%DOCUMENT%DOCUMENT%' AND c.hidden > 1
      """;

  /** SQLite shows neither what a trigger changes, nor from which columns another is generated. */
  private static final String TRIGGERS_AND_COLUMNS =
      """
      SELECT 'trigger ' || name FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = ?1 COLLATE NOCASE
      UNION ALL
      SELECT 'generated column ' || name FROM pragma_table_xinfo(?1) WHERE hidden > 1
      """;

  private SqliteAttachments() {}

  /**
   * Describes each attachment for messages; empty if the table has none, or does not exist.
   *
   * @param own the columns that Millrace added to the standard ones
   */
  static List<String> of(Connection connection, String table, Collection<String> own)
      throws SQLException {
    Set<String> ours = new HashSet<>();
    own.forEach(column -> ours.add("column " + column));
    if (own.contains(TableShape.MISMATCHES)) {
      ours.addAll(indexes(connection, table));
    }
    Pattern named = mentionOf(table);
    List<String> found = new ArrayList<>();
    try (PreparedStatement select = connection.prepareStatement(OBJECTS)) {
      select.setString(1, table);
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          if (row.getBoolean(3) || named.matcher(lower(row.getString(4))).find()) {
            found.add(row.getString(1) + " " + row.getString(2));
          }
        }
      }
    }
    found.removeAll(ours);
    return found;
  }

  private static Pattern mentionOf(String table) {
    return Pattern.compile(
        "(?<![\\p{L}\\p{N}_.])"
            + OPTIONAL_SCHEMA
            + Pattern.quote(lower(table))
            + "(?![\\p{L}\\p{N}_])");
  }

  /** Describes the attachments whose SQL may read the column {@code document}. */
  static List<String> documentReaders(Connection connection, String table) throws SQLException {
    List<String> found = readers(connection, table, "document");
    found.addAll(Queries.texts(connection, GENERATED_COLUMNS, table));
    return found;
  }

  /** Describes the attachments that may read a column, and those that an update of it would run. */
  static List<String> columnUsers(Connection connection, String table, String column)
      throws SQLException {
    Set<String> found = new TreeSet<>(readers(connection, table, column));
    found.removeAll(indexes(connection, table));
    found.addAll(Queries.texts(connection, TRIGGERS_AND_COLUMNS, table));
    return new ArrayList<>(found);
  }

  private static List<String> readers(Connection connection, String table, String column)
      throws SQLException {
    Pattern named = mentionOf(table);
    Pattern reading =
        Pattern.compile(
            "(?<!\\w)%s(?!\\w)|%s"
                .formatted(Pattern.quote(lower(column).replace("\"", "\"\"")), ALL_COLUMNS));
    List<String> found = new ArrayList<>();
    Queries.select(
        connection,
        OBJECTS,
        row -> {
          String sql = lower(row.getString(4));
          if ((row.getBoolean(3) || named.matcher(sql).find()) && reading.matcher(sql).find()) {
            found.add(row.getString(1) + " " + row.getString(2));
          }
        },
        table);
    return found;
  }

  /** Returns the indexes that Millrace has created on the table. */
  private static List<String> indexes(Connection connection, String table) throws SQLException {
    List<String> names = new ArrayList<>();
    try (PreparedStatement select =
        connection.prepareStatement(
            "SELECT name FROM pragma_index_list(?) WHERE name LIKE 'millrace\\_%' ESCAPE '\\'")) {
      select.setString(1, table);
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          names.add("index " + row.getString(1));
        }
      }
    }
    return names;
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
