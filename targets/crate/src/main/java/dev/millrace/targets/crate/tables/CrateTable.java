package dev.millrace.targets.crate.tables;

import dev.millrace.json.JsonMode;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.EmptyValues;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.values.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** One collection's table: its statements and queries. */
public final class CrateTable {
  /**
   * The number of ids in one lookup. They are joined with {@code OR}, which finds a new row at
   * once. A list of ids would find it only after CrateDB has refreshed the table.
   */
  private static final int KEYS_PER_LOOKUP = 100;

  public static final int PAGE = 10_000;

  private final CrateClient client;
  private final String schema;
  private final String name;
  private final boolean softDeletes;
  private final boolean hasDeletedAt;
  private TableColumns columns;
  private @Nullable TableForm form;

  public CrateTable(
      CrateClient client, String schema, String name, TableColumns columns, boolean softDeletes) {
    this.client = client;
    this.schema = schema;
    this.name = name;
    this.columns = columns;
    this.softDeletes = softDeletes;
    this.hasDeletedAt = columns.has(TableColumns.DELETED_AT);
  }

  public String name() {
    return name;
  }

  public String quoted() {
    return quoted(schema, name);
  }

  public static String quoted(String schema, String name) {
    return Names.quoted(schema) + "." + Names.quoted(name);
  }

  public static String renameSql(String schema, String from, String to) {
    return "ALTER TABLE %s RENAME TO %s".formatted(quoted(schema, from), Names.quoted(to));
  }

  public TableColumns columns() {
    return columns;
  }

  public boolean isPartitioned() {
    return columns.isPartitioned();
  }

  /**
   * For servers before 5.10, removes the nulls, empty arrays and empty names that {@code data}
   * cannot hold. {@code data_misfit} then stores the whole document.
   */
  public Document storable(Document document) {
    if (!columns.losesEmptyValues() || columns.isNative() || document.data() == null) {
      return document;
    }
    Value whole = Value.parse(document.fitting());
    Value rest = EmptyValues.removedFrom(EmptyValues.withoutEmptyNames(whole, data()), data());
    return rest.equals(whole) ? document : document.with(rest.json());
  }

  /** Whether {@link #storable} leaves out a field because its name is empty. */
  public boolean losesEmptyName(Document document) {
    if (!columns.losesEmptyValues()) {
      return false;
    }
    Value whole = Value.parse(document.fitting());
    return !EmptyValues.withoutEmptyNames(whole, data()).equals(whole);
  }

  public boolean usesSoftDeletes() {
    return softDeletes;
  }

  /** Returns the column {@code data}, as it was last read. */
  public Column data() {
    return columns.data();
  }

  /** Reads the table's columns again. */
  public void reloadColumns() {
    columns.readAgain(client, schema, name).ifPresent(now -> columns = now);
    form = null;
  }

  /** Returns the form for writing. In a nearly full table, it gives maps no further columns. */
  public TableForm form(JsonMode mode) {
    if (form == null) {
      form =
          new TableForm(
              ColumnBudget.withMapsClosed(this),
              mode,
              columns.isNative(),
              !columns.losesEmptyValues());
    }
    return form;
  }

  /** Whether the table's limit allows this many more columns. */
  public boolean hasRoomFor(int more) {
    return columns.count() + more <= maxColumns();
  }

  /** Raises the table's limit by the columns just dropped, because CrateDB still counts those. */
  public void regainRoomOf(int dropped) {
    long limit = maxColumns();
    if (limit <= Integer.MAX_VALUE - dropped) {
      client.run(
          "raising the limit of columns of",
          name,
          "ALTER TABLE %s SET (\"mapping.total_fields.limit\" = %s)"
              .formatted(quoted(), limit + dropped));
    }
  }

  public long maxColumns() {
    Reply limit =
        client.run(
            "reading the settings of",
            name,
            "SELECT settings['mapping']['total_fields']['limit'] FROM information_schema.tables"
                + " WHERE table_schema = ? AND table_name = ?",
            schema,
            name);
    return limit.rows().path(0).path(0).asLong(Long.MAX_VALUE);
  }

  private String columnList() {
    return "oid, data, version, data_misfit" + (hasDeletedAt ? ", deleted_at" : "");
  }

  private String placeholders() {
    return hasDeletedAt ? "?, ?, ?, ?, ?" : "?, ?, ?, ?";
  }

  /**
   * Returns an upsert that leaves the stored row unchanged if that has a newer version. Parameters:
   * {@link Document#row}.
   */
  public String upsert() {
    StringBuilder sets = new StringBuilder();
    for (String column : List.of(TableColumns.DATA, TableColumns.MISFIT, TableColumns.DELETED_AT)) {
      if (hasDeletedAt || !column.equals(TableColumns.DELETED_AT)) {
        sets.append(
            "%s = CASE WHEN excluded.version >= coalesce(version, '') THEN excluded.%s ELSE %s END, "
                .formatted(column, column, column));
      }
    }
    return "INSERT INTO %s (%s) VALUES (%s) ON CONFLICT (oid) DO UPDATE SET %sversion = greatest(version, excluded.version)"
        .formatted(quoted(), columnList(), placeholders(), sets);
  }

