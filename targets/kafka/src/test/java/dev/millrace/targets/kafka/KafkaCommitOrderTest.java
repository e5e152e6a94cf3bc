package dev.millrace.targets.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.testing.GuardsData;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A transaction ends after all of its records, whenever the producer's thread runs. */
@GuardsData
class KafkaCommitOrderTest extends PipelineFixture {
  private final Clients clients = new Clients(config, "test");
  private final Producer<byte[], byte[]> producer = clients.producer(config.stateTopic());
  private final PendingBatches pending = new PendingBatches();

  /** Holds up the producer's thread after it has found no batch, as a busy machine can. */
  @SuppressWarnings("serial")
  private static final class PendingBatches extends HashSet<Object> {
    volatile boolean pauses;
    volatile boolean hasPaused;

    @Override
    public synchronized boolean isEmpty() {
      boolean wasEmpty = super.isEmpty();
      try {
        while (wasEmpty && pauses) {
          hasPaused = true;
          wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return wasEmpty;
    }

    synchronized void resume() {
      pauses = false;
      notifyAll();
    }
  }

  @BeforeEach
  void begin() throws Exception {
    // The client has no public hook at that point.
    Object accumulator = field(KafkaProducer.class, "accumulator").get(producer);
    Object incomplete = field(accumulator.getClass(), "incomplete").get(accumulator);
    field(incomplete.getClass(), "incomplete").set(incomplete, pending);

    administrator.create(topic, 1, Map.of());
    producer.initTransactions();
    producer.partitionsFor(topic);
    producer.beginTransaction();
  }

  @AfterEach
  void close() {
    pending.resume();
    clients.shutDown();
  }

  @Test
  void commitsItsOnlyRecord() throws Exception {
    sendAndCommitDuringAPause("position");

    assertThat(committedKeys()).containsExactly("position");
  }

  @Test
  void commitsItsLastRecord() throws Exception {
    producer.send(record("document")).get();
    sendAndCommitDuringAPause("position");

    assertThat(committedKeys()).containsExactly("document", "position");
  }

  @Test
  void leavesNoRecordOfAnAbortedTransactionToTheNext() throws Exception {
    byte[] tooLarge = new byte[2 << 20];
    new Random(1).nextBytes(tooLarge);
    assertThatThrownBy(() -> producer.send(new ProducerRecord<>(topic, tooLarge)).get())
        .hasCauseInstanceOf(RecordTooLargeException.class);
    pause();
    // The producer keeps the record, although it throws.
    assertThatThrownBy(() -> producer.send(record("aborted")).get())
        .isInstanceOf(KafkaException.class);
    resumeDuring(producer::abortTransaction);

    producer.beginTransaction();
    producer.send(record("position")).get();
    producer.commitTransaction();

    assertThat(committedKeys()).containsExactly("position");
  }

  private void sendAndCommitDuringAPause(String key) throws Exception {
    pause();
    assertThat(producer.send(record(key))).isNotDone();
    resumeDuring(producer::commitTransaction);
  }

  private void pause() {
    pending.pauses = true;
    // Wakes the producer's thread.
    producer.flush();
    await().until(() -> pending.hasPaused);
  }

  private void resumeDuring(Runnable ending) throws Exception {
    FutureTask<Boolean> end = new FutureTask<>(ending, true);
    Thread thread = Thread.ofPlatform().start(end);
    await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    pending.resume();
    end.get();
  }

  private List<String> committedKeys() {

    // As the next start does: this waits for the commit's markers, and aborts what is still open.
    clients.producer(config.stateTopic()).initTransactions();
    return records(topic).stream().map(it -> Topics.text(it.key())).toList();
  }

  private ProducerRecord<byte[], byte[]> record(String key) {
    return new ProducerRecord<>(topic, 0, key.getBytes(UTF_8), new byte[1]);
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
