package dev.millrace.targets.crate.tables;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.values.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * The columns of an existing table, including those nested in objects.
 *
 * @param topLevel the top-level columns, by name
 * @param key the primary key; empty unless it is {@code oid}, alone or with generated columns
 * @param losesEmptyValues whether the server drops nulls and new empty arrays, as it does before
 *     5.10
 */
public record TableColumns(
    Map<String, Column> topLevel, List<String> key, boolean losesEmptyValues) {
  public static final String OID = "oid";
  public static final String DATA = "data";
  public static final String VERSION = "version";
  public static final String MISFIT = "data_misfit";
  public static final String DELETED_AT = "deleted_at";

  /**
   * This column has no values. It marks a native table, and follows it through renames and backups.
   */
  public static final String NATIVE = "millrace_native";

  /** Reads the columns; empty if the table does not exist. */
  public static Optional<TableColumns> of(CrateClient client, String schema, String table) {
    return of(client, schema, table, () -> usableKey(client, schema, table));
  }

  /**
   * Reads the columns again, but reuses the known primary key, which does not change while the
   * table has rows.
   */
  Optional<TableColumns> readAgain(CrateClient client, String schema, String table) {
    return of(client, schema, table, this::key);
  }

  private static Optional<TableColumns> of(
      CrateClient client, String schema, String table, Supplier<List<String>> keyOfTable) {
    Reply columns =
        client.run(
            "reading the columns of",
            table,
            "SELECT column_details['name'], column_details['path'], data_type, column_details, ordinal_position"
                + " FROM information_schema.columns WHERE table_schema = ? AND table_name = ?",
            schema,
            table);
    if (columns.rows().isEmpty()) {
      confirmAbsence(client, "columns", schema, table);
      return Optional.empty();
    }
    List<String> key = keyOfTable.get();
    boolean isOld = lacksPolicies(columns.rows());
    // CrateDB numbers all columns as they are added, so those that a user has declared precede
    // Millrace's.
    int firstOwn = positionOf(MISFIT, columns.rows());
    boolean mayHaveSizes =
        columns
            .rows()
            .valueStream()
            .anyMatch(row ->
                !row.get(1).isEmpty()
                    && (row.path(4).asInt(0) < firstOwn
                        || row.get(2).asString().startsWith("numeric")));
    // Skip SHOW CREATE TABLE if there is no key: this may be a view, for which it fails.
    TableDefinition definition =
        (isOld || mayHaveSizes) && !key.isEmpty()
            ? TableDefinition.of(client, schema, table)
            : new TableDefinition("");
    return Optional.of(new TableColumns(tree(columns.rows(), definition, firstOwn), key, isOld));
  }

  /** Returns the largest integer if the table lacks the column. */
  private static int positionOf(String ownColumn, JsonNode rows) {
    return rows.valueStream()
        .filter(row -> row.get(0).asString().equals(ownColumn))
        .mapToInt(row -> row.path(4).asInt(0))
        .findAny()
        .orElse(Integer.MAX_VALUE);
  }

  private static Map<String, Column> tree(JsonNode rows, TableDefinition definition, int firstOwn) {
    Map<List<String>, String> policies = definition.objectPolicies();
    Map<List<String>, Column.Size> sizes = definition.sizes();

    Column table = Column.of("object", "strict");
    for (JsonNode row : rows.values()) {
      List<String> path = new ArrayList<>(List.of(row.get(0).asString()));
      row.get(1).values().forEach(name -> path.add(name.asString()));
      Column type =
          Column.of(
              row.get(2).asString(),
              policies.getOrDefault(path, row.get(3).path("policy").asString("")));
      int position = row.path(4).asInt(0);
      table.put(
          Reply.JSON.valueToTree(path),
          new Column(
              type.type(),
              type.dimensions(),
              type.children(),
              sizes.getOrDefault(path, Column.Size.NONE),
              position < firstOwn));
    }
    return table.children();
  }

  private static boolean lacksPolicies(JsonNode rows) {
    return rows.values().stream()
        .anyMatch(row -> row.get(2).asString().startsWith("object") && !row.get(3).has("policy"));
  }

  private static List<String> usableKey(CrateClient client, String schema, String table) {
    Reply key =
        client.run(
            "reading the primary key of",
            table,
            "SELECT column_name FROM information_schema.key_column_usage"
                + " WHERE table_schema = ? AND table_name = ?",
            schema,
            table);
    if (key.rows().isEmpty()) {
      confirmAbsence(client, "key_column_usage", schema, table);
    }
    List<String> names = firstColumn(key);
    List<String> others = names.stream().filter(name -> !name.equals(OID)).toList();
    return names.contains(OID)
            && (others.isEmpty() || generated(client, schema, table).containsAll(others))
        ? names
        : List.of();
  }

  private static List<String> generated(CrateClient client, String schema, String table) {
    String select =
        "SELECT column_name FROM information_schema.columns WHERE table_schema = ? AND table_name = ? AND generation_expression IS NOT NULL";
    return firstColumn(client.run("reading the columns of", table, select, schema, table));
  }

  private static List<String> firstColumn(Reply reply) {
    return reply.rows().valueStream().map(row -> row.get(0).asString()).toList();
  }

  /**
   * Throws if an empty result from {@code information_schema} cannot be trusted. A starting node
   * lists nothing, so this checks that a table known to exist is listed.
   */
  private static void confirmAbsence(CrateClient client, String view, String schema, String table) {
    Optional<String> known = client.knownTable().filter(it -> !it.equals(table));
    if (known.isEmpty()) {
      return;
    }
    String select =
        "SELECT DISTINCT table_name FROM information_schema.%s WHERE table_schema = ? AND table_name IN (?, ?)"
            .formatted(view);
    JsonNode listed =
        client.run("listing the tables in", schema, select, schema, table, known.get()).rows();
    if (listed.size() != 1 || !listed.get(0).get(0).asString().equals(known.get())) {
      throw CrateFailures.starting(client.name());
    }
  }

  /**
   * Whether the primary key has generated columns besides {@code oid}. Millrace treats such a table
   * as partitioned, and writes it with {@code PartitionedRows}.
   */
  public boolean isPartitioned() {
    return key.size() > 1;
  }

  public boolean has(String column) {
    return topLevel.containsKey(column);
  }

  public boolean isNative() {
    return has(NATIVE);
  }

  public int count() {
    return topLevel.values().stream().mapToInt(Column::count).sum();
  }

  /** Whether the table has a usable key and an object column {@code data}. */
  public boolean canStoreDocuments() {
    Column data = topLevel.get(DATA);
    return !key.isEmpty() && data != null && data.isObject() && data.dimensions() == 0;
  }

  /** Returns the column {@code data}, which stores the documents. */
  public Column data() {
    Column data = topLevel.get(DATA);
    if (data == null) {
      throw new IllegalStateException("a table without documents was opened");
    }
    return data;
  }
}
