package dev.millrace.targets.kafka;

import dev.millrace.checkpoint.internal.Continuity;
import java.time.Duration;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

/**
 * Applies {@link Continuity} to Kafka, which has no conditional write. A state topic that has lost
 * its end gives out an offset again. The producer ends a transaction only after the callbacks of
 * its records, so closing it there prevents the commit, and costs no request or wait.
 */
final class StateOffsets {
  private final Producer<byte[], byte[]> producer;
  private final String where;
  private volatile long last = -1;
  private volatile boolean isSetBack;

  StateOffsets(Producer<byte[], byte[]> producer, String where) {
    this.producer = producer;
    this.where = where;
  }

  /** Takes the offset of a state record, in the producer's callback. */
  void acknowledged(long offset) {
    // A new topic has at most a marker before the record. TopicWatch fills that one again.
    if (offset > 1 && offset <= last) {
      isSetBack = true;
      producer.close(Duration.ZERO);
    }
    last = offset;
  }

  /** Commits the open transaction, unless its state record shows that earlier ones are lost. */
  void commit() {
    try {
      producer.commitTransaction();
    } catch (KafkaException | IllegalStateException e) {
      throw isSetBack ? Continuity.broken(where) : e;
    }
  }
}
