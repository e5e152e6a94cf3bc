package dev.millrace.bench.anything;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Lab;
import dev.millrace.lab.SinkImage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.bson.BsonDocument;
import org.bson.Document;

/** The topics of a database in Kafka, with documents as values. */
record KafkaTarget(String database) implements Target {
  @Override
  public Document settings(Setup setup) {
    return new Document("servers", Lab.kafka().address()).append("value", "document");
  }

  String topic(String collection) {
    return database + "." + collection;
  }

  String stateTopic() {
    return "millrace." + database;
  }

  static void delete(String topic) throws Exception {
    try (Admin admin = admin()) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
  }

  static void addPartition(String topic) throws Exception {
    try (Admin admin = admin()) {
      int present =
          admin
              .describeTopics(List.of(topic))
              .allTopicNames()
              .get()
              .values()
              .iterator()
              .next()
              .partitions()
              .size();
      admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(present + 1))).all().get();
    }
  }

  static void limit(String topic, int bytes) throws Exception {
    AlterConfigOp set =
        new AlterConfigOp(
            new ConfigEntry("max.message.bytes", Integer.toString(bytes)),
            AlterConfigOp.OpType.SET);
    try (Admin admin = admin()) {
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(set)))
          .all()
          .get();
    }
  }

  private static Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", Lab.kafka().address()));
  }

  @Override
  public SinkImage documents() {
    SinkImage image = new SinkImage();
    compacted(topic -> topic.startsWith(database + "."))
        .forEach(it -> image.put(new MongoNamespace(it.topic()), BsonDocument.parse(it.value())));
    return image;
  }

  @Override
  public Optional<String> difference(Setup setup, String collection, List<BsonDocument> expected) {
    List<ConsumerRecord<String, String>> records = compacted(topic(collection)::equals);
    long keys =
        setup.has(Setup.Feature.ARCHIVE)
            ? records.stream().map(ConsumerRecord::key).distinct().count()
            : expected.size();
    return records.size() > keys
        ? Optional.of("a key of %s is in two partitions".formatted(collection))
        : Optional.empty();
  }

  /** The last record of each key in each partition, unless it is a tombstone. */
  private static List<ConsumerRecord<String, String>> compacted(Predicate<String> topics) {
    Map<List<Object>, ConsumerRecord<String, String>> newest = new HashMap<>();
    records(topics).forEach(it -> newest.put(List.of(it.topic(), it.partition(), it.key()), it));
    return newest.values().stream().filter(it -> it.value() != null).toList();
  }

  @Override
  public List<String> everything() {
    return records(Pattern.compile(database + "\\b").asPredicate()).stream()
        .map(it -> {
          StringBuilder text = new StringBuilder(it.topic() + " " + it.key() + " " + it.value());
          it.headers()
              .forEach(header -> text.append(new String(header.value(), StandardCharsets.UTF_8)));
          return text.toString();
        })
        .toList();
  }

  private static List<ConsumerRecord<String, String>> records(Predicate<String> topics) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            Lab.kafka().address(),
            "isolation.level",
            "read_committed",
            "allow.auto.create.topics",
            false,
            "fetch.max.wait.ms",
            10);
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          consumer.listTopics().values().stream()
              .flatMap(List::stream)
              .filter(it -> topics.test(it.topic()))
              .map(it -> new TopicPartition(it.topic(), it.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      consumer
          .endOffsets(partitions)
          .forEach((partition, end) -> {
            while (consumer.position(partition) < end) {
              consumer.poll(Duration.ofMillis(50)).forEach(records::add);
            }
          });
    }
    return records;
  }
}
