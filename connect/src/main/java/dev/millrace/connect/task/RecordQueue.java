package dev.millrace.connect.task;

import dev.millrace.connect.heartbeat.Heartbeats;
import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.offsets.RunEntries;
import dev.millrace.connect.record.OutgoingRecord;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Passes batches from the pipeline, which reads MongoDB inside a task, to the Kafka Connect worker.
 * The pipeline treats a queued batch as delivered, because the task keeps this queue when it
 * restarts the pipeline. If the task itself stops before the worker has stored a batch, the next
 * task resumes from the offset before that batch. Thread-safe.
 *
 * <p>Records are in stream order. The last record of a batch has the batch's offset, and all others
 * have the offset of the previous batch. So the worker may safely store offsets between any two
 * records. Connect stores an offset only with a record, so an offset for which there is no change
 * record is sent with a <em>heartbeat</em>, a record that has no other purpose. An <em>entry</em>
 * is a source partition with its offset.
 */
final class RecordQueue {
  /**
   * The size limit of the queue, which the last added batch may exceed. With exactly-once support,
   * the worker sends the queue's content in one transaction. A larger transaction could time out,
   * which makes the task fail.
   */
  private static final long MAX_BYTES = 4L << 20;

  private final Heartbeats heartbeats;
  private final long heartbeatNanos;
  private final LongSupplier nanoClock;
  private final Runnable onArrival;
  private final Deque<Batch> batches = new ArrayDeque<>();

  /** The entries to store before the next change record. */
  private final List<Entry> pendingEntries = new ArrayList<>();

  /**
   * These entries show that a change was published, so the heartbeats of an idle task must not
   * store them.
   */
  private final List<Entry> entriesOfNextChange = new ArrayList<>();

  /** Converts checkpoints to entries; null before {@code begin}. */
  private @Nullable RunEntries runEntries;

  private long bytes;
  private boolean closed;

  /** The pipeline's newest checkpoint, whether or not it came with records. */
  private @Nullable Checkpoint last;

  /**
   * The entry with the newest resume position that was attached to a record; null before the first.
   * The worker may not have stored it yet.
   */
  private @Nullable Entry lastAttached;

  /** Whether {@link #last} is newer than the offset of the newest record. */
  private boolean hasAdvanced;

  /** When {@code poll} last returned records. The heartbeat interval counts from then. */
  private long lastOutputNanos;

  private record Batch(List<SourceRecord> records, long bytes) {}

  /**
   * @param nanoClock as {@link System#nanoTime}
   * @param onArrival called when there may be something to {@link #poll}
   */
  RecordQueue(
      Heartbeats heartbeats, long heartbeatMillis, LongSupplier nanoClock, Runnable onArrival) {
    this.heartbeats = heartbeats;
    this.heartbeatNanos = TimeUnit.MILLISECONDS.toNanos(heartbeatMillis);
    this.nanoClock = nanoClock;
    this.onArrival = onArrival;
    this.lastOutputNanos = nanoClock.getAsLong();
  }

  /**
   * Initializes the queue. Call it once, before any method except {@link #poll}.
   *
   * @param converter converts this pipeline's checkpoints to entries
   * @param checkpoint where the pipeline resumes; empty at a first start
   * @param entries additional entries to store together with the first position
   */
  synchronized void begin(
      RunEntries converter, Optional<Checkpoint> checkpoint, List<Entry> entries) {
    runEntries = converter;
    last = checkpoint.orElse(null);
    pendingEntries.addAll(entries);
  }

  /** Stores an additional entry, such as a schema, with the next batch or heartbeat. */
  synchronized void store(Entry entry) {
    pendingEntries.add(entry);
  }

  /**
   * Stores an additional entry when the next change is published, and not while the task is idle.
   */
  synchronized void storeWithNextChange(Entry entry) {
    entriesOfNextChange.add(entry);
  }

  /** Returns the checkpoint from which the pipeline resumes after a restart. */
  synchronized Optional<Checkpoint> last() {
    return Optional.ofNullable(last);
  }

  /** Advances the position without adding records. */
  synchronized void advance(Checkpoint checkpoint) {
    if (last == null || checkpoint.supersedes(last)) {
      last = checkpoint;
      hasAdvanced = true;
      onArrival.run();
    }
  }

  /**
   * Waits for room, and adds a batch. Both happen under one lock, so that a closed sink cannot add
   * a batch after its successor has read {@link #last}.
   *
   * @param size the size of the records in bytes
   * @param through the checkpoint after the last record
   * @param isSinkClosed whether the pipeline has closed its sink, the object that fills this queue
   * @throws MillraceException {@code Transient} if the queue or the sink is closed, or the thread
   *     is interrupted
   */
  synchronized void add(
      List<OutgoingRecord> records, long size, Checkpoint through, BooleanSupplier isSinkClosed) {
    awaitRoom(isSinkClosed);
    if (records.isEmpty()) {
      advance(through);
      return;
    }
    try {
      append(records, size, through);
    } catch (RuntimeException | Error e) {
      // The position has advanced without the records, so no heartbeat may store it. The task
      // fails, and the next one resumes from the last stored offset.
      close();
      throw e;
    }
    onArrival.run();
  }

