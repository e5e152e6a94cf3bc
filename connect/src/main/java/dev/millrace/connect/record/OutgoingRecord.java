package dev.millrace.connect.record;

import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A record for Kafka without its offset, which the task adds.
 *
 * @param key null for a record without a key
 * @param value null for a tombstone
 * @param timestamp in milliseconds since 1970; null leaves it to the producer
 */
public record OutgoingRecord(
    String topic,
    @Nullable Schema keySchema,
    @Nullable Object key,
    @Nullable Schema valueSchema,
    @Nullable Object value,
    @Nullable Long timestamp,
    Headers headers) {
  public OutgoingRecord {
    // Copy the headers: records can share one instance, and a transform may add to it.
    headers = headers.duplicate();
  }

  /** Creates a record without headers. */
  public OutgoingRecord(
      String topic,
      @Nullable Schema keySchema,
      @Nullable Object key,
      @Nullable Schema valueSchema,
      @Nullable Object value,
      @Nullable Long timestamp) {
    this(topic, keySchema, key, valueSchema, value, timestamp, new ConnectHeaders());
  }
}
