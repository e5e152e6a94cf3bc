package dev.millrace.targets.kafka.client;

import dev.millrace.sink.internal.Escalation;
import java.time.Duration;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * The timeouts of a sink's producer. If a write exceeds one, the pipeline reconnects with a longer
 * one. Otherwise a slow broker, or the tombstones of a large topic, would fail the same batch
 * forever. Timeouts in {@code sink.kafka} take precedence.
 */
public final class WriteTimeouts {
  /** The usual {@code max.block.ms}. */
  static final Duration CALL = Duration.ofSeconds(20);

  /** The client's default of {@code transaction.timeout.ms}. */
  private static final Duration TRANSACTION = Duration.ofMinutes(1);

  private final Escalation escalation;
  private final Duration call;
  private volatile Duration transaction;

  public WriteTimeouts(Escalation escalation) {
    this.escalation = escalation;
    this.call = escalation.timeLimit(CALL).next();
    this.transaction = escalation.timeLimit(TRANSACTION).next();
  }

  /**
   * Creates a producer and initializes its transactions. Halves a raised transaction timeout until
   * the broker accepts it.
   */
  public Producer<byte[], byte[]> initProducer(Clients clients, String transactionalId) {
    while (true) {
      Producer<byte[], byte[]> producer = clients.producer(transactionalId, call, transaction);
      try {
        producer.initTransactions();
        return producer;
      } catch (KafkaException e) {
        clients.close(producer);
        if (!KafkaErrors.isTransactionTimeoutRejected(e)
            || transaction.compareTo(TRANSACTION) <= 0) {
          failed(e, Duration.ZERO);
          throw e;
        }
        transaction = transaction.dividedBy(2);
      }
    }
  }

  /**
   * Raises the timeouts that a failed transaction has exceeded.
   *
   * @param age how long the transaction had been running
   */
  public void failed(KafkaException e, Duration age) {
    if (KafkaErrors.cause(e, TimeoutException.class).isPresent()) {
      escalation.timeLimit(CALL).exceeded(call);
    }
    if (age.compareTo(transaction) >= 0) {
      escalation.timeLimit(TRANSACTION).exceeded(transaction);
    }
  }
}