  private void append(List<OutgoingRecord> records, long size, Checkpoint through) {
    if (lastAttached == null) {
      // All records of a batch but the last carry the previous batch's offset. The first batch has
      // no previous one, so store the start position first.
      batches.add(new Batch(heartbeats(), 0));
    }
    Entry previousOffset = Objects.requireNonNull(lastAttached);
    last = through;
    hasAdvanced = false;
    pendingEntries.addAll(entriesOfNextChange);
    entriesOfNextChange.clear();
    List<Entry> entries = takePendingEntries();
    entries.addAll(entries(through));
    List<SourceRecord> batch = new ArrayList<>(records.size() + entries.size() - 1);
    for (Entry entry : entries.subList(0, entries.size() - 1)) {
      batch.add(heartbeats.of(entry, through.position()));
    }
    Entry batchOffset = entries.get(entries.size() - 1);
    for (int i = 0; i < records.size(); i++) {
      boolean isLast = i == records.size() - 1;
      batch.add(record(records.get(i), isLast ? batchOffset : previousOffset));
    }
    batches.add(new Batch(batch, size));
    bytes += size;
  }

  /**
   * Converts a checkpoint to entries. The last entry has the resume position, and becomes {@code
   * lastAttached}, so the caller must attach it to a record.
   */
  private List<Entry> entries(Checkpoint checkpoint) {
    if (runEntries == null) {
      throw new IllegalStateException("the run has not begun");
    }
    List<Entry> entries = runEntries.of(checkpoint);
    lastAttached = entries.get(entries.size() - 1);
    return entries;
  }

  private List<Entry> takePendingEntries() {
    List<Entry> entries = new ArrayList<>(pendingEntries);
    pendingEntries.clear();
    return entries;
  }

  /**
   * Returns heartbeats that store the newest checkpoint, followed by one for each pending entry.
   * The checkpoint comes first because a pending entry can refer to its resume position. In the
   * opposite order, a crash in between would leave a reference to a position that was never stored.
   */
  private List<SourceRecord> heartbeats() {
    Checkpoint checkpoint = Objects.requireNonNull(last);
    hasAdvanced = false;
    return Stream.concat(entries(checkpoint).stream(), takePendingEntries().stream())
        .map(entry -> heartbeats.of(entry, checkpoint.position()))
        .toList();
  }

  private static SourceRecord record(OutgoingRecord record, Entry entry) {
    Map<String, String> partition = entry.partition();
    return new SourceRecord(
        partition,
        entry.offset(),
        record.topic(),
        null,
        record.keySchema(),
        record.key(),
        record.valueSchema(),
        record.value(),
        record.timestamp(),
        record.headers());
  }

  private void awaitRoom(BooleanSupplier isSinkClosed) {
    try {
      while (bytes > MAX_BYTES && !closed && !isSinkClosed.getAsBoolean()) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw notRunning();
    }
    if (closed || isSinkClosed.getAsBoolean()) {
      throw notRunning();
    }
  }

  private static MillraceException notRunning() {
    return Failure.transientFailure("MR-NOT-RUNNING", "the task was closed", null);
  }

  /** Wakes the threads in {@code add}, so that they notice a closed sink. */
  synchronized void wake() {
    notifyAll();
  }

  /**
   * Removes and returns all queued batches. If there are none, returns any heartbeats that are due.
   */
  synchronized List<SourceRecord> poll() {
    long now = nanoClock.getAsLong();
    boolean isDue =
        hasAdvanced && (lastAttached == null || now - lastOutputNanos >= heartbeatNanos);
    if (closed || (batches.isEmpty() && !isDue)) {
      return List.of();
    }
    lastOutputNanos = now;
    if (batches.isEmpty()) {
      return heartbeats();
    }
    List<SourceRecord> records = new ArrayList<>();
    while (!batches.isEmpty()) {
      records.addAll(batches.remove().records());
    }
    if (heartbeats.mayDropRecords()) {
      // A transform may drop the record that carries the batch's offset. Repeat the offset in a
      // heartbeat, or a restart would deliver the batch again.
      records.add(
          heartbeats.of(
              Objects.requireNonNull(lastAttached), Objects.requireNonNull(last).position()));
    }
    bytes = 0;
    notifyAll();
    return records;
  }

  /** Makes {@code add} fail and {@code poll} return nothing. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
