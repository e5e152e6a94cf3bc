package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.Generation;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.records.RecordMaker;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.SnapshotMarkers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pipeline derives no tombstone for a key whose last record is another pipeline's. */
@GuardsData
class KafkaOwnersTest extends PipelineFixture {
  private void become(String pipeline) {
    config =
        new KafkaTarget(
            config.servers(),
            config.topics(),
            "millrace." + database + pipeline,
            config.value(),
            config.json(),
            config.headers(),
            true,
            config.compression(),
            0,
            0,
            config.misfits(),
            Map.of());
    start();
  }

  private void put(int... ids) {
    deliver(
        IntStream.of(ids)
            .mapToObj(id -> source.replace(users, document(id, 1)))
            .toArray(Change[]::new));
  }

  private void sweepAll() {
    source.highWater();
    Generation next = source.generation();
    deliver(SnapshotMarkers.reset(users, next), SnapshotMarkers.swept(users, next));
  }

  /** Leaves a record and a state as Millrace 1.0 writes them. */
  private void putUnsigned(int id) throws Exception {
    put(id);
    stop();
    ConsumerRecord<byte[], byte[]> last = records(topic).getLast();
    ConsumerRecord<byte[], byte[]> state = records(config.stateTopic()).getLast();
    BsonDocument stored = BsonDocument.parse(Topics.text(state.value()));
    stored.getDocument("catalog").getDocument("topics").getDocument(topic).remove("signed");
    new Clients(config, "old")
        .write(
            List.of(
                new ProducerRecord<>(
                    topic,
                    last.partition(),
                    last.key(),
                    last.value(),
                    last.headers().remove("writer")),
                new ProducerRecord<>(
                    state.topic(), 0, state.key(), RecordMaker.utf8(stored.toJson()))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sweep", "drop", "rename from", "rename to"})
  void removesOnlyTheKeysThatItWroteLast(String step) {
    become("a");
    put(0, 1);
    become("b");
    put(1, 2, 3);
    become("a");
    put(3);

    switch (step) {
      case "sweep" -> sweepAll();
      case "drop" -> deliver(source.drop(users));
      case "rename from" -> deliver(source.rename(users, items));
      default -> deliver(source.rename(items, users));
    }

    assertThat(keys(topic)).containsExactlyInAnyOrder("1", "2");
  }

  @Test
  void aTakeoverSurvivesARestartAndCoversNoLaterRecord() {
    become("a");
    put(0);
    become("b");
    assertThat(sink.seize(Set.of(users, items), false)).containsExactly(users);
    become("a");
    put(1);
    become("b");
    sweepAll();
    assertThat(keys(topic)).containsExactly("1");
  }

  @Test
  void onlyThePipelineThatWroteUnsignedRecordsSweepsThem() throws Exception {
    administrator.create(topic, 1, Map.of());
    become("old");
    putUnsigned(0);
    become("new");
    sweepAll();
    assertThat(keys(topic)).containsExactly("0");

    become("old");
    sweepAll();
    assertThat(keys(topic)).isEmpty();
  }

  @Test
  void keepsUnsignedRecordsThatTwoPipelinesMayHaveWritten() throws Exception {
    administrator.create(topic, 1, Map.of());
    become("a");
    putUnsigned(0);
    become("b");
    putUnsigned(1);
    start();
    sweepAll();
    assertThat(keys(topic)).containsExactly("0", "1");
  }
}
