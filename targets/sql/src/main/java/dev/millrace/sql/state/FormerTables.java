package dev.millrace.sql.state;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records in {@code millrace_former_tables} the table names of dropped and renamed collections.
 * Histories and users' queries outlive a table, and still refer to its collection by that name.
 *
 * <p>Every method works inside the open transaction.
 */
public final class FormerTables {
  static final String NAME = "millrace_former_tables";

  private final Dialect dialect;
  private final OwnTable own;

  public FormerTables(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.own = new OwnTable(dialect, connection, NAME);
  }

  boolean exists() throws SQLException {
    return own.exists();
  }

  void create() throws SQLException {
    own.create(
        """
        database_name TEXT NOT NULL,
        collection_name TEXT NOT NULL,
        configured_name TEXT NOT NULL,
        table_name %s,
        PRIMARY KEY (database_name, collection_name, table_name)
        """
            .formatted(dialect.ddl().tableNameType()));
  }

  /**
   * @param configured the name that {@code sink.table} asks for
   */
  void add(Namespace namespace, String configured, String name) throws SQLException {
    remove(name);
    own.enqueue("INSERT INTO %s VALUES (?, ?, ?, ?)", namespace, configured, name);
  }

  void remove(String name) throws SQLException {
    own.enqueue("DELETE FROM %s WHERE table_name = ?", name);
  }

  /**
   * Returns the collection's former table; empty if it had none, or {@code sink.table} has changed
   * since.
   */
  Optional<String> nameOf(Namespace namespace, String configured) throws SQLException {
    return own
        .texts(
            "SELECT table_name FROM %s WHERE database_name = ? AND collection_name = ? AND configured_name = ? ORDER BY 1",
            namespace, configured)
        .stream()
        .findFirst();
  }

  /** Returns the former tables of each collection. */
  Map<Namespace, List<String>> all() throws SQLException {
    Map<Namespace, List<String>> all = new HashMap<>();
    if (exists()) {
      own.rows("SELECT database_name, collection_name, table_name FROM %s ORDER BY 3", it -> it)
          .forEach(row ->
              all.computeIfAbsent(own.collection(row), any -> new ArrayList<>()).add(row.get(2)));
    }
    return all;
  }

  public Optional<Namespace> ownerOf(String name) throws SQLException {
    String sql = "SELECT database_name, collection_name FROM %s WHERE table_name = ?";
    return own.rows(sql, own::collection, name).stream().findFirst();
  }
}
