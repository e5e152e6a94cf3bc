package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoChangeStreamCursor;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.changestream.ChangeStreamDocument;
import dev.millrace.connect.debezium.DebeziumConfig;
import dev.millrace.connect.debezium.DebeziumSourceConnector;
import dev.millrace.connect.mongokafka.MongoKafkaConfig;
import dev.millrace.connect.mongokafka.MongoKafkaSourceConnector;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With a real worker and the other connectors: {@link ChangeOverTest}. */
@NeedsServers
@GuardsData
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
  void changesWaitForTheSnapshotOfDebezium() {
    int existing = 3_000;
    items.insertMany(IntStream.range(0, existing).mapToObj(id -> new Document("_id", id)).toList());
    String settings =
        "mongodb.connection.string=%s topic.prefix=a collection.include.list=%s.items scan.limit.documents.per.second=1500"
            .formatted(Lab.mongo().uri(), database);
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(new DebeziumSourceConnector(), WorkerSteps.settings(settings));
      worker.pollUntil(() -> !keys(worker).isEmpty());
      items.insertOne(new Document("_id", existing));
      worker.pollUntil(() -> keys(worker).contains(Integer.toString(existing)));
      assertThat(keys(worker).stream().distinct().map(Integer::valueOf).toList())
          .isEqualTo(IntStream.rangeClosed(0, existing).boxed().toList());
    }
  }

  @Test
  void resumesFromTheOffsetOfMongoKafka() throws Exception {
    BsonDocument token = token();
    assertResumes(
        MongoKafkaConfig.of(Map.of("connection.uri", Lab.mongo().uri(), "database", database)),
        Map.of("_id", token.toJson()));
  }

  /** The offsets are those of a version whose pipeline limited the snapshot too. */
  @Test
  void anUpgradePublishesNoCollectionThatThePipelineLeavesOut() {
    items.insertOne(new Document("_id", 1));
    Lab.mongo().client().getDatabase(database).getCollection("hidden").insertOne(new Document());
    String settings =
        "mongodb.connection.string=%s topic.prefix=a collection.include.list=%s."
            .formatted(Lab.mongo().uri(), database);
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.startAsRelease12(
          new DebeziumSourceConnector(), WorkerSteps.settings(settings + "items"));
      worker.pollUntil(() -> keys(worker).contains("1"));
      worker.stopTasks();
      items.insertOne(new Document("_id", 2));
      worker.start(
          new DebeziumSourceConnector(),
          WorkerSteps.settings(
              settings
                  + "(items|hidden) cursor.pipeline=[{$match:{'ns.coll':'items'}}] capture.scope=database capture.target="
                  + database));
      worker.pollUntil(() -> keys(worker).contains("2") && isSnapshotComplete(worker));
      assertThat(keys(worker)).containsExactly("1", "2");
      assertThat(worker.records()).noneMatch(it -> it.topic().endsWith("hidden"));
    }
  }

  @Test
  void aSnapshotOfMongoKafkaHasOnlyTheCollectionsOfARegularExpression() {
    items.insertOne(new Document("_id", 1));
    Lab.mongo().client().getDatabase(database).getCollection("hidden").insertOne(new Document());
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(
          new MongoKafkaSourceConnector(),
          Map.of(
              "connection.uri",
              Lab.mongo().uri(),
              "database",
              database,
              "startup.mode",
              "copy_existing",
              "heartbeat.interval.ms",
              "10",
              "pipeline",
              "[{$match: {'ns.coll': {$regex: '^it'}}}]"));
      worker.pollUntil(() -> keys(worker).contains("1") && isSnapshotComplete(worker));
      assertThat(worker.records()).noneMatch(it -> it.topic().endsWith("hidden"));
    }
  }

  private static boolean isSnapshotComplete(SimulatedWorker worker) {
    return !Checkpoint.ofJson((String) worker.records().getLast().sourceOffset().get("checkpoint"))
        .copy()
        .isAnyPending();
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{'ns.coll':'last'}|1",
        "{'fullDocument._id':3}|1,3",
        "{$expr:{$eq:['$ns.coll','last']}}|1"
      })
  void onlyTheFirstSnapshotOfDebeziumIgnoresThePipeline(String match, String published) {
    MongoCollection<Document> next =
        Lab.mongo().client().getDatabase(database).getCollection("next");
    next.insertMany(List.of(new Document("_id", 2), new Document("_id", 3)));
    items.insertOne(new Document("_id", 1));
    try (SimulatedWorker worker = new SimulatedWorker()) {
      worker.start(
          new DebeziumSourceConnector(),
          WorkerSteps.settings(
              "mongodb.connection.string=%s topic.prefix=a heartbeat.interval.ms=10 database.include.list=%s cursor.pipeline=[{$match:%s}]"
                  .formatted(Lab.mongo().uri(), database, match)));
      worker.pollUntil(() -> keys(worker).contains("1") && isSnapshotComplete(worker));
      next.aggregate(List.of(new Document("$out", "items"))).toCollection();
      Lab.mongo()
          .client()
          .getDatabase(database)
          .getCollection("last")
          .insertOne(new Document("_id", 3));
      worker.pollUntil(() ->
          worker.records().stream().anyMatch(it -> it.topic().endsWith(".last"))
              && isSnapshotComplete(worker));
      assertThat(keys(worker)).containsExactly(published.split(","));
    }
  }
}
