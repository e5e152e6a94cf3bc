package dev.millrace.targets.crate;

import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.RowBatches;
import dev.millrace.table.TableView;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.state.CatalogEntries;
import dev.millrace.targets.crate.state.CatalogEntry;
import dev.millrace.targets.crate.state.CrateDeadLetterStore;
import dev.millrace.targets.crate.state.SuspendedTables;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.LackingFields;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Reads the tables of {@link CrateSink} for {@code millrace verify}. A lookup by id sees a new row
 * at once. A query for all keys sees a new row only after {@code REFRESH TABLE}, so that statement
 * runs first.
 */
final class CrateTableView implements TableView {
  /** The number of ids in one query, as in {@link CrateTable}. */
  private static final int KEYS_AT_ONCE = 100;

  private static final byte[] ID = "_id".getBytes(StandardCharsets.UTF_8);

  private final CrateClient client;
  private final CrateSettings config;
  private final Function<RawValue, String> key;
  private final String pipeline;
  private final CatalogEntries entries;
  private final DeadLetterTable deadLetters;
  private final SuspendedTables suspended;

  /**
   * Caches each collection's table until a caller next asks for the first page of its keys. A
   * missing table is not cached, because the pipeline may create it at any time.
   */
  private final Map<Namespace, Found> known = new HashMap<>();

  /**
   * For each row that the last call of {@link #rows} read, by key: the fields of its document that
   * the column {@code data} lacks.
   */
  private final Map<String, List<String>> lacking = new HashMap<>();

  CrateTableView(CrateSettings config, Function<RawValue, String> key, String pipeline) {
    this.client = new CrateClient(config);
    this.config = config;
    this.key = key;
    this.pipeline = pipeline;
    this.entries = new CatalogEntries(client, config.schema());
    this.deadLetters = new CrateDeadLetterStore(client, config.schema(), pipeline);
    this.suspended = new SuspendedTables(client, config.schema(), pipeline);
  }

  /**
   * @param hasDeletedAt whether the table has {@code deleted_at}, for soft deletes
   */
  private record Found(
      String name, String quoted, boolean hasDeletedAt, Column data, boolean isPartitioned) {}

  @Override
  public JsonMode json() {
    return config.tables().json();
  }

