package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.targets.kafka.CommittedRecords;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * As {@link UpgradeTest}, for checkpoints in parts, the notes of a repeated snapshot, postponed
 * columns, proofs and the records of moved collections.
 */
@NeedsServers
@GuardsData
class UpgradeFrom55c51bb6Test extends UpgradeFixture {
  private static final String VERSIONS =
      "SELECT id || ' ' || version FROM items WHERE id <> 'stray'";

  /** The rows that the interrupted snapshot has found unchanged or not reached, by pipeline. */
  private final Map<String, List<String>> itemsBefore = new HashMap<>();

  @BeforeAll
  void upgrade(@TempDir Path folder) throws Exception {
    restore("55c51bb6", folder);
    assertFixtureHasTheFormats();
    variables.put("SCAN_RATE", "10000");
    for (String pipeline : List.of("repeated_postgres", "repeated_sqlite")) {
      itemsBefore.put(pipeline, texts(pipeline, VERSIONS));
    }
    collection("wide", "t2").insertOne(new Document("_id", 2).append("n", 2));
    collection("wide", "t3").deleteOne(Filters.eq(0));
    collection("reports", "sums").deleteOne(Filters.eq(0));
    start();
    collection("wide", "t4").insertOne(new Document("_id", 2).append("n", 2));
    collection("reports", "sums").insertOne(new Document("_id", 5).append("n", 5));
    relay.awaitDelivered(now());
  }

