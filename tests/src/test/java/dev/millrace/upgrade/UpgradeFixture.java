package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Main;
import dev.millrace.cli.common.Console;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.SinkImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** This version, running on what a released one has left. The tests of a class share one run. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class UpgradeFixture {
  Released released;
  Relay relay;
  Map<String, String> variables;

  void restore(String version, Path folder) throws IOException, SQLException {
    released = new Released(version, folder);
    variables = released.variables();
  }

  void start() {
    start("millrace.yaml");
  }

  void start(String configuration) {
    relay = new Relay(released.folder, "upgraded", variables, "run", file(configuration));
    relay.run();
    variables.put("HTTP_PORT", relay.page().replaceAll(".*:(\\d+)/", "$1"));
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

  String file(String name) {
    return released.file(name).toString();
  }

  MongoDatabase database(String name) {
    return released.mongo.client().getDatabase(name);
  }

  MongoCollection<Document> collection(String database, String name) {
    return database(database).getCollection(name);
  }

  BsonTimestamp now() {
    try (ClientSession session = released.mongo.client().startSession()) {
      collection("other", "marks").insertOne(session, new Document());
      return Objects.requireNonNull(session.getOperationTime());
    }
  }

  JsonNode pipeline(String name) throws IOException, InterruptedException {
    return relay.pipelines().stream()
        .filter(it -> it.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** What a command prints that is to succeed. */
  String millrace(String... words) {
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

  void assertResumedWithoutSnapshot(String pipeline) {
    assertResumed(pipeline);
    assertThat(relay.said()).doesNotContain(snapshotLine(pipeline));
  }

  static String snapshotLine(String pipeline) {
    return "pipeline %s: snapshot of ".formatted(pipeline);
  }

  void awaitConsistent(String pipeline) {
    relay.until(
        "consistent", true, () -> pipeline(pipeline).at("/copy/commit/consistent").asBoolean());
  }

  Path sqliteFile(String name) {
    return released.folder.resolve(name + ".db");
  }

  static void assertHas(SinkImage image, MongoDatabase source, String... names) {
    for (String name : names) {
      Comparison found = compare(image, source, name);
      assertThat(found.equal()).as("%s", found).isTrue();
      assertThat(found.documents()).isPositive();
    }
  }

  static Comparison compare(SinkImage image, MongoDatabase source, String name) {
    MongoCollection<BsonDocument> documents = source.getCollection(name, BsonDocument.class);
    return Comparison.compare(
        documents.getNamespace(), documents.find().into(new ArrayList<>()), image);
  }
}
