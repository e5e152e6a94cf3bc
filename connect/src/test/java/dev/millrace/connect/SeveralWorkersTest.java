package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.WriteModel;
import dev.millrace.lab.ConnectServer;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two workers share the tasks of a connector with 100 collections, one of them divided, are killed
 * in turn, and get other numbers of tasks: {@code bench/soak workers --minutes 5}.
 */
@NeedsServers
@EnabledIfSystemProperty(named = "workers.minutes", matches = "[0-9]+")
@SystemTest
class SeveralWorkersTest {
  private static final int COLLECTIONS = 100;
  private static final int DOCUMENTS = 1_000;

  private final String database = Lab.freshName("workers");
  private final Map<String, Map<Integer, Integer>> written = new TreeMap<>();
  private final Random random = new Random();

  @Test
  void eachChangeArrivesOnceWhileWorkersComeAndGo(@TempDir Path folder) {
    for (int i = 0; i < COLLECTIONS; i++) {
      create();
    }
    Path plugins = PluginFolder.in(folder);
    String brokers = Lab.kafka().address();
    try (ConnectServer one = ConnectServer.start(brokers, plugins, "");
        ConnectServer other = ConnectServer.start(brokers, plugins, "");
        Topic topic = new Topic(brokers, database)) {
      configure(one, 4);
      long end = System.nanoTime() + Duration.ofMinutes(Long.getLong("workers.minutes")).toNanos();
      int kills = 0;
      while (System.nanoTime() < end) {
        ConnectServer killed = random.nextBoolean() ? one : other;
        ConnectServer left = killed == one ? other : one;
        writeFor(Duration.ofSeconds(5 + random.nextInt(10)));
        killed.kill();
        kills++;
        writeFor(Duration.ofSeconds(random.nextInt(15)));
        create();
        killed.restart();
        if (random.nextInt(3) == 0) {
          configure(left, 1 + random.nextInt(6));
        }
        restartTasksThatConnectFailed(left);
        say("%d kills, %d records".formatted(kills, topic.end()));
      }
      await()
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> {
            restartTasksThatConnectFailed(one);
            assertThat(topic.read().newest()).isEqualTo(written);
          });
      say(
          "%d kills, %d records, %d collections, repeated or missing: %d"
              .formatted(kills, topic.end(), written.size(), topic.read().wrong().size()));
      assertThat(topic.read().wrong()).isEmpty();
      assertThat(one.request("GET", "/connectors/" + database + "/offsets", "").body())
          .contains(database + ".c0/1");
    }
  }

  /**
   * Before it starts a task, a worker asks the leader to fence the earlier ones. If the leader dies
   * just then, Connect fails the task until an operator restarts it. Any other failure stays.
   */
  private void restartTasksThatConnectFailed(ConnectServer worker) {
    String connector = "/connectors/" + database;
    BsonDocument status =
        BsonDocument.parse(worker.request("GET", connector + "/status", "").body());
    for (BsonValue each : status.getArray("tasks", new BsonArray())) {
      BsonDocument task = each.asDocument();
      String error = task.getString("trace", new BsonString("")).getValue().split("\n", 2)[0];
      int id = task.getInt32("id").getValue();
      if (!error.isEmpty()) {
        say("task %d failed: %s".formatted(id, error));
      }
      if (error.contains("ConnectRestException")) {
        worker.request("POST", connector + "/tasks/" + id + "/restart", "");
      }
    }
  }

  private static void say(String line) {
    System.err.println(line);
  }

  private MongoCollection<BsonDocument> collection(String name) {
    return Lab.mongo().client().getDatabase(database).getCollection(name, BsonDocument.class);
  }

  private void create() {
    String name = "c" + written.size();
    Map<Integer, Integer> versions = new TreeMap<>();
    List<BsonDocument> documents = new ArrayList<>();
    int count = written.isEmpty() ? COLLECTIONS * DOCUMENTS : DOCUMENTS;
    for (int i = 0; i < count; i++) {
      documents.add(document(i, 0));
      versions.put(i, 0);
    }
    collection(name).insertMany(documents);
    written.put(database + "." + name, versions);
  }

  private static BsonDocument document(int id, int version) {
    return new BsonDocument("_id", new BsonInt32(id))
        .append("n", new BsonInt32(version))
        .append("text", new BsonString("x".repeat(200)));
  }

  private void writeFor(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    do {
      String name = "c" + (random.nextBoolean() ? 0 : random.nextInt(written.size()));
      Map<Integer, Integer> versions = written.get(database + "." + name);
      List<WriteModel<BsonDocument>> changes = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        int id = random.nextInt(versions.size());
        int version = versions.merge(id, 1, Integer::sum);
        changes.add(new ReplaceOneModel<>(Filters.eq("_id", id), document(id, version)));
      }
      collection(name).bulkWrite(changes);
    } while (System.nanoTime() < end);
  }

  private void configure(ConnectServer worker, int tasks) {
    say(tasks + " tasks");
    Map<String, String> config = new HashMap<>();
    config.put("connector.class", "dev.millrace.connect.MillraceSourceConnector");
    config.put("tasks.max", Integer.toString(tasks));
    config.put("uri", Lab.mongo().uri(database));
    config.put("topic", database);
    config.put("divide.collections.bytes", "1000000");
    config.put("exactly.once.support", "required");
    config.put("topic.creation.default.replication.factor", "1");
    config.put("topic.creation.default.partitions", "4");
    BsonDocument body = new BsonDocument();
    config.forEach((key, value) -> body.append(key, new BsonString(value)));
    // The workers refuse changes while they agree on a new leader.
    await()
        .until(() ->
            worker.request("PUT", "/connectors/" + database + "/config", body.toJson()).status()
                < 300);
  }
}