  @Override
  public void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    Column data = table(namespace).map(Found::data).orElse(Column.NEW);
    out.raw(ColumnForms.comparable(jsonOf(document), data, json()).json());
  }

  private byte[] jsonOf(RawValue document) {
    JsonBuffer out = new JsonBuffer();
    BsonJson.document(document.bytes(), document.offset(), json(), out);
    return out.toByteArray();
  }

  /**
   * Returns the fields that the document's row lacked in the last call of {@link #rows}. The column
   * types alone would not show values that the server rejected.
   */
  @Override
  public List<String> missingValues(Namespace namespace, RawValue document) {
    byte[] bson = document.bytes();
    int at = BsonBytes.findField(bson, document.offset(), ID);
    if (at < 0) {
      return List.of();
    }
    int start = at + ID.length + 2;
    RawValue id =
        new RawValue(bson[at], bson, start, BsonBytes.skipValue(bson[at], bson, start) - start);
    return lacking.getOrDefault(key(id), List.of());
  }

  @Override
  public void forgetColumns(Namespace namespace) {
    known.remove(namespace);
  }

  @Override
  public List<String> unexpectedNames(Predicate<Namespace> collections) {
    return CrateCheck.names(
            client, config, collections().stream().filter(collections).toList(), entries)
        .lines();
  }

  @Override
  public boolean keepsDropped() {
    return config.tables().keepOnDrop();
  }

  @Override
  public String key(RawValue id) {
    return key.apply(id);
  }

  @Override
  public Set<Namespace> collections() {
    entries.readIfExists();
    return entries.all().keySet();
  }

  @Override
  public List<String> keys(Namespace namespace, @Nullable String after, int limit) {
    if (after == null) {
      known.remove(namespace);
    }
    Optional<Found> table = table(namespace);
    if (table.isEmpty()) {
      return List.of();
    }
    Found it = table.get();
    if (after == null) {
      client.runLong("refreshing", it.name(), "REFRESH TABLE " + it.quoted());
    }
    Reply reply =
        client.run(
            "reading keys from",
            it.name(),
            "SELECT oid FROM %s WHERE oid > ?%s ORDER BY oid LIMIT %s"
                .formatted(it.quoted(), it.hasDeletedAt() ? " AND deleted_at IS NULL" : "", limit),
            after == null ? "" : after);
    List<String> keys = new ArrayList<>();
    reply.rows().values().forEach(row -> keys.add(row.get(0).asString()));
    return keys;
  }

  /** Counts the rows as of the table's last refresh. */
  @Override
  public OptionalLong count(Namespace namespace, long limit) {
    return OptionalLong.of(table(namespace).map(this::count).orElse(0L));
  }

  private long count(Found table) {
    String sql =
        "SELECT count(*) FROM %s%s"
            .formatted(table.quoted(), table.hasDeletedAt() ? " WHERE deleted_at IS NULL" : "");
    return client.run("counting rows of", table.name(), sql).rows().path(0).path(0).asLong(0);
  }

  @Override
  public void rows(Namespace namespace, Collection<String> keys, Shown shown) {
    lacking.clear();
    table(namespace)
        .ifPresent(table ->
            inParts(
                keys,
                some ->
                    RowBatches.read(
                        table.name(), sizes(table, some), batch -> rows(table, batch, shown))));
  }

  private Map<String, Long> sizes(Found table, List<String> keys) {
    Map<String, Long> bytes = new HashMap<>();
    for (JsonNode row :
        select(table, "octet_length(CAST(data AS TEXT)), octet_length(data_misfit)", keys)) {
      bytes.merge(row.get(0).asString(), row.get(1).asLong(0) + row.get(2).asLong(0), Long::sum);
    }
    return bytes;
  }

  private void rows(Found table, List<String> keys, Shown shown) {
    String columns =
        "CAST(data AS TEXT), data_misfit, version" + (table.hasDeletedAt() ? ", deleted_at" : "");
    Set<String> seen = new HashSet<>();
    for (JsonNode row : select(table, columns, keys)) {
      if (row.path(4).isNull() || row.path(4).isMissingNode()) {
        String oid = row.get(0).asString();
        String version = row.get(3).isNull() ? null : row.get(3).asString();
        // A partitioned table can have several rows with this id. Report each further one without a
        // document, so that it counts as a difference.
        shown.row(
            oid,
            seen.add(oid) ? whole(table, oid, bytes(row.get(1)), bytes(row.get(2))) : null,
            version);
      }
    }
  }

  /** Reads the id and these columns of the rows with these keys. */
  private Collection<JsonNode> select(Found table, String columns, List<String> keys) {
    if (table.isPartitioned()) {
      client.runLong("refreshing", table.name(), "REFRESH TABLE " + table.quoted());
    }
    return client
        .run(
            "reading rows from",
            table.name(),
            // Filter only by id. With a further condition, CrateDB finds only refreshed rows.
            "SELECT oid, %s FROM %s WHERE oid = ?%s"
                .formatted(columns, table.quoted(), " OR oid = ?".repeat(keys.size() - 1)),
            keys.toArray())
        .rows()
        .values();
  }

  /**
   * Returns the row's whole document in the form that is compared: from {@code data_misfit} if that
   * is set, else from {@code data}; null if both are null. Also records in {@code lacking} which
   * fields {@code data} lacks.
   */
  private byte @Nullable [] whole(
      Found table, String oid, byte @Nullable [] data, byte @Nullable [] misfit) {
    byte[] whole = misfit == null ? data : misfit;
    if (whole == null) {
      return null;
    }
    try {
      Document row = new Document(oid, "", whole, data, misfit != null, null);
      lacking.put(oid, List.copyOf(LackingFields.of(row, table.data(), json())));
      return ColumnForms.comparable(whole, table.data(), json()).json();
    } catch (JacksonException e) {
      // The text is not valid JSON, so another program has damaged data_misfit. Return it
      // unchanged, so that the comparison reports the row as different.
      return whole;
    }
  }

  private static byte @Nullable [] bytes(JsonNode text) {
    return text.isNull() ? null : text.asString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns those of the keys that have a dead letter. Ignores a dead letter if the document's row
   * has the same or a newer version: a crash can occur between writing a row and deleting its dead
   * letter.
   */
  @Override
  public Set<String> deadLetters(Namespace namespace, Collection<String> keys) {
    Map<String, String> versions = deadLetters.versions(namespace, keys);
    Set<String> open = new HashSet<>(versions.keySet());
    table(namespace)
        .ifPresent(table ->
            inParts(
                versions.keySet(),
                some -> {
                  for (JsonNode row : select(table, TableColumns.VERSION, some)) {
                    String id = row.get(0).asString();
                    if (versions.getOrDefault(id, "").compareTo(row.get(1).asString("")) <= 0) {
                      open.remove(id);
                    }
                  }
                }));
    return open;
  }

  @Override
  public boolean isBehind(Namespace namespace) {
    return suspended.isStored(namespace);
  }

  private static void inParts(Collection<String> keys, Consumer<List<String>> part) {
    List<String> all = List.copyOf(keys);
    for (int at = 0; at < all.size(); at += KEYS_AT_ONCE) {
      part.accept(all.subList(at, Math.min(all.size(), at + KEYS_AT_ONCE)));
    }
  }

  /** Returns the collection's table; empty if it is missing or lacks Millrace's columns. */
  private Optional<Found> table(Namespace namespace) {
    return Optional.ofNullable(known.computeIfAbsent(namespace, it -> find(it).orElse(null)));
  }

  private Optional<Found> find(Namespace namespace) {
    entries.readIfExists();
    return entries
        .of(namespace)
        .map(CatalogEntry::table)
        .flatMap(name ->
            TableColumns.of(client, config.schema(), name)
                .filter(TableColumns::canStoreDocuments)
                .map(columns -> found(name, columns)));
  }

  private Found found(String name, TableColumns columns) {
    return new Found(
        name,
        CrateTable.quoted(config.schema(), name),
        columns.has(TableColumns.DELETED_AT),
        columns.data(),
        columns.isPartitioned());
  }

  @Override
  public Optional<TableView> another() {
    return Optional.of(new CrateTableView(config, key, pipeline));
  }

  @Override
  public void close() {
    client.close();
  }
}
