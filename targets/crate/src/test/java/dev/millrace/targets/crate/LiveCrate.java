package dev.millrace.targets.crate;

import com.mongodb.MongoNamespace;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.ByValue;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.TcpProxy;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.TableForm;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A schema of its own in the CrateDB that is given, and what a person sees of it. */
public final class LiveCrate implements AutoCloseable {
  private static final URI NODE =
      URI.create(Optional.ofNullable(System.getenv("CRATEDB_URL")).orElse("http://localhost:4200"));

  private final String schema;
  private final TcpProxy proxy = TcpProxy.to(NODE.getHost(), NODE.getPort());
  private final CrateClient person;
  private Optional<Boolean> nativeSetting = Optional.empty();

  /** Makes nothing yet. */
  public LiveCrate() {
    this("millrace_" + UUID.randomUUID().toString().replace("-", ""));
  }

  /** Uses a schema whose name is fixed. {@link #close} drops its tables too. */
  public LiveCrate(String schema) {
    this.schema = schema;
    this.person = new CrateClient(config(NODE, TableOptions.USUAL).settings(), Optional.empty());
  }

  /** Sets {@code native: false} in the settings that this returns later. */
  LiveCrate withExtendedJson() {
    nativeSetting = Optional.of(false);
    return this;
  }

  /** Where the server itself is, without a proxy before it. */
  public static URI node() {
    return NODE;
  }

  /** Returns the server's reply to a request that a gateway has received. */
  static String forward(HttpClient http, ReplayedCrate.Asked asked) {
    HttpRequest request =
        HttpRequest.newBuilder(NODE.resolve("/_sql"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(asked.body().toString()))
            .build();
    HttpResponse<String> reply =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    return reply.statusCode() + "\n" + reply.body();
  }

  ServerVersion version() {
    return ServerVersion.requireSupported(person);
  }

  public String schema() {
    return schema;
  }

  TcpProxy proxy() {
    return proxy;
  }

  CrateTarget config() {
    return config(TableOptions.USUAL);
  }

  CrateTarget config(TableOptions tables) {
    return config(URI.create("http://" + proxy.address() + "/"), tables);
  }

  CrateTarget config(URI node, TableOptions tables) {
    return config(node, tables, CrateObjects.DYNAMIC, OnMisfit.TEXT);
  }

  CrateTarget config(URI node, TableOptions tables, CrateObjects objects, OnMisfit onMisfit) {
    return new CrateTarget(
        List.of(node),
        Optional.empty(),
        schema,
        tables,
        objects,
        onMisfit,
        OnForeignTable.REFUSE,
        nativeSetting,
        Optional.empty());
  }

  /**
   * Returns the document as {@link #documents} does. A native table has no wrappers and no nulls.
   */
  public BsonDocument asHeld(BsonDocument document) {
    if (nativeSetting.isPresent()) {
      return ByValue.of(document);
    }
    RawValue bson = RawValue.of(document);
    JsonBuffer json = new JsonBuffer();
    BsonJson.document(bson.bytes(), bson.offset(), JsonMode.RELAXED, json);
    return withoutWrappers(json.toByteArray());
  }

  private static BsonDocument withoutWrappers(byte[] json) {
    byte[] bare =
        new TableForm(Column.NEW, JsonMode.RELAXED, /* isNative= */ true).comparable(json).json();
    // A NUMERIC pads integers with zeros, and the driver would round them to doubles.
    return ByValue.parse(new String(bare, StandardCharsets.UTF_8).replaceAll("\\.0{18}\\b", ""));
  }

  Reply run(String sql, @Nullable Object... parameters) {
    return person.runLong("trying", schema, sql, parameters);
  }

  Reply bulk(String sql, List<@Nullable Object[]> rows) {
    return person.finish(person.begin(Request.bulk(sql, rows)), "trying", schema, any -> false);
  }

  /** Cells as text; null for null. */
  public List<List<@Nullable String>> query(String sql, @Nullable Object... parameters) {
    List<List<@Nullable String>> rows = new ArrayList<>();
    for (JsonNode row : run(sql, parameters).rows().values()) {
      List<@Nullable String> cells = new ArrayList<>();
      for (JsonNode cell : row.values()) {
        cells.add(cell.isNull() ? null : cell.isString() ? cell.asString() : cell.toString());
      }
      rows.add(cells);
    }
    return rows;
  }

  public String quoted(String table) {
    return CrateTable.quoted(schema, table);
  }

  /** The names of all, in their order. */
  public List<String> tables() {
    List<String> tables = new ArrayList<>();
    query(
            "SELECT table_name FROM information_schema.tables WHERE table_schema = ? ORDER BY 1",
            schema)
        .forEach(row -> tables.add(String.valueOf(row.getFirst())));
    return tables;
  }

  Optional<String> tableOf(Namespace namespace) {
    if (!tables().contains("millrace_collections")) {
      return Optional.empty();
    }
    return query(
            "SELECT table_name FROM %s WHERE database_name = ? AND collection_name = ?"
                .formatted(quoted("millrace_collections")),
            namespace.database(),
            namespace.collection())
        .stream()
        .map(row -> String.valueOf(row.getFirst()))
        .findFirst();
  }

  /** All documents that live, each from where it is whole. */
  public Map<String, BsonDocument> documents(Namespace namespace) {
    Optional<String> name = tableOf(namespace);
    if (name.isEmpty()) {
      return Map.of();
    }
    String table = quoted(name.get());
    run("REFRESH TABLE " + table);
    TableColumns columns = TableColumns.of(person, schema, name.get()).orElseThrow();
    boolean marking = columns.has(TableColumns.DELETED_AT);
    Map<String, BsonDocument> documents = new HashMap<>();
    query(
            "SELECT oid, %s, data_misfit FROM %s%s LIMIT 1000000"
                .formatted(
                    columns.isNative() ? "CAST(data AS TEXT)" : "data",
                    table,
                    marking ? " WHERE deleted_at IS NULL" : ""))
        .forEach(row -> {
          String whole = String.valueOf(row.get(2) == null ? row.get(1) : row.get(2));
          documents.put(
              String.valueOf(row.get(0)),
              columns.isNative()
                  ? withoutWrappers(whole.getBytes(StandardCharsets.UTF_8))
                  : ByValue.parse(whole));
        });
    return documents;
  }

  /** All documents of one collection, to be held against the source's. */
  public SinkImage image(Namespace namespace) {
    SinkImage image = new SinkImage(true);
    MongoNamespace name = new MongoNamespace(namespace.database(), namespace.collection());
    documents(namespace).values().forEach(document -> image.put(name, document));
    return image;
  }

  Optional<CommitPoint> committed(String pipeline) {
    for (JsonNode row :
        run(
                "SELECT cluster_time, consistent, reason, excluded FROM %s WHERE pipeline = ?"
                    .formatted(quoted("millrace_commits")),
                pipeline)
            .rows()
            .values()) {
      List<String> excluded = new ArrayList<>();
      row.get(3).values().forEach(name -> excluded.add(name.asString()));
      long time = row.get(0).isNull() ? 0 : Long.parseUnsignedLong(row.get(0).asString(), 16);
      return Optional.of(
          new CommitPoint(time, row.get(1).asBoolean(), row.get(2).asString(), excluded));
    }
    return Optional.empty();
  }

  void dropAll() {
    tables().forEach(table -> run("DROP TABLE " + quoted(table)));
  }

  @Override
  public void close() {
    dropAll();
    person.close();
    proxy.close();
  }
}
