package dev.millrace.targets.kafka.client;

import static org.apache.kafka.clients.producer.ProducerConfig.MAX_BLOCK_MS_CONFIG;

import dev.millrace.internal.log.LogContext;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A producer that ends a transaction only after each of its records is stored or has failed.
 *
 * <p>The thread of Kafka's producer first looks for pending records, and then takes its next
 * request. If a record and the commit both arrive in between, the commit overtakes the record. A
 * batch would then be stored without its resume position, and written twice after a restart. A
 * record that an abort overtakes would become part of the next transaction.
 */
final class FlushingProducer extends KafkaProducer<byte[], byte[]> {
  private final long maxBlockMillis;

  /**
   * @param properties must include {@code max.block.ms}
   */
  FlushingProducer(Map<String, Object> properties) {
    super(properties, new ByteArraySerializer(), new ByteArraySerializer());
    this.maxBlockMillis =
        (Long)
            ConfigDef.parseType(
                MAX_BLOCK_MS_CONFIG, properties.get(MAX_BLOCK_MS_CONFIG), ConfigDef.Type.LONG);
  }

  @Override
  public void commitTransaction() {
    flushInTime();
    try {
      super.commitTransaction();
    } catch (KafkaException e) {
      // After a rejected record, the outer message says only that the producer has an error.
      throw e.getClass() == KafkaException.class && e.getCause() instanceof KafkaException reason
          ? reason
          : e;
    }
  }

  @Override
  public void abortTransaction() {
    flushInTime();
    super.abortTransaction();
  }

  /** Flushes on another thread, because {@link #flush} ignores {@code max.block.ms}. */
  private void flushInTime() {
    FutureTask<Boolean> flush = new FutureTask<>(this::flush, true);
    Thread.ofVirtual().name("millrace-kafka-flush").start(LogContext.inherited(flush));
    try {
      flush.get(maxBlockMillis, TimeUnit.MILLISECONDS);
    } catch (java.util.concurrent.TimeoutException e) {
      throw new TimeoutException(
          "the records were not acknowledged within %d ms".formatted(maxBlockMillis), e);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    } catch (ExecutionException e) {
      throw new KafkaException(e);
    } finally {
      flush.cancel(true);
    }
  }
}
