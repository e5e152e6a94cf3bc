package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.lab.Lab;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.bson.Document;
import org.junit.jupiter.api.Test;

class KafkaRemovalTest extends RemovalCases {
  @Override
  String sink() {
    return "type: kafka, servers: '%s', value: document".formatted(Lab.kafka().address());
  }

  @Override
  void execute(String command) throws Exception {
    String topic = command.replaceAll(".* --topic |['\\\\]", "");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", Lab.kafka().address()))) {
      admin.deleteTopics(List.of(topic)).all().get();
      await().until(() -> !admin.listTopics().names().get().contains(topic));
    }
  }

  @Override
  boolean hasCommitPoint() {
    List<TopicPartition> state = List.of(new TopicPartition("millrace." + name, 0));
    Map<String, Object> settings = Map.of("bootstrap.servers", Lab.kafka().address());
    try (KafkaConsumer<String, String> reader =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      reader.assign(state);
      reader.seekToBeginning(state);
      long end = reader.endOffsets(state).get(state.getFirst());
      boolean isConsistent = false;
      while (reader.position(state.getFirst()) < end) {
        for (ConsumerRecord<String, String> each : reader.poll(Duration.ofMillis(100))) {
          if (each.key().contains("$commit")) {
            isConsistent = Document.parse(each.value()).getBoolean("consistent");
          }
        }
      }
      return isConsistent;
    }
  }

  @Test
  void theStateTopicOfAnotherPipelineIsNeverTouched() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    Neighbour shop = pipeline(name, "").start().awaitConsistent();

    assertThat(shop.command("remove", "--yes", "other").err()).contains("a file that still has");
    assertThat(
            pipeline(name, ", database: " + database + "_staff").command("remove", "--yes").err())
        .contains("MR-POSITION-SHARED");

    OwnerCases.insert(source, "orders", 2, 3);
    shop.awaitRows("orders", 3);
  }
}
