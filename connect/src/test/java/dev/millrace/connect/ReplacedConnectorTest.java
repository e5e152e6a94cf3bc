package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import dev.millrace.connect.debezium.DebeziumConfig;
import dev.millrace.connect.mongokafka.MongoKafkaConfig;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** With a real worker and the other connectors: {@link ChangeOverTest}. */
@NeedsServers
class ReplacedConnectorTest {
  private final String database = Lab.freshName("replaced");
  private final MongoCollection<Document> items =
      Lab.mongo().client().getDatabase(database).getCollection("items");

  private BsonDocument token() {
    items.insertOne(new Document("_id", 1));
    try (MongoChangeStreamCursor<ChangeStreamDocument<Document>> stream = items.watch().cursor()) {
      items.insertOne(new Document("_id", 2));
      return stream.next().getResumeToken();
    }
  }

  /** One document more: no snapshot, and nothing that the other connector had. */
  private void assertResumes(CapturePlan plan, Map<String, ?> offset) throws Exception {
    items.insertOne(new Document("_id", 3));
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.offsets().put(plan.predecessor().orElseThrow().partition(), offset);
      worker.start(() -> plan, List.of(TaskCollections.ALL));
      awaitKey("3", worker);
      items.insertOne(new Document("_id", 4));
      awaitKey("4", worker);
      assertThat(keys(worker)).containsExactly("3", "4");
    }
  }

  private static void awaitKey(String key, SimulatedWorker worker) throws InterruptedException {
    BooleanSupplier inTime = Patience.begin();
    while (inTime.getAsBoolean() && !keys(worker).contains(key)) {
      worker.poll();
    }
  }

  private static List<String> keys(SimulatedWorker worker) {
    return worker.records().stream()
        .filter(record -> record.topic().endsWith("items"))
        .map(SourceRecord::key)
        .map(key -> key.toString().replaceAll("\\D", ""))
        .toList();
  }

  @Test
  void resumesFromTheOffsetOfMongoKafka() throws Exception {
    BsonDocument token = token();
    assertResumes(
        MongoKafkaConfig.of(Map.of("connection.uri", Lab.mongo().uri(), "database", database)),
        Map.of("_id", token.toJson()));
  }

  @Test
  void resumesFromTheOffsetOfDebezium() throws Exception {
    BsonDocument token = token();
    assertResumes(
        DebeziumConfig.of(
            Map.of(
                "mongodb.connection.string",
                Lab.mongo().uri(),
                "topic.prefix",
                "two",
                "database.include.list",
                database)),
        Map.of("resume_token", token.getString("_data").getValue()));
  }
}
