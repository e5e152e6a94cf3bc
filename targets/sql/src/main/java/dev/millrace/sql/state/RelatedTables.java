package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tables that Millrace keeps beside the table of a collection: child tables and the history. They
 * are the rows of {@code millrace_related_tables}.
 *
 * <p>Every method works inside the transaction that is open.
 */
public final class RelatedTables {
  static final String NAME = "millrace_related_tables";

  /** The path that marks a history. The path of a child table is never empty. */
  public static final String HISTORY = "";

  private final Dialect dialect;
  private final OwnTable own;

  public RelatedTables(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.own = new OwnTable(dialect, connection, NAME);
  }

  /**
   * A child table or a history.
   *
   * @param table the collection's table that it belongs to
   * @param path the array whose elements it stores, or {@link #HISTORY}
   * @param isCurrent false if the configuration no longer asks for it, so that it is not updated
   */
  public record Related(String table, String path, String name, boolean isCurrent) {}

  public void create() throws SQLException {
    own.createLate(
        """
        table_name TEXT NOT NULL,
        field_path TEXT NOT NULL,
        related_name %s,
        is_current BOOLEAN NOT NULL,
        PRIMARY KEY (table_name, field_path)
        """
            .formatted(dialect.ddl().tableNameType()));
  }

  /** Whether a child table or history has this name. */
  boolean has(String name) throws SQLException {
    return named(name).isPresent();
  }

  /** Whether this table has a child table or a history. */
  boolean existFor(String table) throws SQLException {
    return !read("SELECT * FROM %s WHERE table_name = ?", table).isEmpty();
  }

  public List<Related> all() throws SQLException {
    return read("SELECT * FROM %s ORDER BY 1, 2");
  }

  /** The child tables of one table. */
  public List<Related> children(String table) throws SQLException {
    return read(
        "SELECT * FROM %s WHERE table_name = ? AND field_path <> ? ORDER BY 2", table, HISTORY);
  }

  public Optional<Related> of(String table, String path) throws SQLException {
    return read(
            "SELECT * FROM %s WHERE table_name = ? AND field_path = ?",
            table, dialect.storable(path))
        .stream()
        .findFirst();
  }

  public Optional<Related> named(String name) throws SQLException {
    return read("SELECT * FROM %s WHERE related_name = ?", name).stream().findFirst();
  }

  private List<Related> read(String query, Object... parameters) throws SQLException {
    List<Related> found = new ArrayList<>();
    if (!exists()) {
      return found;
    }
    own.select(
        query,
        row ->
            found.add(
                new Related(
                    row.getString(1),
                    dialect.original(row.getString(2)),
                    row.getString(3),
                    row.getBoolean(4))),
        parameters);
    return found;
  }

  public void add(String table, String path, String name) throws SQLException {
    create();
    own.enqueue("INSERT INTO %s VALUES (?, ?, ?, ?)", table, dialect.storable(path), name, true);
  }

  /** Records whether Millrace keeps the related table up to date. */
  public void setCurrent(Related related, boolean isCurrent) throws SQLException {
    own.enqueue("UPDATE %s SET is_current = ? WHERE related_name = ?", isCurrent, related.name());
  }

  /** Records the rename of a related table, or of a table that has related tables. */
  public void rename(String table, String name) throws SQLException {
    if (!exists()) {
      return;
    }
    own.enqueue("UPDATE %s SET table_name = ? WHERE table_name = ?", name, table);
    own.enqueue("UPDATE %s SET related_name = ? WHERE related_name = ?", name, table);
  }

  public boolean exists() throws SQLException {
    return own.exists();
  }

  public void remove(Related related) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE related_name = ?", related.name());
  }

  /** Returns the table that this child table or history belongs to; empty for any other table. */
  List<String> parentOf(String table) throws SQLException {
    return named(table).map(Related::table).stream().toList();
  }
}
