package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.Lab;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Who has the transactional id, and what the state topic says. */
@NeedsServers
@GuardsData
class KafkaFenceTest {
  private static final Term TERM = new Term(1);
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  private final KafkaTarget config =
      Topics.config(Lab.kafka(), Lab.freshName("fence"), MisfitPolicy.STOP);
  private final Changes source = new Changes();
  private final List<Sink> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(Sink::close);
  }

  private Sink open() {
    Sink sink = config.open("test");
    opened.add(sink);
    return sink;
  }

  private Checkpoint deliver(Sink sink, int id, CopyState copy) {
    Change.Streamed change = source.insert(ORDERS, new BsonDocument("_id", new BsonInt32(id)));
    Parcel parcel = sink.newParcel();
    parcel.add(change);
    return parcel.send(Changes.checkpoint(change, TERM).with(copy)).await();
  }

  /** Of another program with this transactional id, or of an instance that is killed. */
  private Producer<byte[], byte[]> producer(Map<String, Secret> properties) {
    KafkaTarget same =
        new KafkaTarget(
            config.servers(),
            config.topics(),
            config.stateTopic(),
            config.value(),
            config.json(),
            config.headers(),
            config.tombstones(),
            config.compression(),
            config.partitions(),
            config.replicas(),
            config.misfits(),
            properties);
    return new Clients(same, "other").producer(config.stateTopic());
  }

  /** The transaction would stay open for longer than anybody waits. */
  @Test
  void endsTheTransactionThatAKilledInstanceLeftOpen() {
    Sink sink = open();
    sink.fence(TERM, Optional.empty());
    Checkpoint last = deliver(sink, 1, CopyState.NONE);
    sink.close();
    Producer<byte[], byte[]> killed =
        producer(Map.of("transaction.timeout.ms", new Secret("900000")));
    killed.initTransactions();
    killed.beginTransaction();
    String topic = config.topics().of(ORDERS);
    killed.send(new ProducerRecord<>(topic, new byte[1], new byte[1]));
    killed.send(new ProducerRecord<>(config.stateTopic(), new byte[1], new byte[1]));
    killed.flush();

    Sink next = open();
    assertThat(next.fence(TERM, Optional.empty())).contains(last);
    deliver(next, 2, CopyState.NONE);
    assertThat(new Topics(config).events(topic)).hasSize(2);
    killed.close();
  }

  @Test
  void startsAgainWhenAnotherProgramTookTheTransactionalId() {
    Sink sink = open();
    sink.fence(TERM, Optional.empty());
    Checkpoint last = deliver(sink, 1, CopyState.NONE);
    try (Producer<byte[], byte[]> other = producer(Map.of())) {
      other.initTransactions();
    }
    Failure failure =
        catchThrowableOfType(MillraceException.class, () -> deliver(sink, 2, CopyState.NONE))
            .failure();
    assertThat(failure).isInstanceOf(Failure.Transient.class);
    assertThat(failure.code()).isEqualTo("MR-KAFKA-INTERRUPTED");
    Sink next = open();
    assertThat(next.fence(TERM, Optional.of(last))).contains(last);
    deliver(next, 3, CopyState.NONE);
    assertThat(new Topics(config).events(config.topics().of(ORDERS))).hasSize(2);
  }

  /** What hundreds of collections are at is large, and rarely changes. */
  @Test
  void writesALargeSnapshotStateOnceAndReturnsItWhole() {
    Map<Namespace, CollectionCopy> collections = new TreeMap<>();
    for (int i = 0; i < 200; i++) {
      collections.put(
          new Namespace("shop", "collection" + i),
          CollectionCopy.pending(null, source.generation(), false));
    }
    CopyState copy = new CopyState(true, 1, true, collections, 0, 0, false, CopyState.Edits.NONE);
    Sink sink = open();
    sink.fence(TERM, Optional.empty());
    Checkpoint last = deliver(sink, 0, copy);
    for (int i = 1; i < 30; i++) {
      last = deliver(sink, i, copy);
    }
    assertThat(new Topics(config).records(config.stateTopic()))
        .filteredOn(record -> record.value().length > 2_000)
        .hasSize(1);
    sink.close();
    Sink next = open();
    assertThat(next.fence(TERM, Optional.empty())).contains(last);
    assertThat(deliver(next, 30, CopyState.NONE).copy()).isEqualTo(CopyState.NONE);
    next.close();
    assertThat(open().fence(TERM, Optional.empty()).orElseThrow().copy()).isEqualTo(CopyState.NONE);
    List<ConsumerRecord<byte[], byte[]>> states = new Topics(config).records(config.stateTopic());
    assertThat(Topics.text(states.getLast().key())).isEqualTo("state");
  }
}
