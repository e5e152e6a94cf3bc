package dev.millrace.targets.crate.state;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableNames;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Reads and writes {@code millrace_collections}, and keeps its rows in memory. All pipelines of a
 * schema share this table, so a pipeline must {@link #claim} a name before it creates a table. The
 * pipeline that last wrote an entry is its owner.
 */
public final class CatalogEntries {
  public static final String NAME = "millrace_collections";

  /**
   * A LIMIT above any real number of collections. Without a LIMIT, CrateDB returns at most 10,000
   * rows.
   */
  public static final long MAX_COLLECTIONS = 1_000_000;

  /** The value of {@code pending} in a row that only reserves a name. */
  private static final String CLAIM = "claim";

  private final CrateClient client;
  private final String schema;
  private final String table;
  private final Map<Namespace, CatalogEntry> entries = new LinkedHashMap<>();

  /** All rows as last read or written, including claims and the new rows of other pipelines. */
  private final Map<Namespace, CatalogEntry> latestRows = new HashMap<>();

  /** The pipeline that owns each entry, except those that an older Millrace wrote. */
  private final Map<Namespace, String> owners = new HashMap<>();

  /**
   * The name of the pipeline that called {@code load}; empty if this object only reads. The column
   * {@code pipeline} is then not queried, because a table from an older Millrace lacks it.
   */
  private String pipeline = "";

  public CatalogEntries(CrateClient client, String schema) {
    this.client = client;
    this.schema = schema;
    this.table = CrateTable.quoted(schema, NAME);
  }

  /** Creates or extends the table, so that this pipeline can write to it, and reads it. */
  public void load(String pipeline) {
    this.pipeline = pipeline;
    client.run(
        "creating",
        NAME,
        """
        CREATE TABLE IF NOT EXISTS %s (
          database_name TEXT, collection_name TEXT, table_name TEXT, arrived TEXT, pending TEXT,
          pipeline TEXT, PRIMARY KEY (database_name, collection_name))
        CLUSTERED INTO 1 SHARDS
        """
            .formatted(table));
    if (!hasOwnerColumn()) {
      client.run(
          "adding a column to", NAME, "ALTER TABLE %s ADD COLUMN pipeline TEXT".formatted(table));
    }
    read();
  }

  private boolean hasOwnerColumn() {
    String select =
        "SELECT 1 FROM information_schema.columns WHERE table_schema = ? AND table_name = ? AND column_name = 'pipeline'";
    return !client.run("reading the columns of", NAME, select, schema, NAME).rows().isEmpty();
  }

  /** Reads the table if it exists. Unlike {@link #load}, neither creates nor changes it. */
  public void readIfExists() {
    if (TableColumns.of(client, schema, NAME).isPresent()) {
      read();
    }
  }

  /**
   * Returns an unused table name. Tries the configured one, then {@code database.collection}, then
   * that with leading underscores.
   */
  public String freeName(TableName configured, Namespace namespace) {
    String name = TableNames.sanitized(configured.of(namespace));
    if (isTaken(name, namespace)) {
      name = TableNames.sanitized(namespace.toString());
    }
    while (isTaken(name, namespace)) {
      name = TableNames.sanitized("_" + name);
    }
    return name;
  }

  /**
   * Whether the table name begins with {@code millrace_}, or another collection uses or has claimed
   * it, as of the last read.
   */
  public boolean isTaken(String name, Namespace collection) {
    return TableNames.isReserved(name)
        || latestRows.entrySet().stream()
            .anyMatch(it -> it.getValue().occupies(name) && !it.getKey().equals(collection));
  }

  /**
   * Reserves an unused name for a collection without an entry, until {@link #put} confirms it.
   * CrateDB has no unique constraint beside the primary key. So each pipeline first writes its
   * claim and then reads all rows: of two with the same name, at least one sees the other and
   * chooses again.
   */
  public String claim(TableName configured, Namespace namespace) {
    if (isTaken(TableNames.sanitized(configured.of(namespace)), namespace)) {
      // Another pipeline may have freed the name since the last read.
      reloadNames();
    }
    while (true) {
      String name = freeName(configured, namespace);
      client.run(
          "writing to",
          NAME,
          """
          INSERT INTO %s (database_name, collection_name, table_name, arrived, pending)
          VALUES (?, ?, ?, '', ?) ON CONFLICT (database_name, collection_name) DO UPDATE
          SET table_name = CASE WHEN pending = excluded.pending THEN excluded.table_name ELSE table_name END
          """
              .formatted(table),
          namespace.database(),
          namespace.collection(),
          name,
          CLAIM);
      CatalogEntry stored = readRows().get(namespace);
      if (stored == null) {
        throw Failure.transientFailure(
            CrateFailures.UNKNOWN, "CrateDB did not store a row in " + table, null);
      }
      if (!stored.pending().equals(CLAIM) || !isTaken(stored.table(), namespace)) {
        return stored.table();
      }
    }
  }

  /**
   * Reads which table names other pipelines have taken or freed meanwhile. Does not update the
   * entries that {@code of} and {@code all} return.
   */
  public void reloadNames() {
    readRows();
  }

  /** Returns a copy of the table names of all pipelines, including those that are only claimed. */
  public Map<Namespace, String> names() {
    Map<Namespace, String> names = new HashMap<>();
    latestRows.forEach((collection, row) -> names.put(collection, row.table()));
    return names;
  }

  public void read() {
    owners.clear();
    Map<Namespace, CatalogEntry> rows = readRows();
    rows.values().removeIf(it -> it.pending().equals(CLAIM));
    entries.clear();
    entries.putAll(rows);
  }

  private Map<Namespace, CatalogEntry> readRows() {
    client.run("refreshing", NAME, "REFRESH TABLE " + table);
    Reply reply =
        client.run(
            "reading from",
            NAME,
            "SELECT database_name, collection_name, table_name, arrived, pending, %s FROM %s ORDER BY 1, 2 LIMIT %s"
                .formatted(pipeline.isEmpty() ? "NULL" : "pipeline", table, MAX_COLLECTIONS));
    client.rememberExistingTable(NAME);
    Map<Namespace, CatalogEntry> rows = new LinkedHashMap<>();
    for (JsonNode row : reply.rows().values()) {
      Namespace collection = new Namespace(row.get(0).asString(), row.get(1).asString());
      if (row.hasNonNull(5)) {
        owners.put(collection, row.get(5).asString());
      }
      rows.put(
          collection,
          new CatalogEntry(row.get(2).asString(), row.get(3).asString(), row.get(4).asString()));
    }
    latestRows.clear();
    latestRows.putAll(rows);
    return rows;
  }

  /** Returns a copy of all entries. */
  public Map<Namespace, CatalogEntry> all() {
    return Map.copyOf(entries);
  }

  public Optional<CatalogEntry> of(Namespace namespace) {
    return Optional.ofNullable(entries.get(namespace));
  }

  public boolean isOwn(Namespace namespace) {
    return pipeline.equals(owners.get(namespace));
  }

  /** Whether another pipeline owns the collection's entry; false if it has no recorded owner. */
  public boolean belongsToAnotherPipeline(Namespace namespace) {
    return owners.containsKey(namespace) && !isOwn(namespace);
  }

  /** Returns the entries whose unfinished drop or rename affects the collection's table. */
  public Map<Namespace, CatalogEntry> pendingOnTableOf(Namespace namespace) {
    CatalogEntry entry = entries.get(namespace);
    return entry == null
        ? Map.of()
        : entries.entrySet().stream()
            .filter(it -> it.getValue().isPending() && it.getValue().occupies(entry.table()))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  public boolean hasTable(String name) {
    return entries.values().stream().anyMatch(entry -> entry.table().equals(name));
  }

  public void put(Namespace namespace, CatalogEntry entry) {
    client.run(
        "writing to",
        NAME,
        """
        INSERT INTO %s (database_name, collection_name, table_name, arrived, pending, pipeline)
        VALUES (?, ?, ?, ?, ?, ?)
        ON CONFLICT (database_name, collection_name) DO UPDATE SET
          table_name = excluded.table_name, arrived = excluded.arrived, pending = excluded.pending,
          pipeline = excluded.pipeline
        """
            .formatted(table),
        namespace.database(),
        namespace.collection(),
        entry.table(),
        entry.renameVersion(),
        entry.pending(),
        pipeline);
    entries.put(namespace, entry);
    latestRows.put(namespace, entry);
    owners.put(namespace, pipeline);
  }

  public void remove(Namespace namespace) {
    client.run(
        "deleting from",
        NAME,
        "DELETE FROM %s WHERE database_name = ? AND collection_name = ?".formatted(table),
        namespace.database(),
        namespace.collection());
    entries.remove(namespace);
    latestRows.remove(namespace);
    owners.remove(namespace);
  }
}