  /** Parameters: {@link Document#row}. */
  public String insert() {
    return "INSERT INTO %s (%s) VALUES (%s)".formatted(quoted(), columnList(), placeholders());
  }

  /** Returns an insert that skips an existing row. Parameters: {@link Document#row}. */
  public String insertIfAbsent() {
    return insert() + " ON CONFLICT (oid) DO NOTHING";
  }

  /**
   * Returns an update of a row that has not changed since it was read. Parameters: {@link
   * Document#row} without the id; then the id, {@code _seq_no} and {@code _primary_term}.
   */
  public String update() {
    return "UPDATE %s SET data = ?, version = ?, data_misfit = ?%s WHERE oid = ? AND _seq_no = ? AND _primary_term = ?"
        .formatted(quoted(), hasDeletedAt ? ", deleted_at = ?" : "");
  }

  /**
   * Returns a delete that applies only if the row has not changed since it was read. Parameters:
   * the row's id, {@code _seq_no} and {@code _primary_term}.
   */
  public String delete() {
    return "DELETE FROM %s WHERE oid = ? AND _seq_no = ? AND _primary_term = ?".formatted(quoted());
  }

  /**
   * Returns a soft delete, which keeps the row's data and an earlier time of deletion. Parameters:
   * id, version, time of deletion.
   */
  public String softDelete() {
    return "INSERT INTO %s (oid, version, deleted_at) VALUES (?, ?, ?) ON CONFLICT (oid) DO UPDATE SET deleted_at = CASE WHEN excluded.version >= coalesce(version, '') THEN coalesce(deleted_at, excluded.deleted_at) ELSE deleted_at END, version = greatest(version, excluded.version)"
        .formatted(quoted());
  }

  /** Returns the parameters of an insert or upsert. */
  @Nullable Object[] row(
      String oid,
      Request.@Nullable Json data,
      String version,
      @Nullable String misfit,
      @Nullable String deletedAt) {
    return hasDeletedAt
        ? new @Nullable Object[] {oid, data, version, misfit, deletedAt}
        : new @Nullable Object[] {oid, data, version, misfit};
  }

  /** Reads the current versions of the rows with these ids, including rows not yet refreshed. */
  public Map<String, StoredRow> storedVersions(Collection<String> oids) {
    refreshForLookup();
    Map<String, StoredRow> stored = new HashMap<>();
    List<String> all = new ArrayList<>(oids);
    for (int from = 0; from < all.size(); from += KEYS_PER_LOOKUP) {
      List<String> some = all.subList(from, Math.min(from + KEYS_PER_LOOKUP, all.size()));
      String any = "oid = ?" + " OR oid = ?".repeat(some.size() - 1);
      Reply reply =
          client.run(
              "reading from",
              name,
              "SELECT oid, version, _seq_no, _primary_term FROM %s WHERE %s"
                  .formatted(quoted(), any),
              some.toArray());
      stored.putAll(storedRows(reply));
    }
    return stored;
  }

  private static SequencedMap<String, StoredRow> storedRows(Reply reply) {
    SequencedMap<String, StoredRow> rows = new LinkedHashMap<>();
    for (JsonNode row : reply.rows().values()) {
      String version = row.get(1).isNull() ? "" : row.get(1).asString();
      rows.put(
          row.get(0).asString(), new StoredRow(version, row.get(2).asLong(), row.get(3).asLong()));
    }
    return rows;
  }

  /** Reads the row's current {@code data}. */
  public Optional<JsonNode> document(String oid) {
    refreshForLookup();
    Reply reply =
        client.run(
            "reading from", name, "SELECT data FROM %s WHERE oid = ?".formatted(quoted()), oid);
    return reply.rows().isEmpty() ? Optional.empty() : Optional.of(reply.rows().get(0).get(0));
  }

  /**
   * Refreshes the table if it is partitioned, so that a lookup by id finds new rows. Without a
   * refresh, only a lookup by the whole primary key finds them, and in a partitioned table the id
   * is just a part of that key.
   */
  private void refreshForLookup() {
    if (isPartitioned()) {
      refresh();
    }
  }

  /** Makes all rows visible to {@link #page}. */
  public void refresh() {
    client.runLong("refreshing", name, "REFRESH TABLE " + quoted());
  }

  /**
   * Returns the next page of rows, ordered by id, whose version is null or meets the condition. If
   * soft deletes are on, skips rows that are marked as deleted.
   *
   * @param condition SQL with one placeholder, which receives {@code version}
   * @param after the last id of the previous page
   */
  public SequencedMap<String, StoredRow> page(
      String condition, String version, Optional<String> after) {
    String select =
        "SELECT oid, version, _seq_no, _primary_term FROM %s WHERE (%s OR version IS NULL) AND oid %s ?%s ORDER BY oid LIMIT %s"
            .formatted(
                quoted(),
                condition,
                after.isPresent() ? ">" : ">=",
                softDeletes ? " AND deleted_at IS NULL" : "",
                PAGE);
    return storedRows(client.runLong("reading from", name, select, version, after.orElse("")));
  }
}
