package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.harness.Relay;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SearchApi;
import dev.millrace.lab.SearchServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.targets.kafka.CommittedRecords;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.types.Types;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import tools.jackson.databind.JsonNode;

/**
 * What the fixtures from 1.3.0 on require: stops on request, removed pipelines, declared columns, a
 * records schema, the audit's noted rows and Iceberg's retired columns.
 */
abstract class StopCases extends UpgradeFixture {
  static final List<String> TARGETS =
      List.of("postgres", "sqlite", "mongodb", "search", "kafka", "nats", "iceberg");

  /** The targets that record which pipeline owns a table. */
  private static final List<String> WITH_OWNERS = TARGETS.subList(0, 4);

  private final String prefix;

  private SearchApi search;

  /** The log of {@code rivals.yaml}. */
  private String rivalsLog;

  /** The pipelines of that file by name, after Millrace has refused them. */
  private final Map<String, JsonNode> rivals = new HashMap<>();

  StopCases(Released shared) {
    released = shared;
    prefix = shared.version + "_";
  }

  /** Checks the indexes of {@code mirror.orders}, after the source has got one on {@code n}. */
  abstract void assertIndexesOfMongoTarget();

  @BeforeAll
  void upgrade() throws Exception {
    CompletableFuture<SearchServer> server =
        CompletableFuture.supplyAsync(() -> Lab.search(SearchServer.Product.OPENSEARCH));
    use(released, "millrace.yaml");
    search = server.get().api();
    variables.put("SEARCH", server.get().url());
    RestoredIndexes.load(released.file("search.jsonl"), search);

    MongoCollection<Document> orders = collection("shop", "orders");
    orders.createIndex(new Document("n", 1));
    orders.deleteMany(Filters.in("_id", 0, 1));
    orders.insertOne(new Document("_id", 3).append("n", 3));
    // They run first, so that they meet the records as the release has left them.
    runRivals();

    relay = run("millrace.yaml");
    relay.until("serving its page", true, () -> !relay.page().isEmpty());
    usePortOfRelay();
    collection("billing", "invoices")
        .insertOne(
            Document.parse(
                "{_id: 3, amount: 7.126, issuedAt: '2026-02-03T04:05:06Z', tags: ['b', 'c']}"));
  }

  private void runRivals() throws Exception {
    try (Relay other = run("rivals.yaml")) {
      other.until(
          "refusing or running each pipeline",
          false,
          () -> other.pipelines().stream().allMatch(it -> hasSettled(it, other.said())));
      other.pipelines().forEach(it -> rivals.put(it.path("name").asString(), it));
      rivalsLog = other.said();
    }
  }

  private static boolean hasSettled(JsonNode pipeline, String log) {
    return pipeline.path("state").asString().equals("stopped")
        || pipeline.path("events").asLong() > 0
        || log.contains(
            "MR-TABLE-FOREIGN: pipeline %s:".formatted(pipeline.path("name").asString()));
  }

  @AfterAll
  void deleteIndexes() {
    if (relay != null) {
      relay.close();
    }
    if (search != null) {
      search.deleteIndexes(prefix);
    }
  }

  @ParameterizedTest
  @FieldSource("TARGETS")
  void aStoppedPipelineKeepsItsTableAndResumesOnlyAtAStart(String target) throws Exception {
    String name = "stopped_" + target;
    relay.until("finding the stop of " + name, true, () -> pipeline(name).hasNonNull("stop"));
    assertThat(pipeline(name).path("state").asString()).isEqualTo("ended");
    assertThat(pipeline(name).at("/stop/stored").asBoolean()).isTrue();
    assertThat(rows("stopped", target, "orders")).as("without the later changes").isEqualTo(3);
    if (WITH_OWNERS.contains(target)) {
      assertThat(rivalsLog)
          .containsPattern("MR-TABLE-FOREIGN: pipeline rival_%s: .*%s".formatted(target, name));
    }

    ask(name, "start");
    awaitDelivered(relay, name);

    assertResumedWithoutSnapshot(name);
    assertThat(pipeline(name).hasNonNull("stop")).isFalse();
    assertThat(pipeline(name).path("events").asLong()).as("the later changes").isEqualTo(3);
    if (target.equals("mongodb")) {
      assertIndexesOfMongoTarget();
    }
    if (target.equals("search")) {
      assertThat(ask(name, "verify")).contains("\"documents\":2,", "\"extra\":0,");
    } else {
      // Consumers of Kafka see a transaction a moment after its commit.
      await()
          .untilAsserted(
              () -> assertHas(image("stopped", target, "orders"), database("shop"), "orders"));
    }
  }

