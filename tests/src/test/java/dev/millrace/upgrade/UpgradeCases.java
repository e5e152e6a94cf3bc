package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.harness.Lines;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What {@link UpgradeTest} requires for the fixtures that have all of these pipelines. */
abstract class UpgradeCases extends UpgradeFixture {
  private final String version;
  private Path folder;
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
    restore(version, folder);
    before = versions(sqlite("rows.db"), "c1");
    half = versions(sqlite("half.db"), "large");
    change("c0", "while none runs");
    change("c1", "while none runs");
    changeWhileNoneRuns();
    start();
    change("c0", "after the start");
    change("c1", "after the start");
    relay.awaitDelivered(now());
  }

  private void change(String name, String when) {
    MongoCollection<Document> collection = collection("shop", name);
    collection.insertOne(new Document("_id", when));
    collection.updateOne(Filters.eq("while none runs"), Updates.set("last", when));
    collection.insertOne(new Document("_id", when + ", deleted"));
    collection.deleteOne(Filters.eq(when + ", deleted"));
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
    await().until(() -> pipeline(pipeline).at("/copy/commit/consistent").asBoolean());
    // Consumers of Kafka see a transaction a moment after its commit.
    await()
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
    await().until(() -> ask("stream", "deadletters", "list").equals("no dead letters\n"));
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
    await().until(() -> pipeline("half").at("/copy/commit/consistent").asBoolean());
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
      await().until(() -> JetStreamImage.read(released.nats.url(), "club").events() >= 3);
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
