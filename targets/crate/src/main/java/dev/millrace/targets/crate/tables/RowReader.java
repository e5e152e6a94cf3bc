package dev.millrace.targets.crate.tables;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.json.JsonMode;
import dev.millrace.model.MissingField;
import dev.millrace.table.RowBatches;
import dev.millrace.table.TableView;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.values.TableForm;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Reads rows in the form that {@code millrace verify} compares. A lookup by id sees a new row at
 * once. A query for all keys sees it only after {@code REFRESH TABLE}, so that statement runs
 * first.
 */
public final class RowReader {
  /** The number of ids in one query, as in {@link CrateTable}. */
  private static final int KEYS_AT_ONCE = 100;

  private final CrateClient client;
  private final CrateSettings config;

  /** Caches each table's columns until a caller next asks for the first page of its keys. */
  private final Map<String, Found> known = new HashMap<>();

  /** For each row that was read, by key: the fields that its column {@code data} lacks. */
  private final Map<String, List<MissingField>> lacking = new HashMap<>();

  private final WarnOnce warnings = new WarnOnce(UnfinishedUpgrades.class);

  public RowReader(CrateClient client, CrateSettings config) {
    this.client = client;
    this.config = config;
  }

  /**
   * @param hasDeletedAt whether the table has {@code deleted_at}, for soft deletes
   */
  private record Found(
      String name, String quoted, boolean hasDeletedAt, TableForm form, boolean isPartitioned) {}

  private JsonMode json() {
    return config.tables().json();
  }

  public Optional<TableForm> form(String name) {
    return table(name).map(Found::form);
  }

  /** The column types alone would not show values that the server rejected. */
  public Map<String, List<MissingField>> lacking() {
    return lacking;
  }

  public void forgetColumns(String name) {
    known.remove(name);
  }

  public List<String> keys(String name, @Nullable String after, int limit) {
    if (after == null) {
      known.remove(name);
    }
    Optional<Found> table = table(name);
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
  public long count(String name) {
    return table(name).map(this::count).orElse(0L);
  }

  private long count(Found table) {
    String sql =
        "SELECT count(*) FROM %s%s"
            .formatted(table.quoted(), table.hasDeletedAt() ? " WHERE deleted_at IS NULL" : "");
    return client.run("counting rows of", table.name(), sql).rows().path(0).path(0).asLong(0);
  }

  public void rows(String name, Collection<String> keys, TableView.Shown shown) {
    table(name)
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

  private void rows(Found table, List<String> keys, TableView.Shown shown) {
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
      Document row = new Document(oid, "", whole, data, misfit != null, null, null);
      lacking.put(oid, List.copyOf(LackingFields.of(row, table.form())));
      return table.form().comparable(whole).json();
    } catch (JacksonException e) {
      // The text is not valid JSON, so another program has damaged data_misfit. Return it
      // unchanged, so that the comparison reports the row as different.
      return whole;
    }
  }

  private static byte @Nullable [] bytes(JsonNode text) {
    return text.isNull() ? null : text.asString().getBytes(StandardCharsets.UTF_8);
  }

  private static void inParts(Collection<String> keys, Consumer<List<String>> part) {
    List<String> all = List.copyOf(keys);
    for (int at = 0; at < all.size(); at += KEYS_AT_ONCE) {
      part.accept(all.subList(at, Math.min(all.size(), at + KEYS_AT_ONCE)));
    }
  }

  /** Empty if the table is missing or lacks Millrace's columns. */
  private Optional<Found> table(String name) {
    return Optional.ofNullable(
        known.computeIfAbsent(
            name,
            any ->
                TableColumns.of(client, config.schema(), name)
                    .filter(TableColumns::canStoreDocuments)
                    .map(columns -> found(name, columns))
                    .orElse(null)));
  }

  private Found found(String name, TableColumns columns) {
    if (columns.has(UnfinishedUpgrades.MARK)) {
      warnings.warn(UnfinishedUpgrades.warning(name));
    }
    return new Found(
        name,
        CrateTable.quoted(config.schema(), name),
        columns.has(TableColumns.DELETED_AT),
        new TableForm(columns.data(), json(), columns.isNative()),
        columns.isPartitioned());
  }
}
