package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.topics.TopicSettings;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An administrator changes the topics of collections and of dead letters. */
@GuardsData
class KafkaChangedTopicsTest extends PipelineFixture {
  @Test
  void takesANewSnapshotOfTheCollectionWhoseTopicIsDeleted() throws Exception {
    start();
    deliver(source.insert(users, document(1, 1)), source.insert(items, document(1, 1)));
    sink.watch().step();
    assertThat(sink.needsParcel()).isFalse();

    administrator.delete(topic);
    sink.watch().step();
    assertThat(sink.needsParcel()).isTrue();
    assertThat(failure(this::deliver).code()).isEqualTo("MR-KAFKA-TOPIC-CHANGED");
    assertThat(pendingAfterStart()).containsExactly(users);
    assertThat(pendingAfterStart()).as("after a crash").containsExactly(users);
    deliver(inserts(1));
    assertThat(pendingAfterStart()).isEmpty();
  }

  @Test
  void compactsATopicThatIsCreatedAgainUnlessItsPolicyWasChosen() throws Exception {
    start();
    deliver(source.insert(users, document(1, 1)), source.insert(items, document(1, 1)));
    stop();
    administrator.delete(topic);
    administrator.create(topic, 3, Map.of());
    administrator.delete(items.toString());
    administrator.create(items.toString(), 1, EXPIRING);

    assertThat(pendingAfterStart()).containsExactlyInAnyOrder(users, items);
    await().until(() -> administrator.facts(topic).has(TopicSettings::isCompacted));
    assertThat(checked(items)).containsExactly("MR-KAFKA-RETENTION");
    deliver(inserts(30));
    assertThat(records(topic)).extracting(ConsumerRecord::partition).containsOnly(0, 1, 2);
  }

  @Test
  void writesExpiredDocumentsAgainOnceTheTopicKeepsThem() throws Exception {
    administrator.create(topic, 1, EXPIRING);
    start();
    deliver(inserts(2));
    administrator.expire(topic, 1);
    assertThat(pendingAfterStart()).isEmpty();
    administrator.set(topic, "cleanup.policy", "compact");
    assertThat(pendingAfterStart()).containsExactly(users);
    deliver(inserts(2));
    assertThat(pendingAfterStart()).isEmpty();
  }

  @Test
  void doesNotTakeCompactionForALoss() throws Exception {
    administrator.create(
        topic,
        1,
        Map.of(
            "cleanup.policy",
            "compact",
            "segment.ms",
            "1",
            "min.cleanable.dirty.ratio",
            "0",
            "delete.retention.ms",
            "0"));
    start();
    await()
        .until(() -> {
          deliver(inserts(1));
          return records(topic).getFirst().offset() > 4;
        });
    assertThat(pendingAfterStart()).isEmpty();
  }

  @Test
  void letsEventsExpireAndSpreadOverNewPartitions() throws Exception {
    config = config(ValueForm.EVENT);
    start();
    deliver(inserts(2));
    administrator.expire(topic, 1);
    administrator.grow(topic, 2);
    assertThat(pendingAfterStart()).isEmpty();
    deliver(inserts(30));
    assertThat(records(topic)).extracting(ConsumerRecord::partition).containsOnly(0, 1);
    assertThat(checked(users)).isEmpty();
  }

  @Test
  void keepsDocumentsInTheirPartitionsWhenMoreAreAdded() throws Exception {
    start();
    deliver(inserts(100));
    administrator.grow(topic, 4);
    start();
    deliver(inserts(100));
    deliver(source.delete(users, new BsonInt32(1)));
    assertThat(keys(topic)).hasSize(99).doesNotContain("1");
    assertThat(checked(users)).containsExactly("MR-KAFKA-PARTITIONS");
    deliver(source.drop(users));
    assertThat(keys(topic)).isEmpty();
  }

  @Test
  void choosesPartitionsAsOtherProducersDo() throws Exception {
    administrator.create(topic, 5, Map.of());
    new Clients(config, "other")
        .write(
            IntStream.range(0, 30)
                .mapToObj(id ->
                    new ProducerRecord<>(
                        topic, RecordMaker.utf8(Integer.toString(id)), new byte[1]))
                .toList());
    start();
    deliver(inserts(30));
    assertThat(keys(topic)).hasSize(30);
  }

  @Test
  void writesATombstoneIntoEachPartitionThatHasTheDeletedDocument() throws Exception {
    administrator.create(topic, 2, Map.of());
    RecordHeaders own = new RecordHeaders();
    own.add("version", RecordMaker.utf8("0".repeat(24)));
    own.add("writer", RecordMaker.utf8(config.stateTopic()));
    new Clients(config, "earlier")
        .write(
            IntStream.range(0, 4)
                .mapToObj(i ->
                    new ProducerRecord<>(
                        topic, i % 2, RecordMaker.utf8(Integer.toString(i / 2)), new byte[1], own))
                .toList());
    start();
    Generation next = source.generation();
    deliver(
        SnapshotMarkers.reset(users, next),
        source.read(users, document(1, 1), next),
        SnapshotMarkers.swept(users, next));
    assertThat(keys(topic)).containsExactly("1", "1");
    deliver(source.rename(users, items));
    assertThat(keys(topic)).isEmpty();
  }

  @Test
  void appendsAHashToANameThatCollidesAndKeepsIt() throws Exception {
    Namespace first = new Namespace(database, "order_items");
    Namespace second = new Namespace(database, "order.items");
    String hashed = TopicNames.hashed(second.toString());
    start();
    deliver(source.insert(first, document(1, 1)));
    assertThat(checked(second)).containsExactly("MR-KAFKA-TOPIC-NAME");
    deliver(source.insert(second, document(2, 1)));
    assertThat(keys(first.toString())).containsExactly("1");

    administrator.delete(first.toString());
    start();
    deliver(source.insert(second, document(3, 1)));
    assertThat(keys(hashed)).containsExactly("2", "3");
    deliver(source.drop(second));
    assertThat(keys(hashed)).isEmpty();
  }

  @Test
  void takesANewSnapshotOfTheCollectionsWhoseDeadLettersAreLost() throws Exception {
    administrator.createForOneMegabyte(topic);
    start();
    deliver(source.insert(users, document(1, 1_100_000)), source.insert(items, document(1, 1)));
    assertThat(pendingAfterStart()).isEmpty();
    administrator.delete(config.deadLetterTopic());
    assertThat(pendingAfterStart()).containsExactly(users);
  }

  @Test
  void watchesTheTopicsOfAStateWithoutACatalog() throws Exception {
    administrator.create(topic, 1, Map.of());
    start();
    deliver();
    assertThat(pendingAfterStart()).isEmpty();
    administrator.delete(topic);
    assertThat(pendingAfterStart()).containsExactly(users);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"v2", "9", "FFFFFFFFFFFFFFFFFFFFFFFF-1"})
  void keepsTheRecordOfAnotherProducerWhateverItsVersionHeaderIs(String version) throws Exception {
    administrator.create(topic, 1, Map.of());
    ProducerRecord<byte[], byte[]> foreign =
        new ProducerRecord<>(topic, RecordMaker.utf8("7"), new byte[1]);
    foreign.headers().add("version", version == null ? null : RecordMaker.utf8(version));
    new Clients(config, "other").write(List.of(foreign));
    start();
    Generation next = source.generation();
    deliver(SnapshotMarkers.reset(users, next), source.read(users, document(1, 1), next));
    deliver(SnapshotMarkers.swept(users, next));
    assertThat(keys(topic)).containsExactlyInAnyOrder("1", "7");
  }
}
