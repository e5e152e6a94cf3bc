package dev.millrace.targets.kafka.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** Reads committed records. Not thread-safe, unless a method says otherwise. */
public final class TopicReader implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);

  /** The timeout if no record arrives. Longer than another producer's transaction usually lasts. */
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(70);

  /**
   * How many offsets at the end of a partition {@code last} reads in its first attempt. Not each
   * offset yields a record: some are transaction markers or aborted records.
   */
  private static final int INITIAL_TAIL_OFFSETS = 16;

  private final Admin admin;
  private final Consumer<byte[], byte[]> consumer;
  private final AtomicBoolean progressed = new AtomicBoolean();

  public TopicReader(Clients clients, Admin admin) {
    this.admin = admin;
    this.consumer = clients.consumer();
  }

  /**
   * Returns the offset range of each partition, including uncommitted records. So {@link #read}
   * waits for open transactions to end, and finds everything that was committed before this call.
   */
  public List<OffsetRange> all(String topic) throws ExecutionException, InterruptedException {
    return ranges(topic, IsolationLevel.READ_UNCOMMITTED);
  }

  /**
   * Returns the offset range of each partition up to the first open transaction. Reading it needs
   * no wait, but can miss committed records: a crashed instance's transaction can stay open for a
   * minute, and a committed one still looks open for a moment.
   */
  public List<OffsetRange> visible(String topic) throws ExecutionException, InterruptedException {
    return ranges(topic, IsolationLevel.READ_COMMITTED);
  }

  private List<OffsetRange> ranges(String topic, IsolationLevel isolation)
      throws ExecutionException, InterruptedException {
    List<TopicPartition> partitions = partitions(topic);
    ListOffsetsResult first = offsets(partitions, OffsetSpec.earliest(), isolation);
    ListOffsetsResult last = offsets(partitions, OffsetSpec.latest(), isolation);
    List<OffsetRange> ranges = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      ranges.add(
          new OffsetRange(
              partition,
              first.partitionResult(partition).get().offset(),
              last.partitionResult(partition).get().offset()));
    }
    return ranges;
  }

  /**
   * Lists the partitions. Calls {@code beginningOffsets} only to wait until the broker has learned
   * of a new topic.
   */
  private List<TopicPartition> partitions(String topic) {
    consumer.beginningOffsets(Set.of(new TopicPartition(topic, 0)));
    return consumer.partitionsFor(topic).stream()
        .map(each -> new TopicPartition(topic, each.partition()))
        .sorted(Comparator.comparingInt(TopicPartition::partition))
        .toList();
  }

  private ListOffsetsResult offsets(
      List<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
    Map<TopicPartition, OffsetSpec> wanted =
        partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> spec));
    return admin.listOffsets(wanted, new ListOffsetsOptions(isolation));
  }

  /**
   * Reads the records in these ranges, in order within each partition.
   *
   * @throws TimeoutException if no record arrives for {@code IDLE_TIMEOUT}, for example because a
   *     transaction stays open
   */
  public void read(
      List<OffsetRange> ranges, java.util.function.Consumer<ConsumerRecord<byte[], byte[]>> each) {
    if (!read(ranges, IDLE_TIMEOUT, each)) {
      throw new TimeoutException("no committed record came of " + ranges);
    }
  }

  /** Waits until the open transactions in these ranges have ended, or the timeout expires. */
  public void await(List<OffsetRange> ranges, Duration timeout) {
    read(ranges.stream().map(range -> range.last(1)).toList(), timeout, record -> {});
  }

  private boolean read(
      List<OffsetRange> ranges,
      Duration idleTimeout,
      java.util.function.Consumer<ConsumerRecord<byte[], byte[]>> each) {
    List<OffsetRange> remaining = ranges.stream().filter(range -> !range.isEmpty()).toList();
    consumer.assign(remaining.stream().map(OffsetRange::partition).toList());
    remaining.forEach(range -> consumer.seek(range.partition(), range.from()));
    long lastRecordNanos = System.nanoTime();
    while (!remaining.isEmpty()) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
      for (OffsetRange range : remaining) {
        for (ConsumerRecord<byte[], byte[]> record : records.records(range.partition())) {
          if (record.offset() < range.end()) {
            each.accept(record);
          }
        }
      }
      remaining =
          remaining.stream()
              .filter(range -> consumer.position(range.partition()) < range.end())
              .toList();
      if (!records.isEmpty()) {
        progressed.set(true);
        lastRecordNanos = System.nanoTime();
      } else if (!remaining.isEmpty()
          && System.nanoTime() - lastRecordNanos > idleTimeout.toNanos()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the last record of each key near the end of a partition. Skips tombstones and records
   * without a key: this is for the state topic, where Millrace never deletes its state. Reads
   * further back until it has enough keys, or has read the whole partition.
   *
   * @param enough whether the keys found so far are sufficient
   */
  public Map<String, ConsumerRecord<byte[], byte[]>> last(
      OffsetRange whole, Predicate<Set<String>> enough) {
    for (long offsets = INITIAL_TAIL_OFFSETS; ; offsets *= 8) {
      OffsetRange end = whole.last(offsets);
      Map<String, ConsumerRecord<byte[], byte[]>> found = new HashMap<>();
      read(
          List.of(end),
          record -> {
            if (record.key() != null && record.value() != null) {
              found.put(new String(record.key(), StandardCharsets.UTF_8), record);
            }
          });
      if (end.equals(whole) || enough.test(found.keySet())) {
        return found;
      }
    }
  }

  /** The record at this offset of a topic with one partition. */
  public Optional<ConsumerRecord<byte[], byte[]>> at(String topic, long offset) {
    List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
    read(List.of(new OffsetRange(new TopicPartition(topic, 0), offset, offset + 1)), found::add);
    return found.stream().findFirst();
  }

  /** Whether records have arrived since the last call. Thread-safe. */
  boolean takeProgress() {
    return progressed.getAndSet(false);
  }

  /** Makes the current or next read fail. Thread-safe. */
  void wakeUp() {
    consumer.wakeup();
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }
}
