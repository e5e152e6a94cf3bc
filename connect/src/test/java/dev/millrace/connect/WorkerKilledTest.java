package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.WriteModel;
import dev.millrace.lab.ConnectServer;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real worker is killed while it takes the snapshot, and again while it streams. */
@NeedsServers
@GuardsData
class WorkerKilledTest {
  private static final int DOCUMENTS = 20_000;
  private static final int CHANGED = 50;

  /** A restarted worker may have to wait this long for the transaction that the kill left open. */
  private static final String SHORTER_TRANSACTIONS = "producer.transaction.timeout.ms=30000\n";

  private final String database = Lab.freshName("connect");
  private final Map<String, Map<Integer, Integer>> written = new TreeMap<>();
  private final Random random = new Random(1);

  @Test
  void eachChangeArrivesOnceAlthoughTheWorkerIsKilled(@TempDir Path folder) {
    Topic topic = new Topic(Lab.kafka().address(), database);
    for (String name : List.of("orders", "users")) {
      fill(name);
    }
    try (ConnectServer worker =
        ConnectServer.start(Lab.kafka().address(), PluginFolder.in(folder), SHORTER_TRANSACTIONS)) {
      create(worker);
      await().pollInterval(Duration.ofMillis(5)).until(() -> topic.end() > 1_000);
      worker.kill();
      assertThat(topic.end()).isLessThan(2L * DOCUMENTS);
      change(500);
      worker.restart();
      change(500);
      await().until(() -> topic.end() > 2L * DOCUMENTS);
      long before = topic.end();
      change(1_000);
      await().until(() -> topic.end() > before);
      worker.kill();
      change(1_000);
      worker.restart();
      change(10);
      await()
          .pollInterval(Duration.ofMillis(100))
          .untilAsserted(() -> assertThat(topic.read().newest()).isEqualTo(written));
      assertThat(topic.read().wrong()).isEmpty();
    }
  }

  private MongoCollection<BsonDocument> collection(String name) {
    return Lab.mongo().client().getDatabase(database).getCollection(name, BsonDocument.class);
  }

  private static BsonDocument document(int id, int version) {
    return new BsonDocument("_id", new BsonInt32(id))
        .append("n", new BsonInt32(version))
        .append("text", new BsonString("x".repeat(100)));
  }

  private void fill(String name) {
    List<BsonDocument> documents = new ArrayList<>();
    Map<Integer, Integer> versions = new TreeMap<>();
    for (int i = 0; i < DOCUMENTS; i++) {
      documents.add(document(i, 0));
      versions.put(i, 0);
    }
    collection(name).insertMany(documents);
    written.put(database + "." + name, versions);
  }

  /** Each change of a document has the next version, so that nothing can be missing unnoticed. */
  private void change(int times) {
    for (String name : List.of("orders", "users")) {
      List<WriteModel<BsonDocument>> changes = new ArrayList<>();
      for (int i = 0; i < times; i++) {
        int id = random.nextInt(CHANGED) * (DOCUMENTS / CHANGED);
        int version = written.get(database + "." + name).merge(id, 1, Integer::sum);
        changes.add(new ReplaceOneModel<>(Filters.eq("_id", id), document(id, version)));
      }
      collection(name).bulkWrite(changes);
    }
  }

  private void create(ConnectServer worker) {
    Map<String, String> config = new HashMap<>();
    config.put("connector.class", "dev.millrace.connect.MillraceSourceConnector");
    config.put("tasks.max", "2");
    config.put("uri", Lab.mongo().uri(database));
    // It would also route heartbeats among the documents.
    config.put("transforms", "route");
    config.put("transforms.route.type", WorkerSteps.KAFKA + "RegexRouter");
    config.put("transforms.route.regex", ".*");
    config.put("transforms.route.replacement", database);
    config.put("exactly.once.support", "required");
    config.put("value.converter", "org.apache.kafka.connect.converters.ByteArrayConverter");
    config.put("topic.creation.default.replication.factor", "1");
    config.put("topic.creation.default.partitions", "1");
    BsonDocument body = new BsonDocument();
    config.forEach((key, value) -> body.append(key, new BsonString(value)));
    BsonDocument dropping =
        body.clone().append("transforms.route.type", new BsonString(WorkerSteps.KAFKA + "Filter"));
    assertThat(
            worker.request("PUT", "/connectors/" + database + "/config", dropping.toJson()).body())
        .contains("`route` does not let heartbeats pass");
    assertThat(worker.request("PUT", "/connectors/" + database + "/config", body.toJson()))
        .matches(answer -> answer.status() == 201);
  }
}