  @Test
  void theNameOfARemovedPipelineWorksAgainOnlyIfItKeepsTheRows() throws Exception {
    for (String target : WITH_OWNERS) {
      assertRefused("removed_" + target, "MR-TABLE-FOREIGN");
    }

    collection("shop", "events").insertOne(new Document("_id", 3).append("n", 3));
    try (Relay again = run("removed.yaml")) {
      for (String target : TARGETS) {
        String name = "removed_" + target;
        awaitDelivered(again, name);
        await()
            .untilAsserted(() ->
                assertThat(rows("removed", target, "events"))
                    .as("with the kept row, in %s", target)
                    .isEqualTo(4));
        // In the other targets, the resume position stays with the data.
        assertThat(again.said().contains(snapshotLine(name)))
            .as("a snapshot in %s", target)
            .isEqualTo(WITH_OWNERS.contains(target));
      }
    }
  }

  @Test
  void declaredColumnsKeepTheirTypesAndDefaultsInPostgres() throws Exception {
    awaitDelivered(relay, "declared_postgres");

    assertResumedWithoutSnapshot("declared_postgres");
    assertThat(
            postgres(
                """
                SELECT concat_ws(' ', state, amount, issued_at AT TIME ZONE 'UTC', tags)
                FROM declared.invoices WHERE id = '3'
                """))
        .containsExactly("draft 7.13 2026-02-03 04:05:06 {b,c}");
  }

  @Test
  void declaredColumnsKeepTheirTypesAndDefaultsInSqlite() throws Exception {
    awaitDelivered(relay, "declared_sqlite");

    assertResumedWithoutSnapshot("declared_sqlite");
    assertThat(
            query(
                "sqlite",
                "declared",
                "SELECT concat_ws(' ', state, amount, issued_at) FROM invoices WHERE id = '3'"))
        .containsExactly("draft 7.126 2026-02-03 04:05:06.000");
    assertHas(SqliteImage.read(sqliteFile("declared")), database("billing"), "invoices");
  }

  @Test
  void configuredTypesOfPostgresDoNotCountAsChanged() throws Exception {
    awaitDelivered(relay, "reports");

    assertResumedWithoutSnapshot("reports");
    assertThat(postgres("SELECT concat_ws(' ', amount, tags) FROM reports.invoices WHERE id = '3'"))
        .containsExactly("7.13 {b,c}");
    assertThat(ask("reports", "verify")).contains("\"documents\":4,");
  }

  @Test
  void theRecordsStayInTheirSchema() throws Exception {
    assertRefused("without_records_schema", "MR-POSTGRES-RECORDS");
    awaitDelivered(relay, "reports");

    assertThat(
            postgres(
                """
                SELECT table_name || ' ' || table_type FROM information_schema.tables
                WHERE table_schema = 'reports'
                """))
        .containsExactlyInAnyOrder("invoices BASE TABLE", "millrace_state VIEW");
  }

