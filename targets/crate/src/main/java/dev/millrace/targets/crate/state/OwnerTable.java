package dev.millrace.targets.crate.state;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.writer.storage.internal.OwnerRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/** Stores the owners of a schema's tables in {@code millrace_owners}. */
final class OwnerTable implements OwnerRecords {
  private static final String NAME = "millrace_owners";

  private final CrateClient client;
  private final String schema;
  private final String table;
  private final StateTable state;
  private final CommitTable commits;
  private boolean isCreated;

  OwnerTable(CrateClient client, String schema, StateTable state, CommitTable commits) {
    this.client = client;
    this.schema = schema;
    this.table = CrateTable.quoted(schema, NAME);
    this.state = state;
    this.commits = commits;
  }

  private void create() {
    if (!isCreated) {
      client.run(
          "creating",
          NAME,
          "CREATE TABLE IF NOT EXISTS %s (id TEXT PRIMARY KEY, revision BIGINT, content TEXT INDEX OFF STORAGE WITH (columnstore = false)) CLUSTERED INTO 1 SHARDS"
              .formatted(table));
      isCreated = true;
    }
  }

  @Override
  public List<Entry> readAll() {
    if (!isCreated && TableColumns.of(client, schema, NAME).isEmpty()) {
      return List.of();
    }
    client.run("refreshing", NAME, "REFRESH TABLE " + table);
    String select =
        "SELECT id, revision, content FROM %s LIMIT %s"
            .formatted(table, CrateRecords.MAX_COLLECTIONS);
    return entries(select);
  }

  /** A lookup by primary key needs no refresh. */
  @Override
  public List<Entry> read(Set<String> ids) {
    if (!isCreated || ids.size() != 1) {
      return OwnerRecords.super.read(ids);
    }
    return entries(
        "SELECT id, revision, content FROM %s WHERE id = ?".formatted(table), ids.toArray());
  }

  private List<Entry> entries(String select, Object... parameters) {
    return client
        .run("reading from", NAME, select, parameters)
        .rows()
        .valueStream()
        .map(it ->
            new Entry(
                it.get(0).asString(), it.get(1).asLong(), BsonDocument.parse(it.get(2).asString())))
        .toList();
  }

  /** The caller reads the records back, so the outcomes of single rows need no check. */
  @Override
  public void write(List<Entry> entries) {
    create();
    String sql =
        """
        INSERT INTO %s (id, revision, content) VALUES (?, ?, ?) ON CONFLICT (id) DO UPDATE SET
          content = CASE WHEN revision < excluded.revision THEN excluded.content ELSE content END,
          revision = greatest(revision, excluded.revision)
        """
            .formatted(table);
    List<@Nullable Object[]> rows = new ArrayList<>();
    entries.forEach(it -> rows.add(new Object[] {it.id(), it.revision(), it.content().toJson()}));
    client.finish(client.begin(Request.bulk(sql, rows)), "writing to", NAME, any -> false);
  }

  @Override
  public void delete(String id) {
    client.run("deleting from", NAME, "DELETE FROM %s WHERE id = ?".formatted(table), id);
  }

  /** A lookup by primary key needs no refresh. */
  @Override
  public void watch(LongConsumer watcher) {
    state.watch(
        "coalesce((SELECT revision FROM %s WHERE id = '%s'), 0)".formatted(table, CHANGES),
        watcher);
  }

  @Override
  public void withdrawCommitPoint(String pipeline, String reason) {
    commits.withdraw(pipeline, reason);
  }
}
