package dev.millrace.targets.kafka;

import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.testing.Changes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What Kafka's users find in the topics. */
@NeedsServers
@SystemTest
class KafkaRecordsTest {
  private static final Term TERM = new Term(1);

  private final String database = Lab.freshName("shop");
  private final Namespace orders = new Namespace(database, "orders");
  private final Namespace items = new Namespace(database, "items");
  private final Changes source = new Changes();
  private final List<Sink> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(Sink::close);
  }

  private KafkaTarget config(ValueForm value, int partitions) {
    return config(value, HeaderForm.PLAIN, Compression.LZ4, partitions, MisfitPolicy.DEAD_LETTER);
  }

  private KafkaTarget config(
      ValueForm value,
      HeaderForm headers,
      Compression compression,
      int partitions,
      MisfitPolicy misfits) {
    return new KafkaTarget(
        List.of(Lab.kafka().address()),
        new TopicNames("{database}.{collection}", false),
        "millrace." + database,
        value,
        JsonMode.RELAXED,
        headers,
        true,
        compression,
        partitions,
        0,
        misfits,
        Map.of());
  }

  private Sink sink(KafkaTarget config) {
    Sink sink = config.open("test");
    opened.add(sink);
    sink.fence(TERM, Optional.empty());
    return sink;
  }

  private void deliver(Sink sink, Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    parcel.send(source.checkpoint(TERM)).await();
  }

  private static BsonDocument doc(int id, String value) {
    return new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString(value));
  }

  private List<ConsumerRecord<byte[], byte[]>> records(KafkaTarget config, Namespace namespace) {
    return new Topics(config).records(namespace.toString());
  }

  private static Map<String, String> headers(ConsumerRecord<byte[], byte[]> record) {
    Map<String, String> headers = new LinkedHashMap<>();
    for (Header header : record.headers()) {
      headers.put(header.key(), Topics.text(header.value()));
    }
    return headers;
  }

  /** As a table in another system would have it. */
  private Map<String, String> table(KafkaTarget config, Namespace namespace) {
    Map<String, String> table = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : records(config, namespace)) {
      if (record.value() == null) {
        table.remove(Topics.text(record.key()));
      } else {
        table.put(Topics.text(record.key()), Topics.text(record.value()));
      }
    }
    return table;
  }

  @Test
  void eventsHaveTheIdAsKeyAndATombstoneAfterADelete() {
    KafkaTarget config = config(ValueForm.EVENT, 1);
    deliver(
        sink(config),
        source.insert(orders, doc(1, "a")),
        source.read(orders, doc(2, "b"), Generation.NONE),
        source.delete(orders, new BsonInt32(1)));
    List<ConsumerRecord<byte[], byte[]>> records = records(config, orders);
    assertThat(records)
        .extracting(record -> Topics.text(record.key()))
        .containsExactly("1", "2", "1", "1");
    assertThat(records.subList(0, 3))
        .extracting(record -> headers(record).get("operation"))
        .containsExactly("insert", "read", "delete");
    assertThat(headers(records.getFirst()))
        .containsEntry("namespace", orders.toString())
        .containsKey("version");
    assertThat(records.getLast().value()).isNull();
  }

  @Test
  void cloudEventsHaveTheirAttributesInHeaders() {
    KafkaTarget config =
        config(
            ValueForm.EVENT, HeaderForm.CLOUDEVENTS, Compression.NONE, 1, MisfitPolicy.DEAD_LETTER);
    deliver(sink(config), source.insert(orders, doc(1, "a")), source.insert(orders, doc(2, "a")));
    List<Map<String, String>> headers =
        records(config, orders).stream().map(KafkaRecordsTest::headers).toList();
    assertThat(headers.getFirst())
        .containsEntry("ce_specversion", "1.0")
        .containsEntry("ce_source", "/millrace/test")
        .containsEntry("ce_type", "dev.millrace.insert")
        .containsEntry("ce_subject", orders + "/1")
        .containsEntry("ce_time", "2023-11-14T22:13:20Z")
        .containsEntry("content-type", "application/json");
    assertThat(headers).extracting(it -> it.get("ce_id")).doesNotHaveDuplicates();
  }

  @Test
  void changesOfADocumentStayInOrderInItsPartition() {
    KafkaTarget config = config(ValueForm.EVENT, 4);
    Sink sink = sink(config);
    for (int round = 0; round < 3; round++) {
      List<Change> changes = new ArrayList<>();
      for (int id = 0; id < 40; id++) {
        changes.add(source.update(orders, doc(id, "value " + round)));
      }
      deliver(sink, changes.toArray(new Change[0]));
    }
    Map<String, Set<Integer>> partitions = new HashMap<>();
    Map<String, List<String>> values = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : records(config, orders)) {
      String key = Topics.text(record.key());
      partitions.computeIfAbsent(key, any -> new java.util.HashSet<>()).add(record.partition());
      values
          .computeIfAbsent(key, any -> new ArrayList<>())
          .add(
              BsonDocument.parse(Topics.text(record.value()))
                  .getDocument("fullDocument")
                  .getString("value")
                  .getValue());
    }
    assertThat(partitions).hasSize(40).allSatisfy((key, its) -> assertThat(its).hasSize(1));
    assertThat(partitions.values().stream().flatMap(Set::stream).distinct()).hasSize(4);
    assertThat(values.values()).containsOnly(List.of("value 0", "value 1", "value 2"));
  }

  @Test
  void everyPartitionTellsThatTheCollectionWasDroppedOrRenamed() {
    KafkaTarget config = config(ValueForm.EVENT, 3);
    Sink sink = sink(config);
    deliver(sink, source.insert(orders, doc(1, "a")), source.drop(orders));
    deliver(sink, source.insert(orders, doc(1, "b")), source.rename(orders, items));
    assertThat(sink.traits().has(MOVES_RENAMED)).isFalse();
    for (String operation : List.of("drop", "rename")) {
      assertThat(records(config, orders))
          .filteredOn(record -> operation.equals(headers(record).get("operation")))
          .extracting(ConsumerRecord::partition)
          .containsExactlyInAnyOrder(0, 1, 2);
    }
    assertThat(records(config, items)).hasSize(3);
  }

  @Test
  void documentsMakeATable() {
    KafkaTarget config = config(ValueForm.DOCUMENT, 2);
    deliver(
        sink(config),
        source.read(orders, doc(1, "a"), Generation.NONE),
        source.insert(orders, doc(2, "a")),
        source.insert(orders, doc(3, "a")),
        source.update(orders, doc(2, "b")),
        source.delete(orders, new BsonInt32(3)));
    assertThat(table(config, orders))
        .containsOnly(
            Map.entry("1", "{\"_id\": 1, \"value\": \"a\"}"),
            Map.entry("2", "{\"_id\": 2, \"value\": \"b\"}"));
  }

  @Test
  void documentsOfADroppedOrRenamedCollectionGetTombstones() {
    KafkaTarget config = config(ValueForm.DOCUMENT, 2);
    Sink sink = sink(config);
    deliver(sink, source.insert(orders, doc(1, "a")), source.insert(items, doc(1, "old")));
    deliver(
        sink,
        source.insert(orders, doc(2, "a")),
        source.drop(orders),
        source.insert(orders, doc(3, "b")));
    assertThat(table(config, orders)).containsOnlyKeys("3");
    assertThat(table(config, items)).containsOnlyKeys("1");
    deliver(sink, source.rename(orders, items));
    assertThat(table(config, orders)).isEmpty();
    assertThat(table(config, items)).isEmpty();
  }

  @Test
  void documentsThatANewSnapshotDoesNotHaveGetTombstonesAtItsEnd() {
    KafkaTarget config = config(ValueForm.DOCUMENT, 2);
    Sink sink = sink(config);
    deliver(
        sink,
        source.insert(orders, doc(1, "a")),
        source.insert(orders, doc(2, "a")),
        source.insert(orders, doc(3, "a")),
        source.read(orders, doc(4, "a"), Generation.NONE));
    source.highWater();
    Generation next = source.generation();
    deliver(sink, SnapshotMarkers.reset(orders, next), source.read(orders, doc(1, "b"), next));
    assertThat(table(config, orders)).containsOnlyKeys("1", "2", "3", "4");
    deliver(sink, source.update(orders, doc(2, "b")), SnapshotMarkers.swept(orders, next));
    assertThat(table(config, orders)).containsOnlyKeys("1", "2");
  }

  @Test
  void collectionsInOneTopicKeepTheirKeysApart() {
    KafkaTarget config =
        Topics.config(Lab.kafka(), database, ValueForm.DOCUMENT, MisfitPolicy.DEAD_LETTER);
    Sink sink = sink(config);
    deliver(sink, source.insert(orders, doc(1, "a")), source.insert(items, doc(1, "b")));
    deliver(sink, source.drop(orders));
    List<String> keys =
        new Topics(config)
            .records(database).stream().map(record -> Topics.text(record.key())).toList();
    assertThat(keys).containsExactly(orders + "/1", items + "/1", orders + "/1");
  }

  /** Random bytes, which no compression makes smaller. */
  private static BsonDocument incompressible(int id, int bytes) {
    byte[] data = new byte[bytes];
    new Random(id).nextBytes(data);
    return new BsonDocument("_id", new BsonInt32(id)).append("data", new BsonBinary(data));
  }

  @Test
  void recordsThatAreTooLargeBecomeDeadLettersUntilTheirDocumentFits() throws Exception {
    KafkaTarget config = config(ValueForm.EVENT, 1);
    try (Administrator administrator = new Administrator(config)) {
      administrator.createForOneMegabyte(config.topics().of(orders));
    }
    Sink sink = sink(config);
    deliver(
        sink,
        source.insert(orders, doc(1, "x".repeat(5 << 20))),
        source.insert(orders, incompressible(2, 2 << 20)),
        source.insert(orders, doc(3, "c")),
        source.insert(orders, incompressible(4, 1 << 20)));
    assertThat(records(config, orders))
        .extracting(record -> Topics.text(record.key()))
        .containsExactly("1", "3");
    assertThat(sink.parts().deadLetters()).isEqualTo(2);
    try (DeadLetterStore store = config.parts().deadLetters().orElseThrow().open("test")) {
      List<DeadLetter> letters = store.page(DeadLetterFilter.ALL, Optional.empty(), 10);
      assertThat(letters).extracting(DeadLetter::id).containsExactly("2", "4");
      assertThat(letters.getFirst().key()).contains(new BsonInt32(2));
      assertThat(letters.getFirst().code()).isEqualTo("MR-KAFKA-TOO-LARGE");
      assertThat(store.newest(1)).extracting(DeadLetter::id).containsAnyOf("2", "4");
      assertThat(store.count(DeadLetterFilter.ALL)).isEqualTo(2);
      assertThat(store.countByCollection().values()).containsExactly(2L);

      deliver(sink, source.update(orders, doc(2, "small")));
      assertThat(sink.parts().deadLetters()).isOne();
      assertThat(store.discard(letters)).isOne();
      assertThat(store.count(DeadLetterFilter.ALL)).isZero();
    }
    deliver(
        sink,
        new Change.Committed(
            new dev.millrace.model.CommitPoint(source.time(), true, "", List.of())));
    assertThat(sink.parts().deadLetters()).isZero();
  }

  @Test
  void aTopicThatExistsIsUsedAsItIs() throws Exception {
    KafkaTarget config = config(ValueForm.EVENT, 7);
    try (Admin admin = new Clients(config, "test").admin()) {
      admin.createTopics(List.of(new NewTopic(orders.toString(), 2, (short) 1))).all().get();
    }
    deliver(sink(config), source.drop(orders));
    assertThat(records(config, orders)).hasSize(2);
  }

  @Test
  void aNameThatNoTopicCanHaveIsReplaced() {
    KafkaTarget config = config(ValueForm.EVENT, 1);
    List<Namespace> names = List.of(new Namespace(database, "a b"), new Namespace(database, "a_b"));
    Change[] changes =
        names.stream().map(name -> source.insert(name, doc(1, "a"))).toArray(Change[]::new);
    deliver(sink(config), changes);
    Set<String> topics = names.stream().map(config.topics()::of).collect(Collectors.toSet());
    assertThat(topics).hasSize(2).contains(database + ".a_b");
    assertThat(topics)
        .allSatisfy(topic -> assertThat(new Topics(config).records(topic)).hasSize(1));
  }

  @Test
  void everyCompressionCanBeRead() {
    for (Compression compression : Compression.values()) {
      KafkaTarget config =
          config(ValueForm.EVENT, HeaderForm.PLAIN, compression, 1, MisfitPolicy.STOP);
      deliver(sink(config), source.insert(orders, doc(1, compression.type().repeat(100))));
    }
    assertThat(records(config(ValueForm.EVENT, 1), orders)).hasSize(Compression.values().length);
    assertThat(Arrays.stream(Compression.values()).map(Compression::type)).contains("zstd");
  }

  @Test
  void aDeadLetterFollowsARenameAndIsRetriedUntilItsDocumentFits() throws Exception {
    KafkaTarget config = config(ValueForm.EVENT, 1);
    try (Administrator administrator = new Administrator(config)) {
      administrator.createForOneMegabyte(config.topics().of(orders));
      administrator.createForOneMegabyte(config.topics().of(items));
    }
    Sink sink = sink(config);
    BsonDocument large = incompressible(1, 2 << 20);
    RawValue id = RawValue.of(new BsonInt32(1));
    deliver(sink, source.insert(orders, large), source.rename(orders, items));
    try (DeadLetterStore store = config.parts().deadLetters().orElseThrow().open("test")) {
      List<DeadLetter> before = store.newest(2);
      assertThat(sink.parts().rejections().orElseThrow().rejected())
          .containsExactly(Map.entry(items, List.of(new BsonInt32(1))));
      deliver(sink, new Change.Renewed(items, id, RawValue.of(large), source.time()));
      assertThat(store.newest(2)).hasSize(1).isEqualTo(before);

      sink = sink(config);
      assertThat(sink.parts().rejections().orElseThrow().rejected()).containsOnlyKeys(items);
      deliver(sink, new Change.Renewed(items, id, RawValue.of(doc(1, "small")), source.time()));
      assertThat(store.newest(2)).isEmpty();
    }
  }
}
