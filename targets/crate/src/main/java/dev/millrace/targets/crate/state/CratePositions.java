package dev.millrace.targets.crate.state;

import dev.millrace.checkpoint.internal.PositionRecords;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateError;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;

/**
 * Stores the records of positions as further rows of {@code millrace_state}. A table of their own
 * would need a shard, which a full cluster does not give.
 */
public final class CratePositions implements PositionRecords {
  private static final String COLUMN = "content";

  private final CrateClient client;
  private final String schema;
  private final String table;

  /** A row's content, and the numbers with which a write compares. */
  private record Found(BsonDocument content, long sequence, long primaryTerm) {}

  /** Closing the records closes the client. */
  public CratePositions(CrateClient client, String schema) {
    this.client = client;
    this.schema = schema;
    this.table = CrateTable.quoted(schema, StateTable.NAME);
  }

  @Override
  public String name() {
    return "table %s of %s".formatted(StateTable.NAME, client.name());
  }

  @Override
  public void create() {
    ServerVersion.requireSupported(client);
    StateTable.create(client, table);
    if (!hasColumn()) {
      String sql =
          "ALTER TABLE %s ADD COLUMN %s TEXT INDEX OFF STORAGE WITH (columnstore = false)"
              .formatted(table, COLUMN);
      client.finish(
          client.begin(Request.of(sql)),
          "adding a column to",
          StateTable.NAME,
          // Another pipeline of the schema can add it at the same time.
          _ -> hasColumn());
    }
  }

  private boolean hasColumn() {
    return TableColumns.of(client, schema, StateTable.NAME)
        .filter(it -> it.has(COLUMN))
        .isPresent();
  }

  @Override
  public Optional<BsonDocument> find(String key) {
    return foundIn(select(key)).map(Found::content);
  }

  /** A lookup by primary key needs no refresh. */
  private Reply select(String key) {
    String sql =
        "SELECT %s, _seq_no, _primary_term FROM %s WHERE pipeline = ?".formatted(COLUMN, table);
    return runIfCreated(sql, key);
  }

  private Reply runIfCreated(String sql, Object... parameters) {
    return client.finish(
        client.begin(Request.of(sql, parameters)),
        "reading from",
        StateTable.NAME,
        CrateError::isOfUnknownName);
  }

  private static Optional<Found> foundIn(Reply reply) {
    return reply
        .rows()
        .valueStream()
        .findFirst()
        .map(it ->
            new Found(
                BsonDocument.parse(it.get(0).asString()), it.get(1).asLong(), it.get(2).asLong()));
  }

  @Override
  public List<BsonDocument> findAll(String prefix) {
    runIfCreated("REFRESH TABLE " + table);
    String sql =
        "SELECT %s FROM %s WHERE pipeline LIKE ? LIMIT %s"
            .formatted(COLUMN, table, CrateRecords.MAX_COLLECTIONS);
    return runIfCreated(sql, prefix + "%")
        .rows()
        .valueStream()
        .map(it -> BsonDocument.parse(it.get(0).asString()))
        .toList();
  }

  @Override
  public void change(
      String key, Function<Optional<BsonDocument>, Optional<BsonDocument>> replacement) {
    client.retryingConflicts(
        StateTable.NAME,
        () -> {
          Optional<Found> found = findSurely(key);
          Optional<BsonDocument> next = replacement.apply(found.map(Found::content));
          return next.isEmpty() || write(key, found, next.get())
              ? Optional.of(key)
              : Optional.empty();
        });
  }

  /** A starting node knows no table yet, but it also creates none. */
  private Optional<Found> findSurely(String key) {
    Reply reply = select(key);
    if (reply.error().isPresent()) {
      create();
      reply = select(key);
    }
    if (reply.error().isPresent()) {
      throw CrateFailures.starting(client.name());
    }
    return foundIn(reply);
  }

  private boolean write(String key, Optional<Found> before, BsonDocument content) {
    Reply reply =
        before.isEmpty()
            ? client.tryWrite(
                StateTable.NAME,
                "INSERT INTO %s (pipeline, %s) VALUES (?, ?)".formatted(table, COLUMN),
                key,
                content.toJson())
            : client.tryWrite(
                StateTable.NAME,
                "UPDATE %s SET %s = ? WHERE pipeline = ? AND _seq_no = ? AND _primary_term = ?"
                    .formatted(table, COLUMN),
                content.toJson(),
                key,
                before.get().sequence(),
                before.get().primaryTerm());
    return reply.error().isEmpty() && reply.rowCount() > 0;
  }

  @Override
  public void delete(String key) {
    client.run(
        "deleting from",
        StateTable.NAME,
        "DELETE FROM %s WHERE pipeline = ?".formatted(table),
        key);
  }

  @Override
  public void close() {
    client.close();
  }
}
