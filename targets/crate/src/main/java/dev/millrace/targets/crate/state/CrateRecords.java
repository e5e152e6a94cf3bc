package dev.millrace.targets.crate.state;

import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.Suspensions.Suspension;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.writer.storage.DeadLetterRecords;
import dev.millrace.writer.storage.Records;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.internal.OwnerRecords;
import dev.millrace.writer.storage.internal.RemovableRecords;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Stores the writer's records in tables {@code millrace_…} with typed columns. */
public final class CrateRecords implements Records, RemovableRecords {
  public static final String COLLECTIONS = "millrace_collections";

  /** Above any real number of collections. Without a LIMIT, CrateDB returns 10,000 rows. */
  public static final long MAX_COLLECTIONS = 1_000_000;

  private static final String SUSPENDED = "millrace_suspended";

  private final CrateClient client;
  private final String schema;
  private final String pipeline;
  private final StateTable state;
  private final CommitTable commits;
  private final CrateDeadLetterStore deadLetters;
  private final OwnerTable owners;
  private Term term = Term.NONE;

  /** Until then, the tables may be missing, or lack the columns that older versions had not. */
  private boolean isPrepared;

  public CrateRecords(CrateClient client, String schema, String pipeline) {
    this.client = client;
    this.schema = schema;
    this.pipeline = pipeline;
    this.state = new StateTable(client, schema, pipeline);
    this.commits = new CommitTable(client, schema, pipeline, state);
    this.owners = new OwnerTable(client, schema, state, commits);
    this.deadLetters = new CrateDeadLetterStore(client, schema, pipeline);
  }

  private String quoted(String table) {
    return CrateTable.quoted(schema, table);
  }

  @Override
  public Optional<String> dataId() {
    state.create();
    return state.read().map(StateTable.State::dataId);
  }

  @Override
  public String takeOver(Term next) {
    ServerVersion.requireSupported(client);
    state.create();
    String dataId = state.raise(next);
    term = next;
    commits.create();
    create(COLLECTIONS, "table_name TEXT, arrived TEXT, pending TEXT, pipeline TEXT", "");
    if (TableColumns.of(client, schema, COLLECTIONS)
        .filter(it -> !it.has("pipeline"))
        .isPresent()) {
      String sql = "ALTER TABLE %s ADD COLUMN pipeline TEXT".formatted(quoted(COLLECTIONS));
      client.run("adding a column to", COLLECTIONS, sql);
    }
    create(SUSPENDED, "reason TEXT, since TIMESTAMP WITH TIME ZONE, cluster_time TEXT", "pipeline");
    isPrepared = true;
    return dataId;
  }

  private void create(String table, String columns, String firstKey) {
    client.run(
        "creating",
        table,
        "CREATE TABLE IF NOT EXISTS %s (%sdatabase_name TEXT, collection_name TEXT, %s, PRIMARY KEY (%sdatabase_name, collection_name)) CLUSTERED INTO 1 SHARDS"
            .formatted(
                quoted(table),
                firstKey.isEmpty() ? "" : firstKey + " TEXT, ",
                columns,
                firstKey.isEmpty() ? "" : firstKey + ", "));
  }

  @Override
  public void requireTerm(Term own) {
    state.check(own);
  }

  /** Throws if a newer leader has taken over since {@link #takeOver}. */
  public void requireOwnTerm() {
    requireTerm(term);
  }

  /** Reads the rows of a table, each with its collection and then these columns. */
  private Map<Namespace, JsonNode> read(
      String table, String columns, String where, Object... values) {
    client.run("refreshing", table, "REFRESH TABLE " + quoted(table));
    String select =
        "SELECT database_name, collection_name, %s FROM %s %s LIMIT %s"
            .formatted(columns, quoted(table), where, MAX_COLLECTIONS);
    Map<Namespace, JsonNode> rows = new HashMap<>();
    for (JsonNode row : client.run("reading from", table, select, values).rows()) {
      rows.put(new Namespace(row.get(0).asString(), row.get(1).asString()), row);
    }
    return rows;
  }

