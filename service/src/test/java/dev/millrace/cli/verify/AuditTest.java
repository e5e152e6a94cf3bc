package dev.millrace.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.CollectionWorkload;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.targets.crate.NeedsCrate;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The audit of a running pipeline, as its user sees it. */
@NeedsServers
@SystemTest
class AuditTest {
  private static final String CRATEDB = "CRATEDB_URL";
  private static final String TOKEN = "hunter2";
  private static final String QUICK = "rate: 100000, interval: 200ms";
  private static final String RARE = "rate: 100000, interval: 1h";
  private static final int DOCUMENTS = 300;

  private final String database = Lab.freshName("audit");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final MongoCollection<Document> orders = source.getCollection("orders");
  private final int port = Ports.free();
  private final HttpClient http = HttpClient.newHttpClient();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private String uri = Lab.mongo().uri(database);
  @TempDir Path folder;

  @BeforeEach
  void fill() {
    orders.insertMany(IntStream.range(0, DOCUMENTS).mapToObj(AuditTest::order).toList());
  }

  private static Document order(int id) {
    return new Document("_id", id)
        .append("n", id)
        .append("email", "user" + id + "@example.org")
        .append("items", List.of(new Document("sku", "a"), new Document("sku", "b")));
  }

  @AfterEach
  void drop() throws Exception {
    for (AutoCloseable each : opened.reversed()) {
      each.close();
    }
    http.close();
    source.drop();
  }

  @Test
  void countsValuesThatColumnsLackUntilTheAdvisedCommandHasRun() throws Exception {
    String sink = sqlite(", collections: {orders: {child_tables: [items]}}");
    String field = database + ".orders.n";
    orders.updateMany(Filters.empty(), Updates.set("items.$[].size", 1));
    start("", sink, QUICK);
    awaitVerdict("orders", "equal");
    orders.updateMany(
        Filters.lt("_id", 3),
        Updates.combine(Updates.set("n", true), Updates.set("items.$[].size", "XL")));
    awaitSummary("columns lack 6 values of items.size, 3 values of n,");
    orders.updateMany(Filters.lt("_id", 3), Updates.set("items.$[].size", 2));
    awaitSummary("columns lack 3 values of n,");

    opened.removeLast().close();
    assertThat(retype("orders.n").err())
        .contains("number (297), boolean (3)", "do not agree", field + "=text");
    assertThat(retype("orders.n=boolean").err()).contains("would lack values");
    assertThat(retype("orders.m").err()).contains("no document");
    assertThat(retype("orders.items.size").out()).contains("Nothing has changed");
    assertThat(number("SELECT count(n) FROM orders")).isEqualTo(297);

    start("", sink, QUICK);
    awaitSummary("columns lack 3 values of n,");
    assertThat(command("status").out())
        .contains("--retype " + field + " -f ")
        .doesNotContain("equal");
    assertThat(get("/metrics", ""))
        .containsPattern("millrace_missing_values.*orders\",field=\"n\".* 3.0");
    Ran verified = command("verify");
    assertThat(verified.code()).isZero();
    assertThat(verified.out()).contains("\"field\":\"n\",\"count\":3");
    assertThat(verified.err()).contains("field n lacks 3 values");

    opened.removeLast().close();
    orders.updateMany(Filters.empty(), Updates.set("n", true));
    Ran retyped = retype(field);
    assertThat(retyped.code()).as(retyped.err()).isZero();
    assertThat(retyped.err()).contains("needs type boolean").doesNotContain("again");
    start("", sink, QUICK);
    awaitSummary("equal to the source");
    assertThat(number("SELECT count(n) FROM orders")).isEqualTo(DOCUMENTS);
    awaitNoMissingValueMetric();
  }

  /** The metric also has the target's own count, which follows a change within seconds. */
  private void awaitNoMissingValueMetric() {
    await()
        .untilAsserted(
            () -> assertThat(get("/metrics", "")).doesNotContain("millrace_missing_values{"));
  }