  @Test
  void theAuditEndsTheNoticesOfItsNotedRowsWithoutAnotherPass() throws Exception {
    String name = "declared_postgres";
    awaitDelivered(relay, name);
    relay.until(
        "with the stored result",
        true,
        () -> audit().hasNonNull("checked") && !pipeline(name).path("missing_values").isEmpty());
    JsonNode before = audit();
    assertThat(before.path("verdict").asString()).isEqualTo("undecided");
    assertThat(pipeline(name).path("missing_values").findValuesAsString("field"))
        .containsExactly("state");

    MongoCollection<Document> invoices = collection("billing", "invoices");
    invoices.updateOne(Filters.eq(1), Updates.set("state", "paid"));
    invoices.updateOne(Filters.eq(2), Updates.set("amount", 30));

    relay.until(
        "without the notices",
        true,
        () ->
            audit().path("verdict").asString().equals("equal")
                && pipeline(name).path("missing_values").isEmpty());
    assertThat(audit().path("checked")).isEqualTo(before.path("checked"));
  }

  @Test
  void aSortOrderMovesFromARetiredColumnToItsSuccessor() throws Exception {
    try (IcebergImage lake = released.lake("lake")) {
      Table table = lake.catalog().loadTable(TableIdentifier.of("lake", "readings"));
      assertThat(table.properties()).containsKey("millrace.retired");
      assertThat(sortedColumn(table).name()).startsWith("n_replaced_");

      collection("sensors", "readings").insertOne(new Document("_id", 3).append("n", 2.5));
      awaitDelivered(relay, "lake");

      assertResumed("lake");
      table.refresh();
      assertThat(sortedColumn(table).name()).isEqualTo("n");
      assertThat(sortedColumn(table).type()).isEqualTo(Types.DoubleType.get());
      assertThat(table.schema().columns()).noneMatch(it -> it.name().startsWith("n_replaced_"));
      assertHas(lake.read(), database("sensors"), "readings");
    }
  }

  private static Types.NestedField sortedColumn(Table table) {
    return table.schema().findField(table.sortOrder().fields().getFirst().sourceId());
  }

  private void assertRefused(String rival, String code) {
    assertThat(rivals)
        .hasEntrySatisfying(
            rival,
            it -> {
              assertThat(it.path("state").asString()).as(rivalsLog).isEqualTo("stopped");
              assertThat(it.path("detail").asString()).contains(code);
            });
  }

  private JsonNode audit() throws IOException, InterruptedException {
    return relay.get("api/pipelines/declared_postgres/audit").at("/collections/0");
  }

  /** Unlike {@link #start}, this does not wait until all pipelines run. */
  private Relay run(String configuration) {
    Relay started = relayFor(configuration);
    started.start();
    return started;
  }

  /** Unlike {@link Relay#awaitDelivered}, this waits for one pipeline, and for its snapshots. */
  private void awaitDelivered(Relay instance, String name) {
    BsonTimestamp time = now();
    String wanted = "82%016X".formatted(time.getValue());
    instance.until(
        "%s at %s".formatted(name, time),
        true,
        () ->
            instance.pipelines().stream()
                .anyMatch(it ->
                    it.path("name").asString().equals(name)
                        && it.at("/copy/commit/consistent").asBoolean(false)
                        && it.path("position").asString("").compareTo(wanted) >= 0));
  }

  private long rows(String kind, String target, String table) throws Exception {
    if (target.equals("search")) {
      search.call("POST " + prefix + table + "/_refresh");
      return search.call("GET " + prefix + table + "/_count").getInteger("count");
    }
    return image(kind, target, table).size(new MongoNamespace("shop", table));
  }

  /** What the pipeline {@code KIND_TARGET} has written for a collection of {@code shop}. */
  private SinkImage image(String kind, String target, String collection) throws Exception {
    return switch (target) {
      case "postgres" -> PostgresImage.read(released.postgres(), "owned");
      case "sqlite" -> SqliteImage.read(sqliteFile("owned"));
      case "mongodb" -> MongoImage.read(released.mongo.client(), "mirror", "shop");
      case "kafka" -> CommittedRecords.image(released.kafka().address(), collection);
      case "nats" -> JetStreamImage.read(released.nats.url(), collection);
      default -> {
        try (IcebergImage lake = released.lake(kind + "_iceberg")) {
          yield lake.read();
        }
      }
    };
  }

  private List<String> postgres(String sql) throws SQLException {
    return query("postgres", "public", sql);
  }
}
