package dev.millrace.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tables that Millrace keeps beside the table of a collection: child tables and the history. They
 * are the rows of {@code millrace_related_tables}.
 *
 * <p>Every method works inside the transaction that is open.
 */
final class RelatedTables {
  private static final String NAME = "millrace_related_tables";

  /** The path of a history: that of a child table has a letter in it. */
  static final String HISTORY = "";

  private final Dialect dialect;
  private final Connection connection;

  RelatedTables(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
  }

  /**
   * One of them.
   *
   * @param table that it belongs to
   * @param path of the array whose elements it has, or {@link #HISTORY}
   * @param isCurrent false since the configuration does not ask for it
   */
  record Related(String table, String path, String name, boolean isCurrent) {}

  void create() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(
          """
          CREATE TABLE IF NOT EXISTS %s (
            table_name TEXT NOT NULL,
            field_path TEXT NOT NULL,
            related_name %s,
            is_current BOOLEAN NOT NULL,
            PRIMARY KEY (table_name, field_path))
          """
              .formatted(dialect.quoted(NAME), dialect.nameColumn()));
    }
  }

  private PreparedStatement prepare(String sql) throws SQLException {
    return connection.prepareStatement(sql.formatted(dialect.quoted(NAME)));
  }

  /** Whether one of them has this name. */
  boolean has(String name) throws SQLException {
    if (!dialect.exists(connection, NAME)) {
      return false;
    }
    try (PreparedStatement select = prepare("SELECT 1 FROM %s WHERE related_name = ?")) {
      select.setString(1, name);
      try (ResultSet row = select.executeQuery()) {
        return row.next();
      }
    }
  }

  /** Whether one of them belongs to a table of this name. */
  boolean areAnyOf(String table) throws SQLException {
    return dialect.exists(connection, NAME)
        && Queries.any(
            connection,
            "SELECT 1 FROM %s WHERE table_name = ?".formatted(dialect.quoted(NAME)),
            table);
  }

  /** Those of all tables. */
  List<Related> all() throws SQLException {
    try (PreparedStatement select = prepare("SELECT * FROM %s ORDER BY 1, 2")) {
      return read(select);
    }
  }

  /** The child tables of one table. */
  List<Related> children(String table) throws SQLException {
    try (PreparedStatement select =
        prepare("SELECT * FROM %s WHERE table_name = ? AND field_path <> ? ORDER BY 2")) {
      select.setString(1, table);
      select.setString(2, HISTORY);
      return read(select);
    }
  }

  /** One of a table's. */
  Optional<Related> of(String table, String path) throws SQLException {
    try (PreparedStatement select =
        prepare("SELECT * FROM %s WHERE table_name = ? AND field_path = ?")) {
      select.setString(1, table);
      select.setString(2, dialect.storable(path));
      return read(select).stream().findFirst();
    }
  }

  private List<Related> read(PreparedStatement select) throws SQLException {
    List<Related> found = new ArrayList<>();
    try (ResultSet row = select.executeQuery()) {
      while (row.next()) {
        found.add(
            new Related(
                row.getString(1),
                dialect.original(row.getString(2)),
                row.getString(3),
                row.getBoolean(4)));
      }
    }
    return found;
  }

  void add(String table, String path, String name) throws SQLException {
    try (PreparedStatement insert = prepare("INSERT INTO %s VALUES (?, ?, ?, ?)")) {
      insert.setString(1, table);
      insert.setString(2, dialect.storable(path));
      insert.setString(3, name);
      insert.setBoolean(4, true);
      insert.executeUpdate();
    }
  }

  /** Notes whether it follows its table. */
  void setCurrent(Related related, boolean isCurrent) throws SQLException {
    try (PreparedStatement update =
        prepare("UPDATE %s SET is_current = ? WHERE related_name = ?")) {
      update.setBoolean(1, isCurrent);
      update.setString(2, related.name());
      update.executeUpdate();
    }
  }

  void remove(Related related) throws SQLException {
    try (PreparedStatement delete = prepare("DELETE FROM %s WHERE related_name = ?")) {
      delete.setString(1, related.name());
      delete.executeUpdate();
    }
  }

  /** Empty if it is no related table. */
  List<String> parentOf(String table) throws SQLException {
    return dialect.exists(connection, NAME)
        ? Queries.texts(
            connection,
            "SELECT table_name FROM %s WHERE related_name = ?".formatted(dialect.quoted(NAME)),
            table)
        : List.of();
  }
}
