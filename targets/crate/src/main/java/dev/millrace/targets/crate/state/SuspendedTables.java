package dev.millrace.targets.crate.state;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Stores a pipeline's suspensions in {@code millrace_suspended}. A collection is suspended if its
 * table rejects writes: its changes are skipped, and it may need a new snapshot to catch up.
 *
 * <p>The checkpoint is saved later and outside CrateDB, so after a crash it may not show that such
 * a snapshot had begun. Therefore a suspension stays stored until its snapshot is complete, and a
 * restart begins that snapshot again.
 */
public final class SuspendedTables extends Suspensions {
  private static final String NAME = "millrace_suspended";

  private final CrateClient client;
  private final String schema;
  private final String table;
  private final String pipeline;

  /** The suspended collections whose snapshot has begun, and whose changes are written again. */
  private final Set<Namespace> refilling = ConcurrentHashMap.newKeySet();

  public SuspendedTables(CrateClient client, String schema, String pipeline) {
    this.client = client;
    this.schema = schema;
    this.table = CrateTable.quoted(schema, NAME);
    this.pipeline = pipeline;
  }

  /** Creates the table if it is missing, and reads it. */
  public void load() {
    client.run(
        "creating",
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          pipeline TEXT, database_name TEXT, collection_name TEXT, reason TEXT,
          since TIMESTAMP WITH TIME ZONE, cluster_time TEXT,
          PRIMARY KEY (pipeline, database_name, collection_name))
        CLUSTERED INTO 1 SHARDS
        """
            .formatted(table));
    client.run("refreshing", NAME, "REFRESH TABLE " + table);
    String select =
        "SELECT database_name, collection_name, reason, cluster_time FROM %s WHERE pipeline = ? LIMIT %s"
            .formatted(table, CatalogEntries.MAX_COLLECTIONS);
    Map<Namespace, Suspension> stored = new HashMap<>();
    for (JsonNode row : client.run("reading from", NAME, select, pipeline).rows()) {
      stored.put(
          new Namespace(row.get(0).asString(), row.get(1).asString()),
          new Suspension(row.get(2).asString(), RowVersion.time(row.get(3).asString()))
              .withBookmarkOf(row.get(3).asString()));
    }
    restore(stored);
  }

  /** Whether a suspension of the collection is stored. A lookup by primary key needs no refresh. */
  public boolean isStored(Namespace collection) {
    String select =
        "SELECT 1 FROM %s WHERE pipeline = ? AND database_name = ? AND collection_name = ?"
            .formatted(table);
    return TableColumns.of(client, schema, NAME).isPresent()
        && !client
            .run(
                "reading from",
                NAME,
                select,
                pipeline,
                collection.database(),
                collection.collection())
            .rows()
            .isEmpty();
  }

  public boolean isLeftOut(Namespace collection) {
    return contains(collection) && !refilling.contains(collection);
  }

  public void beginRefill(Namespace collection, long since) {
    if (contains(collection) && isRepairedBySnapshot(collection, since)) {
      refilling.add(collection);
    }
  }

  public void abortRefill(Namespace collection) {
    refilling.remove(collection);
  }

  @Override
  public Map<Namespace, String> reasons() {
    Map<Namespace, String> reasons = super.reasons();
    reasons.keySet().removeAll(refilling);
    return reasons;
  }

  /** Stores the changed suspensions. Call it before the batch is acknowledged. */
  public void flush() {
    save(this::write);
    committed();
    refilling.removeIf(collection -> !contains(collection));
  }

  private void write(Namespace name, @Nullable Suspension suspension) {
    if (suspension == null) {
      String sql =
          "DELETE FROM %s WHERE pipeline = ? AND database_name = ? AND collection_name = ?"
              .formatted(table);
      client.run("deleting from", NAME, sql, pipeline, name.database(), name.collection());
      return;
    }
    Reply reply =
        client.run(
            "writing to",
            NAME,
            """
            INSERT INTO %s (pipeline, database_name, collection_name, reason, since, cluster_time)
            VALUES (?, ?, ?, ?, ?, ?)
            ON CONFLICT (pipeline, database_name, collection_name) DO UPDATE SET
              reason = excluded.reason, since = excluded.since, cluster_time = excluded.cluster_time
            """
                .formatted(table),
            pipeline,
            name.database(),
            name.collection(),
            suspension.reason(),
            ClusterTime.iso(suspension.time()),
            suspension.place());
    // Check the row count, because CrateDB can fail to store a row without returning an error.
    if (reply.rowCount() != 1) {
      throw Failure.transientFailure("MR-CRATE", "CrateDB did not store a row in " + table, null);
    }
  }
}