  @Override
  public Map<Namespace, TableEntry> readTables() {
    Map<Namespace, TableEntry> entries = new HashMap<>();
    Optional<TableColumns> columns =
        isPrepared ? Optional.empty() : TableColumns.of(client, schema, COLLECTIONS);
    if (isPrepared || columns.isPresent()) {
      boolean hasPipeline = columns.map(it -> it.has("pipeline")).orElse(true);
      read(COLLECTIONS, "table_name, arrived, pending, " + (hasPipeline ? "pipeline" : "NULL"), "")
          .forEach((collection, row) ->
              entries.put(
                  collection,
                  new TableEntry(
                      row.get(2).asString(),
                      row.get(3).asString(),
                      row.get(4).asString(),
                      row.hasNonNull(5) ? row.get(5).asString() : "")));
      client.rememberExistingTable(COLLECTIONS);
    }
    return entries;
  }

  @Override
  public void writeTable(Namespace name, @Nullable TableEntry entry) {
    if (entry == null) {
      String sql =
          "DELETE FROM %s WHERE database_name = ? AND collection_name = ?"
              .formatted(quoted(COLLECTIONS));
      client.run("deleting from", COLLECTIONS, sql, name.database(), name.collection());
      return;
    }
    String update =
        entry.isClaim()
            ? "table_name = CASE WHEN pending = excluded.pending THEN excluded.table_name ELSE table_name END"
            : "table_name = excluded.table_name, arrived = excluded.arrived, pending = excluded.pending, pipeline = excluded.pipeline";
    client.run(
        "writing to",
        COLLECTIONS,
        """
        INSERT INTO %s (database_name, collection_name, table_name, arrived, pending, pipeline)
        VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT (database_name, collection_name) DO UPDATE SET %s
        """
            .formatted(quoted(COLLECTIONS), update),
        name.database(),
        name.collection(),
        entry.table(),
        entry.renameVersion(),
        entry.pending(),
        entry.isClaim() ? null : entry.owner());
  }

  @Override
  public Map<Namespace, Suspension> readSuspensions() {
    Map<Namespace, Suspension> stored = new HashMap<>();
    if (isPrepared || TableColumns.of(client, schema, SUSPENDED).isPresent()) {
      read(SUSPENDED, "reason, cluster_time", "WHERE pipeline = ?", pipeline)
          .forEach((collection, row) ->
              stored.put(collection, Suspension.of(row.get(2).asString(), row.get(3).asString())));
    }
    return stored;
  }

  @Override
  public void writeSuspension(Namespace name, @Nullable Suspension suspension) {
    if (suspension == null) {
      String sql =
          "DELETE FROM %s WHERE %s".formatted(quoted(SUSPENDED), DeadLetterTable.OF_COLLECTION);
      client.run("deleting from", SUSPENDED, sql, pipeline, name.database(), name.collection());
      return;
    }
    Reply reply =
        client.run(
            "writing to",
            SUSPENDED,
            """
            INSERT INTO %s (pipeline, database_name, collection_name, reason, since, cluster_time)
            VALUES (?, ?, ?, ?, ?, ?)
            ON CONFLICT (pipeline, database_name, collection_name) DO UPDATE SET
              reason = excluded.reason, since = excluded.since, cluster_time = excluded.cluster_time
            """
                .formatted(quoted(SUSPENDED)),
            pipeline,
            name.database(),
            name.collection(),
            suspension.reason().encoded(),
            ClusterTime.iso(suspension.time()),
            suspension.place());
    if (reply.rowCount() != 1) {
      throw CrateFailures.notStored(SUSPENDED);
    }
  }

  @Override
  public void writeCommitPoint(CommitPoint point, long letters) {
    commits.write(point, letters, term);
  }

  @Override
  public void withdrawCommitPoint(String reason) {
    commits.withdraw(pipeline, reason);
  }

  @Override
  public DeadLetterRecords deadLetters() {
    return deadLetters;
  }

  @Override
  public OwnerRecords owners() {
    return owners;
  }

  @Override
  public Optional<RemovableRecords> removal() {
    return Optional.of(this);
  }

  @Override
  public Optional<Term> storedTerm() {
    return TableColumns.of(client, schema, StateTable.NAME)
        .flatMap(any -> state.read())
        .map(StateTable.State::term);
  }

  @Override
  public boolean hasCommitPoint() {
    return commits.exists();
  }

  @Override
  public void deleteCommitPoint() {
    commits.delete();
  }

  @Override
  public void renewDataId() {
    state.renewDataId(term);
  }
}
