package dev.millrace.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Main;
import dev.millrace.cli.common.Console;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What {@link UpgradeTest} requires for the fixtures of every released version. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class UpgradeCases {
  private final String version;
  private Path folder;
  Released released;
  Relay relay;
  private Map<String, String> variables;
  private Map<String, String> before;
  private Map<String, String> half;

  UpgradeCases(String version) {
    this.version = version;
  }

  /** Changes the source of the pipelines that only some versions have. */
  void changeWhileNoneRuns() {}

  @BeforeAll
  void upgrade(@TempDir Path empty) throws Exception {
    folder = empty;
    released = new Released(version, folder);
    before = versions(sqlite("rows.db"), "c1");
    half = versions(sqlite("half.db"), "large");
    variables = released.variables();
    change("c0", "while none runs");
    change("c1", "while none runs");
    changeWhileNoneRuns();
    relay = new Relay(folder, "upgraded", variables, "run", file("millrace.yaml"));
    relay.run();
    variables.put("HTTP_PORT", relay.page().replaceAll(".*:(\\d+)/", "$1"));
    change("c0", "after the start");
    change("c1", "after the start");
    relay.awaitDelivered(now());
  }

  @AfterAll
  void stop() {
    if (relay != null) {
      relay.close();
    }
    if (released != null) {
      released.close();
    }
  }

  private String file(String name) {
    return released.file(name).toString();
  }

  private void change(String name, String when) {
    MongoCollection<Document> collection = collection("shop", name);
    collection.insertOne(new Document("_id", when));
    collection.updateOne(Filters.eq("while none runs"), Updates.set("last", when));
    collection.insertOne(new Document("_id", when + ", deleted"));
    collection.deleteOne(Filters.eq(when + ", deleted"));
  }

  MongoCollection<Document> collection(String database, String name) {
    return released.mongo.client().getDatabase(database).getCollection(name);
  }

  BsonTimestamp now() {
    try (ClientSession session = released.mongo.client().startSession()) {
      collection("other", "marks").insertOne(session, new Document());
      return Objects.requireNonNull(session.getOperationTime());
    }
  }

  String sqlite(String name) {
    return "jdbc:sqlite:" + folder.resolve(name);
  }

  private static Map<String, String> versions(String url, String table) throws SQLException {
    Map<String, String> versions = new HashMap<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT id, version FROM " + table)) {
      while (row.next()) {
        versions.put(row.getString(1), row.getString(2));
      }
    }
    return versions;
  }

  private static void execute(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  JsonNode pipeline(String name) throws IOException, InterruptedException {
    return relay.pipelines().stream()
        .filter(it -> it.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** What a command prints that is to succeed. */
  private String millrace(String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(
            variables,
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    int code = Main.execute(console, words);
    assertThat(code).as("%s: %s", List.of(words), err).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  String ask(String pipeline, String... words) {
    return millrace(
        Stream.concat(Stream.of(words), Stream.of("-p", pipeline, "-f", file("millrace.yaml")))
            .toArray(String[]::new));
  }

  void assertResumed(String pipeline) {
    assertThat(relay.said())
        .containsPattern(
            "pipeline %s: term ([2-9]|\\d{2,}), starting from position 82[0-9A-F]+ \\(stored position\\)"
                .formatted(pipeline));
  }

  /** It resumes from what was stored, with what an operator had changed, and without a snapshot. */
  void assertContinued(String pipeline) throws Exception {
    assertResumed(pipeline);
    JsonNode view = pipeline(pipeline);
    JsonNode edits = view.path("copy").path("edits");
    assertThat(edits.toString())
        .isEqualTo("{\"added\":[\"extra\"],\"removed\":[\"left\"],\"paused\":[\"waiting\"]}");
    // What was changed since, and rejected documents that are sent again; a new snapshot would
    // deliver all, which are more than 150.
    assertThat(view.path("events").asLong()).isBetween(16L, 40L);
  }

  /** Lets the paused snapshot go on, and compares everything with the source. */
  void assertComplete(String pipeline, Reading reading) throws Exception {
    ask(pipeline, "resume", "waiting");
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> pipeline(pipeline).at("/copy/commit/consistent").asBoolean());
    // Consumers of Kafka see a transaction a moment after its commit.
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          Comparison found =
              Comparison.compare(
                  released.mongo.client(),
                  "shop",
                  List.of(),
                  List.of("left", "cs_resume_tokens"),
                  reading.read());
          assertThat(found.exactlyOnceInOrder()).as("%s", found).isTrue();
          assertThat(found.documents()).isGreaterThan(150);
        });
  }

  interface Reading {
    SinkImage read() throws Exception;
  }

  @Test
  void aStreamContinues() throws Exception {
    assertContinued("stream");
    // The rejected document fits this server, so the retry of its dead letter completes the stream.
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> ask("stream", "deadletters", "list").equals("no dead letters\n"));
    assertComplete("stream", () -> JetStreamImage.read(released.nats.url(), "shop"));
  }

  @Test
  void postgresContinues() throws Exception {
    assertContinued("postgres");
    assertThat(ask("postgres", "deadletters", "list"))
        .contains("shop.narrow", "MR-POSTGRES-MISFIT", "2 dead letters");
    execute(released.postgres(), "ALTER TABLE shop.narrow DROP CONSTRAINT narrow");
    assertThat(ask("postgres", "deadletters", "replay", "--all"))
        // Or the pipeline sent them again a moment before.
        .matches("(2 replayed: 2|0 replayed: 0) accepted, 0 still rejected\n|no dead letters\n");
    assertComplete("postgres", () -> PostgresImage.read(released.postgres(), "shop"));
  }

  @Test
  void sqliteContinues() throws Exception {
    assertContinued("sqlite");
    assertThat(ask("sqlite", "deadletters", "list"))
        .contains("shop.narrow", "MR-SQLITE-MISFIT", "2 dead letters");
    execute(sqlite("rows.db"), "DROP TRIGGER narrow");
    assertThat(ask("sqlite", "deadletters", "replay", "--all"))
        // Or the pipeline sent them again a moment before.
        .matches("(2 replayed: 2|0 replayed: 0) accepted, 0 still rejected\n|no dead letters\n");
    assertComplete("sqlite", () -> SqliteImage.read(folder.resolve("rows.db")));
    assertThat(versions(sqlite("rows.db"), "c1")).containsAllEntriesOf(before);
  }

  @Test
  void aPositionInAFileIsFound() {
    List<BsonDocument> events = Lines.of(relay.stdouts()).runs().getFirst();
    assertThat(events)
        .filteredOn(event -> !event.containsKey("consistent"))
        .extracting(event -> event.getString("operationType").getValue())
        .containsExactly(
            "insert", "update", "insert", "delete", "insert", "update", "insert", "delete");
  }

  @Test
  void aSnapshotGoesOnWhereItWasKilled() throws Exception {
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> pipeline("half").at("/copy/commit/consistent").asBoolean());
    assertThat(pipeline("half").path("events").asLong()).isLessThan(50);
    assertThat(versions(sqlite("half.db"), "large")).hasSize(50).containsAllEntriesOf(half);
  }

  /** Two of the three: as many as can elect. */
  @Test
  void aClusterGoesOnWithItsMembersAndItsPosition() throws Exception {
    BsonDocument roster =
        Objects.requireNonNull(
            released
                .mongo
                .client()
                .getDatabase("club")
                .getCollection("cs_resume_tokens", BsonDocument.class)
                .find(Filters.eq("_id.cluster", "club"))
                .first());
    collection("club", "docs").insertOne(new Document("_id", "while none runs"));
    Map<String, String> cluster =
        Map.of(
            "MONGO_URI",
            released.mongo.uri("club"),
            "NATS_SERVER_URL",
            released.nats.url(),
            "NATS_STREAM_NAME",
            "club",
            "HTTP_PORT",
            "0",
            "RAFT_CLUSTER_SIZE",
            "3",
            "RAFT_LOG_PATH",
            folder.resolve("raft").toString());
    try (Relay first = new Relay(folder, "first", cluster, "run");
        Relay second = new Relay(folder, "second", cluster, "run")) {
      first.start();
      second.start();
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> JetStreamImage.read(released.nats.url(), "club").events() >= 3);
      // On a busy machine the leader can change, and each leader begins a term.
      assertThat(first.said() + second.said())
          .doesNotContain("pipeline club: term 1,")
          .containsPattern(
              "pipeline club: term \\d+, starting from position 82[0-9A-F]+ \\(stored position\\)");
      Set<String> members = roster.getDocument("group").getDocument("members").keySet();
      first.until(
          "answering",
          true,
          () -> first.get("api/cluster").path("members").size() >= members.size());
      assertThat(first.get("api/cluster").path("members").values())
          .extracting(member -> member.path("id").asString())
          .hasSameElementsAs(members);
    }
    SinkImage stream = JetStreamImage.read(released.nats.url(), "club");
    assertThat(stream.events()).isEqualTo(3);
    assertThat(stream.duplicates()).isZero();
  }

  @Test
  void theTapGoesOnFromItsState() throws Exception {
    collection("tap", "log").insertOne(new Document("_id", "new"));
    Path config = folder.resolve("config.json");
    Files.writeString(config, "{\"connection_string\": \"%s\"}".formatted(released.mongo.uri()));
    Map<String, List<String>> ids =
        millrace(
                "tap",
                "--config",
                config.toString(),
                "--catalog",
                file("catalog.json"),
                "--state",
                file("state.json"))
            .lines()
            .map(new JsonMapper()::readTree)
            .filter(message -> message.path("type").asString().equals("RECORD"))
            .collect(
                Collectors.groupingBy(
                    message -> message.path("stream").asString(),
                    Collectors.mapping(
                        message -> message.at("/record/_id").asString(), Collectors.toList())));
    assertThat(ids.get("log")).as("changes since that state").containsExactly("changed", "new");
    assertThat(ids.get("keyed")).as("those of the last value again").containsExactly("4");
    assertThat(ids.get("many")).hasSize(200).startsWith("1000");
  }
}
