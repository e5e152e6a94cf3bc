package dev.millrace.sql.state;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline's rows in {@code millrace_audit}, one for each collection. The first write creates the
 * table. Every method works inside the transaction that is open.
 */
public final class AuditTable {
  private static final String NAME = "millrace_audit";

  private final Dialect dialect;
  private final String pipeline;

  public AuditTable(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  public Map<Namespace, String> read(Connection connection) throws SQLException {
    Map<Namespace, String> texts = new HashMap<>();
    if (!dialect.metadata().exists(connection, NAME)) {
      return texts;
    }
    try (PreparedStatement select =
        prepare(
            connection,
            "SELECT database_name, collection_name, state FROM %s WHERE pipeline = ?")) {
      select.setString(1, pipeline);
      try (ResultSet row = select.executeQuery()) {
        while (row.next()) {
          texts.put(
              new Namespace(dialect.original(row.getString(1)), dialect.original(row.getString(2))),
              row.getString(3));
        }
      }
    }
    return texts;
  }

  /**
   * @param json null deletes the row
   */
  public void save(Connection connection, Namespace collection, @Nullable String json)
      throws SQLException {
    if (!dialect.metadata().exists(connection, NAME)) {
      create(connection);
    }
    String sql =
        json == null
            ? "DELETE FROM %s WHERE pipeline = ? AND database_name = ? AND collection_name = ?"
            : """
            INSERT INTO %s (pipeline, database_name, collection_name, state) VALUES (?, ?, ?, ?)
            ON CONFLICT (pipeline, database_name, collection_name)
            DO UPDATE SET state = excluded.state
            """;
    try (PreparedStatement write = prepare(connection, sql)) {
      write.setString(1, pipeline);
      write.setString(2, dialect.storable(collection.database()));
      write.setString(3, dialect.storable(collection.collection()));
      if (json != null) {
        write.setString(4, dialect.storable(json));
      }
      write.executeUpdate();
    }
  }

  private void create(Connection connection) throws SQLException {
    OwnTables.create(
        dialect,
        connection,
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          pipeline TEXT NOT NULL,
          database_name TEXT NOT NULL,
          collection_name TEXT NOT NULL,
          state TEXT NOT NULL,
          PRIMARY KEY (pipeline, database_name, collection_name))
        """
            .formatted(dialect.quoted(NAME)));
  }

  private PreparedStatement prepare(Connection connection, String sql) throws SQLException {
    return connection.prepareStatement(sql.formatted(dialect.quoted(NAME)));
  }
}
