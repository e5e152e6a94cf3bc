package dev.millrace.connect;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.client.MongoCollection;
import dev.millrace.connect.debezium.DebeziumSourceConnector;
import dev.millrace.connect.mongokafka.MongoKafkaSourceConnector;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoDeployment;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.connect.source.SourceRecord;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.slf4j.LoggerFactory;

/** Runs a connector with a replaced connector's keys on a database whose ids are numbers. */
abstract class SwitchFixture {
  final String database = Lab.freshName("switched");
  final SimulatedWorker worker = new SimulatedWorker();

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void readTheLog() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void stopTheWorker() {
    worker.close();
    root.detachAppender(log);
  }

  MongoDeployment mongo() {
    return Lab.mongo();
  }

  String log() {
    return log.list.toString();
  }

  /** In the settings, DB stands for the database. */
  Map<String, String> debezium(String more) {
    return settings(
        "mongodb.connection.string=" + mongo().uri() + " database.include.list=DB " + more);
  }

  Map<String, String> mongoKafka(String more) {
    return settings("connection.uri=" + mongo().uri() + " database=DB " + more);
  }

  private Map<String, String> settings(String text) {
    return WorkerSteps.settings(
        "topic.prefix=a heartbeat.interval.ms=10 " + text.replace("DB", database));
  }

  /** Replaces the running tasks, and returns the number of the new ones. */
  int start(Map<String, String> config, int maxTasks) {
    return worker.startTasks(
        config.containsKey("connection.uri")
            ? new MongoKafkaSourceConnector()
            : new DebeziumSourceConnector(),
        config,
        maxTasks);
  }

  /**
   * Restarts the connector, and waits until each task has stored a position after its snapshots.
   */
  void run(Map<String, String> config, int maxTasks) {
    awaitSnapshots(start(config, maxTasks));
  }

  void awaitSnapshots(int tasks) {
    int earlier = worker.records().size();
    worker.pollUntil(() ->
        worker.records().stream()
                .skip(earlier)
                .filter(SwitchFixture::isAfterSnapshots)
                .map(SourceRecord::sourcePartition)
                .distinct()
                .count()
            == tasks);
  }

  private static boolean isAfterSnapshots(SourceRecord record) {
    if (!(record.sourceOffset().get("checkpoint") instanceof String checkpoint)) {
      return false;
    }
    CopyState snapshots = Checkpoint.ofJson(checkpoint).copy();
    return !snapshots.active() || (snapshots.listed() && !snapshots.isAnyPending());
  }

  MongoCollection<Document> collection(String name) {
    return mongo().client().getDatabase(database).getCollection(name);
  }

  void insert(String collection, int id) {
    collection(collection).insertOne(new Document("_id", id));
  }

  /** Inserts a document, and waits for its record. */
  void deliver(String collection, int id) {
    insert(collection, id);
    worker.pollUntil(() -> ids(collection).contains(id));
  }

  List<SourceRecord> records(String collection) {
    return worker.records().stream()
        .filter(it -> it.topic().endsWith(database + "." + collection))
        .toList();
  }

  List<Integer> ids(String collection) {
    return records(collection).stream()
        .map(it -> Integer.valueOf(it.key().toString().replaceAll("\\D", "")))
        .toList();
  }
}
