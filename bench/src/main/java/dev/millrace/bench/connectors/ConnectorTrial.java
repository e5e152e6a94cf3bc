package dev.millrace.bench.connectors;

import dev.millrace.lab.ConnectServer;
import dev.millrace.lab.KafkaServer;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ProcStat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;

/**
 * One connector in the worker, from its creation to its deletion. Its records are counted as a
 * consumer with {@code read_committed} gets them.
 */
public final class ConnectorTrial {
  private static final long DEADLINE_NANOS = Duration.ofMinutes(5).toNanos();
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private final String name;
  private final MongoServers mongo;
  private final KafkaServer kafka;
  private final ConnectServer worker;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private ConsumerRecords<byte[], byte[]> last = ConsumerRecords.empty();

  /**
   * Creates the connector's topics, with one partition each.
   *
   * @param name must be unique in the worker
   */
  public ConnectorTrial(
      String name,
      String database,
      List<String> collections,
      MongoServers mongo,
      KafkaServer kafka,
      ConnectServer worker)
      throws ExecutionException, InterruptedException {
    this.name = name;
    this.mongo = mongo;
    this.kafka = kafka;
    this.worker = worker;
    List<String> topics =
        collections.stream().map(each -> name + "." + database + "." + each).toList();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.address()))) {
      admin
          .createTopics(topics.stream().map(topic -> new NewTopic(topic, 1, (short) 1)).toList())
          .all()
          .get();
    }
    this.consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                kafka.address(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                100_000,
                // The runnable jar lacks the classes for client telemetry.
                "enable.metrics.push",
                false),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    consumer.assign(topics.stream().map(topic -> new TopicPartition(topic, 0)).toList());
  }

  /** Creates the connector, and measures its snapshot. */
  public BsonDocument snapshot(BsonDocument config, long records) throws IOException {
    request("PUT", "/config", config.toJson());
    return measure(records);
  }

  /**
   * Stops its tasks after they delivered a change. Debezium may store only then that its snapshot
   * is complete, and would otherwise repeat it in place of the changes.
   *
   * @param update writes one update to the source
   */
  public void stop(Runnable update) throws IOException, InterruptedException {
    update.run();
    while (!endedWithUpdate()) {
      measure(1);
    }
    request("PUT", "/stop", "");
    for (long start = System.nanoTime(); !status().contains("\"tasks\":[]"); ) {
      require(System.nanoTime() - start < DEADLINE_NANOS, "did not stop");
      Thread.sleep(POLL_INTERVAL);
    }
    // Some connectors write extra records; skip them.
    consumer.seekToEnd(consumer.assignment());
    consumer.assignment().forEach(consumer::position);
  }

  /** Starts it again, and measures what was written since {@link #stop}. */
  public BsonDocument resume(long records) throws IOException {
    request("PUT", "/resume", "");
    BsonDocument run = measure(records);
    require(endedWithUpdate(), "took a snapshot in place of delivering the changes");
    return run;
  }

  /** Every connector's events have the field {@code updatedFields} only for updates. */
  private boolean endedWithUpdate() {
    for (ConsumerRecord<byte[], byte[]> record : last) {
      if (new String(record.value(), StandardCharsets.UTF_8).contains("updatedFields")) {
        return true;
      }
    }
    return false;
  }

  /** Measures from the first records to the last one, which leaves out the connector's start. */
  private BsonDocument measure(long records) throws IOException {
    long created = System.nanoTime();
    long lookedAt = created;
    long first = 0;
    CpuUse before = cpuUse();
    long count = 0;
    while (count < records) {
      last = consumer.poll(POLL_INTERVAL);
      count += last.count();
      long now = System.nanoTime();
      if (first == 0 && count > 0) {
        first = count;
        before = cpuUse();
      }
      if (now - lookedAt > POLL_INTERVAL.toNanos()) {
        lookedAt = now;
        require(!status().contains("FAILED"), "failed");
        require(now - created < DEADLINE_NANOS, "delivered only %,d records".formatted(count));
      }
    }
    CpuUse after = cpuUse();
    return new BsonDocument("events", new BsonInt64(Math.max(1, records - first)))
        .append("seconds", new BsonDouble((after.nanos - before.nanos) / 1e9))
        .append("cpu", new BsonDouble(after.worker - before.worker))
        .append("mongodCpu", new BsonDouble(after.mongod - before.mongod))
        .append("sinkCpu", new BsonDouble(after.kafka - before.kafka));
  }

  /** The CPU seconds that each process has used at one moment. */
  private record CpuUse(long nanos, double worker, double mongod, double kafka) {}

  private CpuUse cpuUse() {
    return new CpuUse(
        System.nanoTime(),
        ProcStat.cpuSeconds(worker.pid()),
        ProcStat.cpuSeconds(mongo.pid(0)),
        ProcStat.cpuSeconds(kafka.pid()));
  }

  /** Right after its creation, a connector has no status yet. */
  private String status() {
    return worker.request("GET", "/connectors/" + name + "/status", "").body();
  }

  private String request(String method, String path, String json) throws IOException {
    ConnectServer.Answer answer = worker.request(method, "/connectors/" + name + path, json);
    require(answer.status() < 300, method + " " + path + " answered: " + answer.body());
    return answer.body();
  }

  private void require(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException("%s: %s; status: %s".formatted(name, otherwise, status()));
    }
  }

  /** Deletes the connector. Its topics stay: its tasks may still write to them. */
  public void delete() throws IOException {
    consumer.close();
    request("DELETE", "", "");
  }
}
