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
 * Batches on their way from the pipeline to the worker. What is in it counts as delivered: it
 * outlives a restart of the pipeline within the task, and if the task itself ends before the worker
 * stored a batch, the next one starts at the offset before it. Thread-safe.
 *
 * <p>The records of a batch are in the order of the stream, and each has an offset that is safe to
 * resume from: the last one that of its own batch, all others that of the batch before. So the
 * worker may store offsets between any two records. Connect stores no offset without a record,
 * which is what heartbeats are for.
 */
final class RecordQueue {
  /**
   * Bytes of one batch more than this are let in. The worker sends them in one transaction, which
   * the broker aborts if it takes too long: the task then fails.
   */
  private static final long MOST_BYTES = 4L << 20;

  private final Heartbeats heartbeats;
  private final long heartbeatNanos;
  private final LongSupplier nanoClock;
  private final Runnable arrived;
  private final Deque<Batch> batches = new ArrayDeque<>();

  /** Are stored before the next record of a change. */
  private final List<Entry> first = new ArrayList<>();

  private @Nullable RunEntries run;
  private long bytes;
  private boolean closed;

  /** Of the newest thing that the pipeline delivered, with records or without. */
  private @Nullable Checkpoint last;

  /** The offset of the newest record. */
  private @Nullable Entry stored;

  /** Whether {@link #last} is newer than that. */
  private boolean moved;

  private long polledAt;

  private record Batch(List<SourceRecord> records, long bytes) {}

  /**
   * @param nanoClock as {@link System#nanoTime}
   * @param arrived called when there may be something to {@link #poll}
   */
  RecordQueue(
      Heartbeats heartbeats, long heartbeatMillis, LongSupplier nanoClock, Runnable arrived) {
    this.heartbeats = heartbeats;
    this.heartbeatNanos = TimeUnit.MILLISECONDS.toNanos(heartbeatMillis);
    this.nanoClock = nanoClock;
    this.arrived = arrived;
    this.polledAt = nanoClock.getAsLong();
  }

  /**
   * Begins; called once, before anything else but {@link #poll}.
   *
   * @param entries are stored together with the first position
   */
  synchronized void begin(RunEntries ofRun, Optional<Checkpoint> checkpoint, List<Entry> entries) {
    run = ofRun;
    last = checkpoint.orElse(null);
    first.addAll(entries);
  }

  /** Stores something else with the next record. */
  synchronized void store(Entry entry) {
    first.add(entry);
  }

  /** What the pipeline goes on from. */
  synchronized Optional<Checkpoint> last() {
    return Optional.ofNullable(last);
  }

  /** The position moved, and there are no records. */
  synchronized void moved(Checkpoint checkpoint) {
    if (last == null || checkpoint.supersedes(last)) {
      last = checkpoint;
      moved = true;
      arrived.run();
    }
  }

  /** Adds a batch. Never blocks: {@link #awaitRoom} does, before the next one. */
  synchronized void add(List<OutgoingRecord> records, long size, Checkpoint through) {
    if (records.isEmpty()) {
      moved(through);
      return;
    }
    if (stored == null) {
      // Records before the last one need an offset, and the start position is the only safe one.
      batches.add(new Batch(heartbeats(), 0));
    }
    Entry before = Objects.requireNonNull(stored);
    last = through;
    moved = false;
    List<Entry> entries = takeFirst();
    entries.addAll(entries(through));
    List<SourceRecord> batch = new ArrayList<>(records.size() + entries.size() - 1);
    for (Entry entry : entries.subList(0, entries.size() - 1)) {
      batch.add(heartbeats.of(entry, through.position()));
    }
    Entry end = entries.get(entries.size() - 1);
    for (int i = 0; i < records.size(); i++) {
      boolean isLast = i == records.size() - 1;
      batch.add(record(records.get(i), isLast ? end : before));
    }
    batches.add(new Batch(batch, size));
    bytes += size;
    arrived.run();
  }

  private List<Entry> entries(Checkpoint checkpoint) {
    if (run == null) {
      throw new IllegalStateException("the run has not begun");
    }
    List<Entry> entries = run.of(checkpoint);
    stored = entries.get(entries.size() - 1);
    return entries;
  }

  private List<Entry> takeFirst() {
    List<Entry> entries = new ArrayList<>(first);
    first.clear();
    return entries;
  }

  /**
   * One for each entry that is to be stored. The worker may store only the first few, so pointers
   * follow the position that they lead to.
   */
  private List<SourceRecord> heartbeats() {
    Checkpoint checkpoint = Objects.requireNonNull(last);
    moved = false;
    return Stream.concat(entries(checkpoint).stream(), takeFirst().stream())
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

  /**
   * Waits until another batch may be added.
   *
   * @throws MillraceException {@code Transient} if the queue or the sink is closed, or the thread
   *     is interrupted
   */
  synchronized void awaitRoom(BooleanSupplier isSinkClosed) {
    try {
      while (bytes > MOST_BYTES && !closed && !isSinkClosed.getAsBoolean()) {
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

  /** A sink was closed: who waits for room is to look. */
  synchronized void wake() {
    notifyAll();
  }

  /** All batches that wait, whole; none if there is nothing. */
  synchronized List<SourceRecord> poll() {
    long now = nanoClock.getAsLong();
    boolean isDue = moved && (stored == null || now - polledAt >= heartbeatNanos);
    if (closed || (batches.isEmpty() && !isDue)) {
      return List.of();
    }
    polledAt = now;
    if (batches.isEmpty()) {
      return heartbeats();
    }
    List<SourceRecord> records = new ArrayList<>();
    while (!batches.isEmpty()) {
      records.addAll(batches.remove().records());
    }
    if (heartbeats.mayDropRecords()) {
      // Otherwise a restart would repeat the batch whose last record was dropped.
      records.add(
          heartbeats.of(Objects.requireNonNull(stored), Objects.requireNonNull(last).position()));
    }
    bytes = 0;
    notifyAll();
    return records;
  }

  /** Nothing more is taken or given. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
