package dev.millrace.targets.kafka;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.KafkaServer;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.client.TopicReaders;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.topics.TopicAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.bson.BsonDocument;

/** Looks at topics, and meddles with them, as somebody else would. */
final class Topics {
  private final KafkaTarget config;

  Topics(KafkaTarget config) {
    this.config = config;
  }

  /** All into one topic, so that all of it is in one order. */
  static KafkaTarget config(KafkaServer server, String topic, MisfitPolicy misfits) {
    return config(server, topic, ValueForm.EVENT, misfits);
  }

  static KafkaTarget config(
      KafkaServer server, String topic, ValueForm value, MisfitPolicy misfits) {
    return new KafkaTarget(
        List.of(server.address()),
        new TopicNames(topic, true),
        "state." + topic.replaceAll("[{}]", ""),
        value,
        JsonMode.RELAXED,
        HeaderForm.PLAIN,
        true,
        Compression.LZ4,
        0,
        0,
        misfits,
        Map.of());
  }

  /** What a consumer with {@code read_committed} sees, each partition in its order. */
  List<ConsumerRecord<byte[], byte[]>> records(String topic) {
    Clients clients = new Clients(config, "test");
    try (Admin admin = clients.admin()) {
      List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
      if (new TopicAdmin(config, admin).exists(topic)) {
        new TopicReaders(clients, admin)
            .with(reader -> {
              reader.read(reader.all(topic), records::add);
              return true;
            });
      }
      return records;
    } catch (ExecutionException | InterruptedException e) {
      throw new IllegalStateException("cannot read topic " + topic, e);
    }
  }

  /**
   * The number of transactions, aborted ones too, that ended in a record's partition before it.
   * Each leaves a marker, which has an offset that no consumer sees.
   */
  long transactionsBefore(ConsumerRecord<byte[], byte[]> record) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", config.servers(), "isolation.level", "read_uncommitted");
    ByteArrayDeserializer bytes = new ByteArrayDeserializer();
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    try (Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(settings, bytes, bytes)) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      long markers = record.offset();
      while (consumer.position(partition) < record.offset()) {
        markers -=
            consumer.poll(Duration.ofSeconds(1)).records(partition).stream()
                .filter(it -> it.offset() < record.offset())
                .count();
      }
      return markers;
    }
  }

  /** The values that there are, without tombstones. */
  List<BsonDocument> events(String topic) {
    return records(topic).stream()
        .filter(record -> record.value() != null)
        .map(record -> BsonDocument.parse(text(record.value())))
        .toList();
  }

  static String text(byte[] bytes) {
    return new String(bytes, java.nio.charset.StandardCharsets.UTF_8);
  }

  /** Deletes these, and Millrace's own. */
  void delete(Collection<String> topics) throws Exception {
    List<String> all = new ArrayList<>(topics);
    all.add(config.stateTopic());
    all.add(config.deadLetterTopic());
    try (Admin admin = new Clients(config, "test").admin()) {
      all.retainAll(admin.listTopics().names().get());
      admin.deleteTopics(all).all().get();
    }
  }
}
