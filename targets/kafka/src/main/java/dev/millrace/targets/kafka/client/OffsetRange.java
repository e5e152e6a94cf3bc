package dev.millrace.targets.kafka.client;

import org.apache.kafka.common.TopicPartition;

/**
 * A range of offsets in a partition.
 *
 * @param from the first offset
 * @param end the offset after the last
 */
public record OffsetRange(TopicPartition partition, long from, long end) {
  public boolean isEmpty() {
    return from >= end;
  }

  /** Returns the tail of this range: its last {@code offsets} offsets, or all if it has fewer. */
  public OffsetRange last(long offsets) {
    return new OffsetRange(partition, Math.max(from, end - offsets), end);
  }
}
