package dev.millrace.owners;

import dev.millrace.lab.Lab;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Programs can share a topic, so the pipeline must only leave the other's keys alone. */
class KafkaOtherProgramTest extends OtherProgramCases {
  private static final String KEY = "100";

  private final Map<String, Object> client = Map.of("bootstrap.servers", Lab.kafka().address());

  @Override
  String sink() {
    return "type: kafka, servers: '%s', value: document, state_topic: %s"
        .formatted(Lab.kafka().address(), database);
  }

  @Override
  void plant(String collection) throws Exception {
    try (Admin admin = Admin.create(client)) {
      admin
          .createTopics(
              List.of(
                  new NewTopic(database + "." + collection, 1, (short) 1)
                      .configs(Map.of("cleanup.policy", "compact"))))
          .all()
          .get();
    }
    try (var producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>(database + "." + collection, KEY, "{}")).get();
    }
  }

  @Override
  List<String> planted(String collection) {
    try (var consumer =
        new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> partitions =
          consumer.partitionsFor(database + "." + collection).stream()
              .map(it -> new TopicPartition(it.topic(), it.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      List<String> values = new ArrayList<>();
      while (partitions.stream().anyMatch(it -> consumer.position(it) < ends.get(it))) {
        consumer
            .poll(Duration.ofMillis(20))
            .forEach(it -> {
              if (KEY.equals(it.key())) {
                values.add(String.valueOf(it.value()));
              }
            });
      }
      return values;
    }
  }
}
