package dev.millrace.sql.state;

import static dev.millrace.deadletters.internal.DeadLetterTable.OF_COLLECTION;
import static dev.millrace.deadletters.internal.DeadLetterTable.OF_DOCUMENT;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.DeadLetterRules;
import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ManyIds;
import dev.millrace.sql.database.StatementQueue;
import dev.millrace.table.Row;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores a pipeline's dead letters in {@code millrace_dead_letters}. */
public final class DeadLetters extends DeadLetterRules<Connection, SQLException> {
  private final Dialect dialect;
  private final String pipeline;

  public DeadLetters(Dialect dialect, String pipeline) {
    this.dialect = dialect;
    this.pipeline = pipeline;
  }

  public void create(Connection connection) throws SQLException {
    in(connection)
        .create(
            """
            pipeline TEXT NOT NULL,
            database_name TEXT NOT NULL,
            collection_name TEXT NOT NULL,
            id TEXT NOT NULL,
            version TEXT NOT NULL,
            happened_at %s,
            code TEXT NOT NULL,
            reason TEXT NOT NULL,
            document TEXT,
            PRIMARY KEY (pipeline, database_name, collection_name, id)
            """
                .formatted(dialect.ddl().timestampType()));
  }

  private OwnTable in(Connection connection) {
    return new OwnTable(dialect, connection, DeadLetterTable.NAME);
  }

  public void load(Connection connection) throws SQLException {
    restore(countStored(connection));
  }

  @Override
  protected Map<Namespace, Long> countStored(Connection connection) throws SQLException {
    String sql =
        "SELECT database_name, collection_name, count(*) FROM %s WHERE pipeline = ? GROUP BY 1, 2";
    OwnTable own = in(connection);
    Map<Namespace, Long> counts = new HashMap<>();
    for (List<String> row : own.rows(sql, it -> it, pipeline)) {
      counts.put(own.collection(row), Long.valueOf(row.get(2)));
    }
    return counts;
  }

  /** The ids of the collection's dead letters, without those of deletes. */
  public List<String> idsWithDocuments(Connection connection, Namespace collection)
      throws SQLException {
    return in(connection)
        .texts(
            "SELECT id FROM %s WHERE " + OF_COLLECTION + " AND document IS NOT NULL",
            pipeline,
            collection);
  }

  @Override
  protected Set<String> among(Connection connection, Namespace collection, Collection<String> ids)
      throws SQLException {
    Set<String> found = new HashSet<>();
    ManyIds.select(
        connection,
        in(connection).sql("SELECT id FROM %s WHERE " + OF_COLLECTION + " AND id IN"),
        ids,
        "",
        row -> found.add(row.getString(1)),
        in(connection).bound(pipeline, collection));
    return found;
  }

  /** Returns the dead letter of a rejected row. */
  public DeadLetter deadLetter(Namespace collection, String id, Row.Misfit row) {
    byte[] json = row.json();
    String text = json == null ? null : dialect.storable(new String(json, StandardCharsets.UTF_8));
    DeadLetterId address = new DeadLetterId(collection, id);
    return DeadLetter.ofRow(
        address, Optional.empty(), row.version(), row.code(), row.reason(), text);
  }

  @Override
  protected void put(Connection connection, List<DeadLetter> deadLetters) throws SQLException {
    String sql =
        """
        INSERT INTO %s AS held (code, reason, document,
          pipeline, database_name, collection_name, id, version, happened_at)
        VALUES (?, ?, ?, ?, ?, ?, ?, ?, %s)
        ON CONFLICT (pipeline, database_name, collection_name, id) DO UPDATE SET
          version = excluded.version, happened_at = excluded.happened_at,
          code = excluded.code, reason = excluded.reason, document = excluded.document
        WHERE excluded.version >= held.version
        """
            .formatted(in(connection).quoted(), dialect.dml().timestampParameter());
    StatementQueue.of(connection)
        .addAll(
            sql,
            deadLetters.stream()
                .map(it -> reasonAndKey(in(connection), it, it.version(), it.at()))
                .toList());
  }

  @Override
  protected void updateReasons(Connection connection, List<DeadLetter> deadLetters)
      throws SQLException {
    StatementQueue.of(connection)
        .addAll(
            in(connection)
                .sql("UPDATE %s SET code = ?, reason = ?, document = ? WHERE " + OF_DOCUMENT),
            deadLetters.stream().map(it -> reasonAndKey(in(connection), it)).toList());
  }

  @Override
  protected boolean delete(Connection connection, Namespace collection, Collection<String> ids)
      throws SQLException {
    ManyIds.update(
        connection,
        in(connection).sql("DELETE FROM %s WHERE " + OF_COLLECTION + " AND id IN"),
        ids,
        in(connection).bound(pipeline, collection));
    // True makes the caller count the dead letters again, which also notices those that a user
    // deleted.
    return true;
  }

  @Override
  protected void deleteAll(Connection connection, Namespace collection) throws SQLException {
    in(connection).enqueue("DELETE FROM %s WHERE " + OF_COLLECTION, pipeline, collection);
  }

  @Override
  protected void deleteOlder(Connection connection, Namespace collection, String version)
      throws SQLException {
    in(connection)
        .enqueue(
            "DELETE FROM %s WHERE " + OF_COLLECTION + " AND version < ?",
            pipeline,
            collection,
            version);
  }

  @Override
  protected void move(Connection connection, Namespace from, Namespace to) throws SQLException {
    // The table of the new name may just have rejected the older row of such a document.
    in(connection)
        .enqueue(
            "DELETE FROM %1$s WHERE "
                + OF_COLLECTION
                + " AND id IN (SELECT id FROM %1$s WHERE "
                + OF_COLLECTION
                + ")",
            pipeline,
            to,
            pipeline,
            from);
    in(connection)
        .enqueue(
            "UPDATE %s SET database_name = ?, collection_name = ? WHERE " + OF_COLLECTION,
            to,
            pipeline,
            from);
  }

  private @Nullable Object[] reasonAndKey(OwnTable own, DeadLetter it, @Nullable String... more) {
    Object[] first =
        own.bound(it.code(), it.reason(), it.document(), pipeline, it.namespace(), it.id());
    return Stream.concat(Stream.of(first), Stream.of(more)).toArray();
  }
}
