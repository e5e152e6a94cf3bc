package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Checkpoint;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.RestoredMongo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tasks continue from the offsets and task configurations that a real worker stored for a released
 * connector. The fixtures are those of {@code UpgradeTest}.
 */
@NeedsServers
@GuardsData
class OffsetsUpgradeTest {
  private static final Path FIXTURES = Path.of("../tests/src/test/resources/fixtures/b2a37788");

  /** One for each range of the divided collection, and one for the other collection. */
  private static final List<String> CHANGES =
      List.of("in-first-range", "in-last-range", "in-small");

  @TempDir static Path folder;
  private static MongoServers mongo;

  @BeforeAll
  static void changeWhileNoWorkerRuns() throws IOException {
    mongo = RestoredMongo.start(FIXTURES.resolve("mongodb.bson.gz"), folder);
    MongoDatabase database = mongo.client().getDatabase("connect");
    database
        .getCollection("large")
        .insertOne(new Document("_id", -1).append("note", CHANGES.get(0)));
    database
        .getCollection("large")
        .insertOne(new Document("_id", 1_000).append("note", CHANGES.get(1)));
    database
        .getCollection("small")
        .insertOne(new Document("_id", 6).append("note", CHANGES.get(2)));
  }

  @AfterAll
  static void stop() {
    if (mongo != null) {
      mongo.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"divided", "struct", "debezium", "mongo-kafka"})
  void deliversTheChangesAfterTheOffsetsAndNothingElse(String connector) throws IOException {
    assertThat(resume(connector)).hasSameSizeAs(CHANGES);
  }

  @Test
  void aSchemaKeepsTheFieldsOfEarlierDocuments() throws IOException {
    assertThat(resume("struct").getLast().valueSchema().fields())
        .extracting(Field::name)
        .containsExactly("_id", "n", "v", "note");
  }

  /** The records in the connector's topics, once all changes have arrived. */
  private static List<SourceRecord> resume(String connector) throws IOException {
    String all = Files.readString(FIXTURES.resolve("connect.json"));
    BsonDocument stored =
        BsonDocument.parse(all.replace("${SOURCE}", mongo.uri())).getDocument(connector);
    List<Map<String, String>> tasks =
        stored.getArray("tasks").stream().map(task -> read(task, "config", String.class)).toList();
    try (SimulatedWorker worker = new SimulatedWorker()) {
      for (BsonValue each : stored.getArray("offsets")) {
        worker
            .offsets()
            .put(read(each, "partition", Object.class), read(each, "offset", Object.class));
      }
      Map<String, String> config = tasks.getFirst();
      worker.startConfigured(() -> MillraceSourceConnector.of(config).plan(config), tasks);
      await()
          .pollInSameThread()
          .untilAsserted(() -> {
            worker.poll();
            assertThat(worker.records().toString()).contains(CHANGES);
          });
      // The records of a new snapshot could arrive after the changes. The offsets show it at once.
      assertThat(worker.offsets().values())
          .filteredOn(offset -> offset.containsKey("checkpoint"))
          .extracting(offset -> Checkpoint.ofJson((String) offset.get("checkpoint")).copy())
          .isNotEmpty()
          .allMatch(snapshots -> snapshots.listed() && !snapshots.isAnyPending());
      assertThat(worker.records())
          .as("heartbeats keep the schema that a registry has")
          .filteredOn(it -> !it.topic().startsWith(connector))
          .isNotEmpty()
          .noneMatch(it -> it.key() instanceof Struct || it.value() instanceof Struct);
      return worker.records().stream().filter(it -> it.topic().startsWith(connector)).toList();
    }
  }

  /** With the converter that workers read offsets with, so that numbers have the same types. */
  private static <T> Map<String, T> read(BsonValue parent, String field, Class<T> type) {
    byte[] json = parent.asDocument().getDocument(field).toJson().getBytes(StandardCharsets.UTF_8);
    Map<String, T> values = new HashMap<>();
    try (JsonConverter converter = new JsonConverter()) {
      converter.configure(Map.of("schemas.enable", "false"), false);
      ((Map<?, ?>) converter.toConnectData("offsets", json).value())
          .forEach((key, value) -> values.put((String) key, type.cast(value)));
    }
    return values;
  }
}