  @Test
  void aChangeToTextNeedsNoSettingToEndItsWarning() throws Exception {
    start("", sqlite(""), QUICK);
    awaitVerdict("orders", "equal");
    opened.removeLast().close();

    assertThat(retype("orders.email=text").err()).doesNotContain("as text");
    assertThat(retype("orders.n=text").err()).contains("as text").doesNotContain("`types`");

    start("", sqlite(""), QUICK);
    await()
        .untilAsserted(() ->
            assertThat(command("verify").out())
                .contains("\"different\":0", "\"missing_values\":[]"));
  }

  @Test
  void aNoticeEndsWithItsCauseLongBeforeTheNextPass() throws Exception {
    rejectTwoOrdersAndSpoilAValue();
    start("", sqlite(""), RARE);
    awaitSummary("no difference except 2 dead letters; columns lack 1 value of n");
    opened.removeLast().close();
    start("", sqlite(""), RARE);

    sql("DROP TRIGGER picky");
    assertThat(command("deadletters", "replay", "--all").code()).isZero();
    orders.deleteOne(Filters.eq("_id", 3));

    awaitSummary("equal to the source");
    awaitNoMissingValueMetric();
    assertThat(audit().path("documents").asLong()).as("documents read by a further pass").isZero();
  }

  @Test
  void aDiscardedDeadLetterBecomesADifference() throws Exception {
    rejectTwoOrdersAndSpoilAValue();
    start("", sqlite(""), RARE);
    awaitSummary("no difference except 2 dead letters");

    assertThat(command("deadletters", "discard", "--id", "1", "--yes").code()).isZero();

    awaitVerdict("orders", "different");
    assertThat(lines(audit().path("differences"))).singleElement().asString().contains(" 1 ");
  }

  @Test
  void moreMissingValuesThanAreNotedEndWithAnEarlyPass() throws Exception {
    start("", sqlite(""), QUICK);
    awaitVerdict("orders", "equal");
    orders.updateMany(Filters.empty(), Updates.set("n", true));
    opened.removeLast().close();
    sql("DELETE FROM millrace_audit");
    start("", sqlite(""), RARE);
    awaitSummary("columns lack %d values of n, checked".formatted(DOCUMENTS));

    orders.updateMany(Filters.ne("_id", DOCUMENTS - 1), Updates.set("n", 1));

    awaitSummary("columns lack 1 value of n,");
  }

  /** The numbers of documents and rows stay equal, so that they cause no early pass. */
  private void rejectTwoOrdersAndSpoilAValue() throws Exception {
    RunningProgram running = start("", sqlite(""), QUICK);
    awaitVerdict("orders", "equal");
    sql(
        "CREATE TRIGGER picky BEFORE INSERT ON orders WHEN NEW.n = -5 BEGIN SELECT RAISE(ABORT, 'no'); END");
    orders.updateOne(Filters.eq("_id", 3), Updates.set("n", true));
    orders.updateMany(Filters.in("_id", 1, 2), Updates.set("n", -5));
    await().until(() -> running.supervisors().getFirst().deadLetters() == 2);
    opened.removeLast().close();
    sql("DELETE FROM millrace_audit");
  }

  @Test
  void callsASuspendedTableSuspended() throws Exception {
    start("", sqlite(""), QUICK);
    awaitVerdict("orders", "equal");

    sql("CREATE TRIGGER broken BEFORE INSERT ON orders BEGIN INSERT INTO nowhere VALUES (1); END");
    orders.insertOne(order(DOCUMENTS));

    awaitSummary("not checked, because its table is suspended");
    assertThat(audit().path("summary").asString()).contains("1 table is suspended");
  }

  private Ran retype(String field) {
    return command("tables", "upgrade", "--retype", field);
  }