  private void assertFixtureHasTheFormats() throws SQLException {
    for (String pipeline : List.of("postgres", "sqlite", "lines")) {
      assertThat(texts(pipeline, "SELECT name FROM millrace_state_parts")).hasSize(20);
    }
    for (String pipeline : List.of("repeated_postgres", "repeated_sqlite")) {
      assertThat(texts(pipeline, "SELECT format FROM millrace_state")).containsExactly("3");
      assertThat(texts(pipeline, "SELECT id FROM millrace_unchanged_rows")).hasSizeBetween(10, 100);
      assertThat(texts(pipeline, "SELECT id FROM items")).contains("stray");
    }
    assertThat(texts("postgres", "SELECT field_path FROM millrace_postponed"))
        .containsExactly("late");
    assertThat(CommittedRecords.of(brokers(), "millrace.kafka"))
        .filteredOn(it -> it.key().matches("state|position"))
        .last()
        .matches(it -> it.value().contains("\"wide.t19\": null"), "a delta with the last drop");
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite", "lines", "mongodb", "stream", "kafka"})
  void everyPartOfACheckpointIsRead(String pipeline) throws Exception {
    assertResumed(pipeline);
    assertThat(pipeline(pipeline).path("events").asLong()).as("no snapshot").isEqualTo(3);
    assertThat(pipeline(pipeline).at("/copy/collections").values())
        .extracting(it -> it.path("name").asString() + " " + it.path("status").asString())
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 19).mapToObj("wide.t%d done"::formatted).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite", "mongodb", "stream", "kafka"})
  void theTargetHasEachChangeOnce(String pipeline) {
    // Consumers of Kafka see a transaction a moment after its commit.
    await()
        .untilAsserted(() -> {
          Comparison found =
              Comparison.compare(
                  released.mongo.client(),
                  "wide",
                  List.of(),
                  List.of("cs_resume_tokens"),
                  image(pipeline));
          assertThat(found.exactlyOnceInOrder()).as("%s", found).isTrue();
          assertThat(found.documents()).isEqualTo(42);
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"repeated_postgres", "repeated_sqlite"})
  void aRepeatedSnapshotContinuesAndKeepsTheRowsThatItFoundUnchanged(String pipeline)
      throws Exception {
    assertResumed(pipeline);
    relay.until(
        "complete", true, () -> pipeline(pipeline).at("/copy/commit/consistent").asBoolean());
    assertThat(pipeline(pipeline).path("events").asLong()).as("the rest of 200").isLessThan(200);
    assertThat(texts(pipeline, VERSIONS))
        .hasSize(200)
        .containsExactlyInAnyOrderElementsOf(itemsBefore.get(pipeline));
    assertThat(texts(pipeline, "SELECT id FROM items")).doesNotContain("stray");
    assertThat(texts(pipeline, "SELECT id FROM millrace_unchanged_rows")).isEmpty();
  }

  @Test
  void aPostponedColumnIsAddedAndFilled() throws SQLException {
    relay.until(
        "completed", true, () -> texts("postgres", "SELECT 1 FROM millrace_postponed").isEmpty());
    assertThat(texts("postgres", "SELECT late FROM t1 WHERE id = '2'")).containsExactly("filled");
  }

  @Test
  void aRefilledIcebergTableContinues() throws Exception {
    assertResumed("lake");
    assertThat(pipeline("lake").path("events").asLong()).isEqualTo(2);
    assertThat(ask("lake", "verify")).contains("\"collections\":2,", "\"documents\":10,");
  }

  /** A proof that cannot be read counts as none, and the message then says that. */
  @Test
  void aProofIsReadAndShowsThatTheSourceWasRestored() throws IOException {
    try (Relay dryRun =
        command("cutover", "--dry-run", "--quiet-for", "1s", file("rehearsed.yaml"))) {
      dryRun.start();
      assertThat(dryRun.awaitExit()).as("%s", dryRun).isZero();
      assertThat(dryRun.said() + dryRun.stdouts())
          .contains("rehearsed.users, because the source was restarted or restored");
    }
  }

  @Test
  void theWayBackKnowsWhichCollectionsWereMoved() throws Exception {
    String printed = Files.readString(released.file("way-back.yaml"));
    Path file =
        Files.writeString(
            released.folder.resolve("way-back.yaml"),
            "http: {port: 0}\n" + printed.replaceAll("mongodb://[^\"]+", released.mongo.uri()));
    collection("moved_copy", "users").insertOne(new Document("_id", 5).append("n", 5));
    try (Relay back = command("run", file.toString())) {
      back.run();
      back.awaitDelivered(now());
      assertThat(back.events()).as("no snapshot").isEqualTo(1);
      MongoCollection<Document> users = collection("moved", "users");
      assertThat(users.countDocuments()).isEqualTo(6);
      // Only the record of the move allows it to turn off the original's unique index.
      back.until(
          "without the unique index",
          true,
          () ->
              users.listIndexes(BsonDocument.class).into(new ArrayList<>()).stream()
                  .noneMatch(it -> it.containsKey("unique")));
    }
  }

  private Relay command(String command, String... words) throws IOException {
    return new Relay(released.folder, command, released.variables("millrace.yaml"), command, words);
  }

  private String brokers() {
    return variables.get("KAFKA");
  }

  private SinkImage image(String pipeline) throws Exception {
    return switch (pipeline) {
      case "postgres" -> PostgresImage.read(released.postgres(), "wide");
      case "sqlite" -> SqliteImage.read(released.folder.resolve("wide.db"));
      case "mongodb" -> MongoImage.read(released.mongo.client(), "mirror", "wide");
      case "stream" -> JetStreamImage.read(released.nats.url(), "wide");
      default -> CommittedRecords.image(brokers(), "wide");
    };
  }

  /** Runs a query in the database that has the pipeline's checkpoint. */
  private List<String> texts(String pipeline, String query) throws SQLException {
    String name =
        pipeline.equals("lines")
            ? "positions"
            : pipeline.startsWith("repeated") ? "repeated" : "wide";
    String url =
        pipeline.endsWith("postgres")
            ? released.postgres()
            : "jdbc:sqlite:" + released.folder.resolve(name + ".db");
    List<String> texts = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url)) {
      connection.setSchema(name);
      try (Statement statement = connection.createStatement();
          ResultSet row = statement.executeQuery(query)) {
        while (row.next()) {
          texts.add(row.getString(1));
        }
      }
    }
    return texts;
  }
}
