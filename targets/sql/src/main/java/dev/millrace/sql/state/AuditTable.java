package dev.millrace.sql.state;

import static dev.millrace.deadletters.internal.DeadLetterTable.OF_COLLECTION;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline's rows in {@code millrace_audit}, one for each collection. Every method works inside
 * the transaction that is open.
 */
public final class AuditTable {
  static final String NAME = "millrace_audit";
  static final String COLUMNS =
      """
      pipeline TEXT NOT NULL,
      database_name TEXT NOT NULL,
      collection_name TEXT NOT NULL,
      state TEXT NOT NULL,
      PRIMARY KEY (pipeline, database_name, collection_name)
      """;

  private final Dialect dialect;
  private final String pipeline;

  public AuditTable(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  public Map<Namespace, String> read(Connection connection) throws SQLException {
    OwnTable own = new OwnTable(dialect, connection, NAME);
    Map<Namespace, String> texts = new HashMap<>();
    if (own.exists()) {
      String sql = "SELECT database_name, collection_name, state FROM %s WHERE pipeline = ?";
      own.rows(sql, it -> it, pipeline).forEach(row -> texts.put(own.collection(row), row.get(2)));
    }
    return texts;
  }

  /**
   * @param json null deletes the row
   */
  public void save(Connection connection, Namespace collection, @Nullable String json)
      throws SQLException {
    OwnTable own = new OwnTable(dialect, connection, NAME);
    own.create(COLUMNS);
    if (json == null) {
      own.update("DELETE FROM %s WHERE " + OF_COLLECTION, pipeline, collection);
    } else {
      own.update(
          """
          INSERT INTO %s (pipeline, database_name, collection_name, state) VALUES (?, ?, ?, ?)
          ON CONFLICT (pipeline, database_name, collection_name) DO UPDATE SET state = excluded.state
          """,
          pipeline, collection, dialect.storable(json));
    }
  }
}