  private void awaitSummary(String part) {
    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> assertThat(collection("orders").path("summary").asString("")).contains(part));
  }

  @Test
  void reportsDifferencesEverywhereUntilAPersonRepairsThem() throws Exception {
    start("", sqlite(", collections: {orders: {child_tables: [items]}}"), QUICK);
    awaitVerdict("orders", "equal");
    assertThat(command("status").out())
        .containsPattern(database + "\\.orders +equal to the source, checked \\d+ seconds? ago");

    sql(
        "DELETE FROM orders WHERE id = '1'",
        "DELETE FROM orders__items WHERE parent_id = '1'",
        "UPDATE orders SET document = json_set(document, '$.email', 'x'), n = -1 WHERE id = '2'",
        "UPDATE orders__items SET sku = 'x' WHERE parent_id = '3'",
        "INSERT INTO orders (id, document, version) VALUES ('1000', '{}', '')");
    await().until(() -> audit().path("differing").asInt() == 4);

    assertThat(lines(audit().path("differences")))
        .containsExactlyInAnyOrder(
            "missing 1 []",
            "different 2 [\"column n\",\"email\"]",
            "different 3 [\"child table of items\"]",
            "extra 1000 []");
    assertThat(get("/api/pipelines/rows/audit", ""))
        .as("without the token")
        .contains("\"id\":null", "\"fields_hidden\":true")
        .doesNotContain("email", "items");
    assertThat(get("/api/pipelines", "")).doesNotContain("email");
    assertThat(get("/metrics", ""))
        .contains(
            "millrace_audit_differences{pipeline=\"rows\"} 4.0",
            "millrace_audit_found_total{pipeline=\"rows\"} 4.0",
            "millrace_audit_repaired_total{pipeline=\"rows\"} 0.0");
    assertThat(command("status").out())
        .contains(
            "4 rows differ from the source", "`millrace verify rows --repair -f " + file() + "`");
    assertThat(number("SELECT n FROM orders WHERE id = '2'")).isEqualTo(-1);

    assertThat(command("verify", "--repair").code()).isZero();
    awaitVerdict("orders", "equal");
  }

  @Test
  void aRowIsMissingAlthoughItsChildRowsRemain() throws Exception {
    start("", sqlite(", collections: {orders: {child_tables: [items]}}"), QUICK);
    awaitVerdict("orders", "equal");

    sql(
        "DELETE FROM orders WHERE id = '1'",
        "UPDATE orders__items SET parent_id = '1000' WHERE parent_id = '1' AND position = 0");
    await().until(() -> audit().path("differing").asInt() == 2);

    assertThat(lines(audit().path("differences")))
        .containsExactlyInAnyOrder("missing 1 []", "extra 1000 []");
    assertThat(command("verify").out()).contains("\"missing\":1", "\"different\":0", "\"extra\":1");
    assertThat(command("verify", "--id", "1").err()).contains("the target has no row");
    assertThat(command("verify", "--repair").code()).isZero();
    awaitVerdict("orders", "equal");
  }

  @Test
  void aRepairRestoresAChildTableAndItsPositions() throws Exception {
    start("", sqlite(", collections: {orders: {child_tables: [items]}}"), QUICK);
    for (String damage :
        List.of("UPDATE orders__items SET position = position + 10", "DROP TABLE orders__items")) {
      awaitVerdict("orders", "equal");
      sql(damage);
      awaitVerdict("orders", "different");

      Ran repair = command("verify", "--repair");

      assertThat(repair.code()).as(repair.out() + repair.err()).isZero();
      assertThat(repair.err())
          .contains(": %,d rows were repaired, and nothing else differs.".formatted(DOCUMENTS));
      assertThat(number("SELECT sum(position) FROM orders__items")).isEqualTo(DOCUMENTS);
    }
    awaitVerdict("orders", "equal");
  }

  @Test
  void theAdviceRestoresAMissingColumn() throws Exception {
    start("", sqlite(""), QUICK);
    awaitVerdict("orders", "equal");
    sql("ALTER TABLE orders DROP COLUMN email");
    awaitVerdict("orders", "different");
    assertThat(audit().path("differences").toString()).contains("missing column email");
    assertThat(get("/api/pipelines/rows/audit", ""))
        .contains("a repair cannot add")
        .doesNotContain("email");

    Ran verify = command("verify");
    assertThat(verify.code()).isOne();
    sql(verify.err().split("`", -1)[1]);
    assertThat(command("restart").code()).isZero();
    await().until(() -> command("verify", "--repair").code() == 0);

    assertThat(number("SELECT count(email) FROM orders")).isEqualTo(DOCUMENTS);
    awaitVerdict("orders", "equal");
  }

  @Test
  void twoDocumentsWithOneRowDifferEvenInAnArchive() throws Exception {
    ShardedCluster cluster = ShardedCluster.builder().start();
    opened.add(cluster);
    cluster.createDatabase(database);
    cluster.shardCollection(new MongoNamespace(database, "orders"), "n", List.of(100));
    MongoCollection<Document> sharded =
        cluster.client().getDatabase(database).getCollection("orders");
    sharded.insertMany(IntStream.range(0, 10).mapToObj(AuditTest::order).toList());
    sharded.insertMany(IntStream.range(2, 7).mapToObj(id -> order(id).append("n", 100)).toList());
    uri = cluster.uri(database);
    start("", sqlite(", on_drop: keep"), QUICK);

    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> audit().path("differing").asInt() == 5);
    assertThat(command("status").out()).contains("an _id of its own");
    Ran verify = command("verify");
    assertThat(verify.out()).contains("\"different\":5");
    assertThat(verify.err()).contains("an _id of its own");

    sharded.deleteMany(Filters.eq("n", 100));
    awaitVerdict("orders", "equal");
  }

  @Test
  void aPersonDecidesIfVeryManyRowsWouldBeDeleted() throws Exception {
    start("", sqlite(""), QUICK + ", repair: true, max_deletes: 10");
    awaitVerdict("orders", "equal");

    sql(
        "INSERT INTO orders (id, document, version) SELECT n + 1000, document, version FROM orders WHERE n < 11",
        "DELETE FROM orders WHERE id = '20'");
    awaitVerdict("orders", "decision");
    awaitPasses();

    await().until(() -> number("SELECT count(*) FROM orders") == DOCUMENTS + 11);
    assertThat(command("status").out())
        .contains("would DELETE 11 rows of " + database + ".orders", "verify rows --repair");
    assertThat(get("/metrics", "")).contains("millrace_audit_decisions{pipeline=\"rows\"} 1.0");

    assertThat(command("verify", "--repair").code()).isZero();
    awaitVerdict("orders", "equal");
    assertThat(number("SELECT count(*) FROM orders")).isEqualTo(DOCUMENTS);
  }

  @Test
  void raisesNoAlarmWhileThePipelineDoesItsWork() throws Exception {
    start(
        ", filter: {$expr: {$ne: [$n, 7]}}, private: {mask: [email]}",
        sqlite(", soft_deletes: true"),
        QUICK);
    awaitVerdict("orders", "equal");
    CollectionWorkload busy =
        CollectionWorkload.open(
            source.getCollection("busy", BsonDocument.class),
            new CollectionWorkload.Settings(1, 200, 0, 400, 20, false));
    CompletableFuture<Void> writes = busy.start();
    opened.add(busy::stop);

    sql(
        "CREATE TRIGGER picky BEFORE INSERT ON orders WHEN NEW.n = -5 BEGIN SELECT RAISE(ABORT, 'no'); END");
    orders.insertOne(order(-5));
    orders.deleteMany(Filters.gt("_id", 250));
    orders.updateOne(Filters.eq("_id", 8), Updates.set("n", 7));
    // On a busy machine, a pass may first leave other rows undecided.
    await()
        .untilAsserted(() -> {
          JsonNode seen = collection("orders");
          assertThat(seen.path("verdict").asString("")).isEqualTo("undecided");
          assertThat(seen.path("summary").asString(""))
              .startsWith("no difference except 1 dead letter, checked");
        });
    sql("DROP TRIGGER picky");
    assertThat(command("deadletters", "replay", "--all").code()).isZero();

    orders.aggregate(List.of(Aggregates.limit(100), Aggregates.out("orders"))).toCollection();
    orders.renameCollection(new MongoNamespace(database, "archive"));
    orders.insertOne(order(1));
    awaitVerdict("archive", "equal");
    assertThat(command("pause", "archive").code()).isZero();
    assertThat(command("snapshot", "archive").code()).isZero();
    awaitVerdict("archive", "incomplete");
    assertThat(command("resume").code()).isZero();
    awaitVerdict("archive", "equal");
    awaitPasses();

    busy.stop();
    writes.join();
    await().until(() -> audit().path("verdict").asString().equals("equal"));
    assertThat(audit().path("found").asInt()).as(audit().toString()).isZero();
  }

  @Test
  void anAuditThatCannotSaveItsProgressContinuesAndSoDoesDelivery() throws Exception {
    start("", sqlite(""), QUICK);
    awaitVerdict("orders", "equal");
    await().ignoreExceptions().until(() -> number("SELECT count(*) FROM millrace_audit") == 1);

    sql("ALTER TABLE millrace_audit RENAME COLUMN state TO other");
    await().until(() -> !audit().path("error").asString().isEmpty());
    sql("DELETE FROM orders WHERE id = '1'");
    orders.insertOne(order(DOCUMENTS));

    awaitVerdict("orders", "different");
    await().until(() -> number("SELECT max(n) FROM orders") == DOCUMENTS);
    assertThat(get("/metrics", ""))
        .contains(
            "millrace_audit_errors{pipeline=\"rows\"} 1.0",
            "millrace_restarts_total{pipeline=\"rows\"} 0.0");
    sql("ALTER TABLE millrace_audit RENAME COLUMN other TO state");
    await().until(() -> audit().path("error").asString().isEmpty());
  }

  @Test
  void repairsAMongoDbTargetAndKeepsItsResultsOverARestart() throws Exception {
    String sink =
        "{type: mongodb, uri: \"%s\", namespaces: {%s: %2$s_kept}, database: %2$s_own}"
            .formatted(Lab.mongo().uri(), database);
    MongoCollection<Document> kept =
        Lab.mongo().client().getDatabase(database + "_kept").getCollection("orders");
    RunningProgram first = start("", sink, QUICK + ", repair: true");
    awaitVerdict("orders", "equal");

    kept.deleteOne(Filters.eq("_id", 1));
    kept.updateOne(Filters.eq("_id", 2), Updates.unset("email"));
    kept.insertOne(new Document("_id", "stranger"));
    // This object has the same Extended JSON as the number.
    kept.updateOne(
        Filters.eq("_id", 3),
        List.of(
            new Document(
                "$set",
                new Document("n", new Document("$literal", new Document("$numberInt", "3"))))));
    String[] repairs = {
      "missing 1 []", "different 2 [\"email\"]", "different 3 [\"n\"]", "extra stranger []"
    };
    awaitRepairs(repairs);
    assertThat(kept.find().sort(new Document("_id", 1))).containsExactlyElementsOf(orders.find());

    awaitPasses();
    first.close();
    start("", sink, "rate: 1");
    awaitRepairs(repairs);
    assertThat(collection("orders").path("verdict").asString()).isEqualTo("equal");
  }

  @ParameterizedTest
  @ValueSource(strings = {"sink", "source"})
  @NeedsCrate
  void repairsCrateDbAndDoesNotReplicateItsOwnProgress(String store) throws Exception {
    // A CrateDB outlives the test, and may have tables of one that was killed.
    String schema = "audit_" + UUID.randomUUID().toString().replace("-", "");
    opened.add(() -> {
      for (JsonNode table : crate(schema, "SHOW TABLES FROM " + schema).path("rows")) {
        crate(schema, "DROP TABLE \"%s\"".formatted(table.get(0).asString()));
      }
    });
    start(
        "",
        "{type: crate, url: \"%s\", schema: %s}\n    checkpoint: %s"
            .formatted(System.getenv(CRATEDB), schema, store),
        QUICK + ", repair: true");
    awaitVerdict("orders", "equal");

    crate(schema, "DELETE FROM orders WHERE oid = '1'");
    crate(schema, "UPDATE orders SET data['email'] = 'x' WHERE oid = '2'");
    crate(schema, "INSERT INTO orders (oid, data, version) VALUES ('1000', {n = 1}, '')");

    awaitRepairs("missing 1 []", "different 2 [\"email\"]", "extra 1000 []");
    assertThat(audit().path("collection_count").asInt()).isEqualTo(1);
    assertThat(source.getCollection("cs_resume_tokens").distinct("_id", String.class))
        .containsExactlyInAnyOrderElementsOf(
            store.equals("source")
                ? List.of("rows", "audit/rows/" + database + ".orders")
                : List.of());

    orders.updateOne(Filters.eq("_id", 3), Updates.set("n", "many"));
    awaitSummary("columns lack 1 value of n");
    assertThat(command("verify").err()).contains("field n lacks 1 value");
  }

  private JsonNode crate(String schema, String sql) throws Exception {
    HttpResponse<String> answer =
        http.send(
            HttpRequest.newBuilder(URI.create(System.getenv(CRATEDB)).resolve("/_sql"))
                .header("Content-Type", "application/json")
                .header("Default-Schema", schema)
                .POST(HttpRequest.BodyPublishers.ofString(new Document("stmt", sql).toJson()))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return JsonMapper.shared().readTree(answer.body());
  }

  private String sqlite(String more) {
    return "{type: sqlite, file: %s%s}".formatted(folder.resolve("rows.db"), more);
  }

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  private RunningProgram start(String moreSource, String sink, String audit) throws IOException {
    Files.writeString(
        file(),
        """
        http: {port: %d, token: %s}
        pipelines:
          - name: rows
            source: {uri: "%s"%s}
            sink: %s
            audit: {%s}
        """
            .formatted(port, TOKEN, uri, moreSource, sink, audit));
    ConfigResult read = new ConfigReader(Map.of()).file(file());
    assertThat(read).isInstanceOf(ConfigResult.Valid.class);
    RunningProgram running = RunningProgram.start(((ConfigResult.Valid) read).config());
    opened.add(running);
    return running;
  }

  private Ran command(String... line) {
    return Ran.of(List.of(line), file().toString());
  }

  private String get(String path, String token) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  private JsonNode audit() throws Exception {
    return JsonMapper.shared().readTree(get("/api/pipelines/rows/audit", TOKEN));
  }

  private JsonNode collection(String name) throws Exception {
    return audit().path("collections").values().stream()
        .filter(it -> it.path("name").asString().equals(database + "." + name))
        .findFirst()
        .orElse(JsonMapper.shared().missingNode());
  }

  private void awaitVerdict(String name, String verdict) {
    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() ->
            assertThat(collection(name).path("verdict").asString(""))
                .as(audit().toString())
                .isEqualTo(verdict));
  }

  /** Waits until a whole pass has begun and ended. */
  private void awaitPasses() throws Exception {
    long before = audit().path("documents").asLong();
    await().until(() -> audit().path("documents").asLong() > before + 2 * DOCUMENTS);
  }

  private void awaitRepairs(String... expected) {
    await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(
            () -> assertThat(lines(audit().path("repairs"))).containsExactlyInAnyOrder(expected));
  }

  private static List<String> lines(JsonNode rows) {
    return rows.values().stream()
        .map(it ->
            "%s %s %s"
                .formatted(it.path("how").asString(), it.path("id").asString(), it.path("fields")))
        .toList();
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:sqlite:" + folder.resolve("rows.db") + "?busy_timeout=60000");
  }

  /** In one transaction. */
  private void sql(String... statements) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      for (String each : statements) {
        statement.execute(each);
      }
      statement.execute("COMMIT");
    }
  }

  private long number(String query) throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getLong(1);
    }
  }
}
