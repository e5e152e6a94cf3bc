package dev.millrace.targets.kafka.write;

import dev.millrace.checkpoint.internal.Continuity;
import java.time.Duration;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

/**
 * Prevents a commit if Kafka has lost earlier transactions, for example in an unclean leader
 * election. A topic that has lost its last records reuses their offsets, so the new state record
 * gets an offset that was already seen.
 *
 * <p>The producer runs all record callbacks before it commits. So closing it in a callback prevents
 * the commit, without an extra request or wait.
 */
final class StateOffsets {
  private final Producer<byte[], byte[]> producer;
  private final String where;
  private volatile long lastOffset = -1;
  private volatile boolean hasLostRecords;

  StateOffsets(Producer<byte[], byte[]> producer, String where) {
    this.producer = producer;
    this.where = where;
  }

  /** Checks the offset of a state record. Call it from the producer's callback. */
  void acknowledged(long offset) {
    // Offset 0, or 1 after a transaction marker, means a new topic. TopicWatch handles that case.
    if (offset > 1 && offset <= lastOffset) {
      hasLostRecords = true;
      producer.close(Duration.ZERO);
    }
    lastOffset = offset;
  }

  /** Commits the open transaction, unless its state record shows that earlier ones are lost. */
  void commit() {
    try {
      producer.commitTransaction();
    } catch (KafkaException | IllegalStateException e) {
      throw hasLostRecords ? Continuity.broken(where) : e;
    }
  }
}
