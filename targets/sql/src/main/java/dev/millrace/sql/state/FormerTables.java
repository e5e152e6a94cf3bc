package dev.millrace.sql.state;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.Queries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Records in {@code millrace_former_tables} the table names of dropped and renamed collections.
 * Histories and users' queries outlive a table, and still refer to its collection by that name.
 *
 * <p>Every method works inside the open transaction.
 */
public final class FormerTables {
  private static final String NAME = "millrace_former_tables";

  private final Dialect dialect;
  private final Connection connection;
  private final String table;

  public FormerTables(Dialect dialect, Connection connection) {
    this.dialect = dialect;
    this.connection = connection;
    this.table = dialect.quoted(NAME);
  }

  boolean exists() throws SQLException {
    return dialect.metadata().exists(connection, NAME);
  }

  void create() throws SQLException {
    OwnTables.create(
        dialect,
        connection,
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          database_name TEXT NOT NULL,
          collection_name TEXT NOT NULL,
          configured_name TEXT NOT NULL,
          table_name %s,
          PRIMARY KEY (database_name, collection_name, table_name))
        """
            .formatted(table, dialect.ddl().tableNameType()));
  }

  /**
   * @param configured the name that {@code sink.table} asks for
   */
  void add(Namespace namespace, String configured, String name) throws SQLException {
    remove(name);
    Queries.enqueue(
        connection,
        "INSERT INTO %s VALUES (?, ?, ?, ?)".formatted(table),
        dialect.storable(namespace.database()),
        dialect.storable(namespace.collection()),
        configured,
        name);
  }

  void remove(String name) throws SQLException {
    Queries.enqueue(connection, "DELETE FROM %s WHERE table_name = ?".formatted(table), name);
  }

  /**
   * Returns the collection's former table; empty if it had none, or {@code sink.table} has changed
   * since.
   */
  Optional<String> nameOf(Namespace namespace, String configured) throws SQLException {
    return Queries.texts(
            connection,
            "SELECT table_name FROM %s WHERE database_name = ? AND collection_name = ? AND configured_name = ? ORDER BY 1"
                .formatted(table),
            dialect.storable(namespace.database()),
            dialect.storable(namespace.collection()),
            configured)
        .stream()
        .findFirst();
  }

  public Optional<Namespace> ownerOf(String name) throws SQLException {
    return Queries.pairs(
            connection,
            "SELECT database_name, collection_name FROM %s WHERE table_name = ?".formatted(table),
            name)
        .entrySet()
        .stream()
        .map(it -> new Namespace(dialect.original(it.getKey()), dialect.original(it.getValue())))
        .findFirst();
  }
}
