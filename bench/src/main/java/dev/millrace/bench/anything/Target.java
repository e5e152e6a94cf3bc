package dev.millrace.bench.anything;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.bson.BsonDocument;
import org.bson.Document;
import org.jspecify.annotations.Nullable;

/**
 * Where one walk delivers to, on the servers that all walks share.
 *
 * @param settings the section {@code sink} of the configuration
 * @param documents reads what it contains
 * @param sql connects to it; null unless it has tables
 */
record Target(
    Document settings, Callable<SinkImage> documents, @Nullable Callable<Connection> sql) {
  /**
   * @param name of the source's database; no other walk has it
   */
  static Target of(Setup setup, String name, Path folder) {
    Document settings = new Document("type", setup.sink());
    if (setup.has(Setup.Feature.NO_COLUMNS)) {
      settings.append("columns", "none");
    }
    Document ofTables = new Document();
    if (setup.has(Setup.Feature.CHILD_TABLES)) {
      ofTables.append("child_tables", List.of("items"));
    }
    if (setup.has(Setup.Feature.HISTORY)) {
      ofTables.append("history", true);
    }
    if (!ofTables.isEmpty()) {
      settings.append("collections", new Document("*", ofTables));
    }
    Path file = folder.resolve("target.db");
    return switch (setup.sink()) {
      case "postgres" ->
          new Target(
              settings.append("url", Lab.postgres().uri()).append("schema", name),
              () -> PostgresImage.read(Lab.postgres().url(), name),
              () -> postgres(name));
      case "sqlite" ->
          new Target(
              settings.append("file", file.toString()),
              () -> SqliteImage.read(file),
              () -> DriverManager.getConnection("jdbc:sqlite:" + file));
      case "nats" ->
          new Target(
              settings.append("url", Lab.nats().url()),
              () -> JetStreamImage.read(Lab.nats().url(), name),
              null);
      case "mongodb" ->
          new Target(
              settings.append("uri", Lab.mongo().uri()),
              () -> MongoImage.read(Lab.mongo().client(), name, name),
              null);
      default ->
          new Target(
              settings.append("servers", Lab.kafka().address()).append("value", "document"),
              () -> topics(name),
              null);
    };
  }

  private static Connection postgres(String schema) throws SQLException {
    Connection connection = DriverManager.getConnection(Lab.postgres().url());
    connection.setSchema(schema);
    return connection;
  }

  /** The last value of each key, as compaction leaves it. */
  private static SinkImage topics(String database) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            Lab.kafka().address(),
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            10);
    Map<List<String>, @Nullable String> newest = new HashMap<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          consumer.listTopics().values().stream()
              .flatMap(List::stream)
              .filter(it -> it.topic().startsWith(database + "."))
              .map(it -> new TopicPartition(it.topic(), it.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      consumer
          .endOffsets(partitions)
          .forEach((partition, end) -> {
            while (consumer.position(partition) < end) {
              consumer
                  .poll(Duration.ofMillis(50))
                  .forEach(it -> newest.put(List.of(it.topic(), it.key()), it.value()));
            }
          });
    }
    SinkImage image = new SinkImage();
    newest.forEach((key, value) -> {
      if (value != null) {
        image.put(new MongoNamespace(key.getFirst()), BsonDocument.parse(value));
      }
    });
    return image;
  }
}
