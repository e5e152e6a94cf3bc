package dev.millrace.targets.postgres.readahead;

import dev.millrace.model.Namespace;
import dev.millrace.targets.postgres.readahead.BatchKeys.Keys;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Divides the keys of the announced batches among the readers. Thread-safe.
 *
 * <p>Readers take the batch that is being written from its end, and the writer takes it from its
 * beginning. So they do not wait for the same pages, and the writer is one more reader while they
 * lag. Then they take the beginning of the next batch, but only so far that the server does not
 * lose the pages again before their write.
 */
final class ReadQueue {
  /** Fewer rows are not worth a statement, unless each has many pages. */
  private static final int FEWEST_ROWS = 10;

  /** Readers share a batch evenly only if it has several parts for each. */
  private static final int FEWEST_PARTS = 16;

  private final Deque<Batch> batches = new ArrayDeque<>();

  /** Keys wait until their collection has an entry here. */
  private final Map<Namespace, List<KeyedTable>> tables = new HashMap<>();

  private final Set<Read> running = new HashSet<>();
  private int mostRowsOfRead = FEWEST_ROWS;
  private long mostRowsAhead;

  /** One statement of a reader. Two reads are never equal. */
  static final class Read {
    final KeyedTable table;
    final List<String> ids;

    private Read(KeyedTable table, List<String> ids) {
      this.table = table;
      this.ids = ids;
    }
  }

  /** The part of a batch that no reader has taken. */
  static final class Batch {
    private final Deque<Keys> keys;
    private final Deque<Read> reads = new ArrayDeque<>();
    private final int rows;
    private final boolean excludesReaders;
    private long takenRows;

    private Batch(BatchKeys all, boolean excludesReaders) {
      this.keys = new ArrayDeque<>(all.collections());
      this.rows = all.rows();
      this.excludesReaders = excludesReaders;
    }
  }

  /**
   * @param excludesReaders whether neither this batch nor a later one is read until this is removed
   */
  synchronized Batch add(BatchKeys keys, boolean excludesReaders) {
    batches.add(new Batch(keys, excludesReaders));
    notifyAll();
    return batches.getLast();
  }

  synchronized void remove(Batch batch) {
    batches.remove(batch);
    notifyAll();
  }

  /**
   * @param ofRead the most rows of one statement
   * @param ahead the most rows that are read of a batch before its write begins; a key counts once
   *     for each of its tables
   */
  synchronized void limitRows(int ofRead, long ahead) {
    mostRowsOfRead = Math.max(1, ofRead);
    mostRowsAhead = ahead;
  }

  /** The collections whose keys wait for {@link #addTables}. */
  synchronized Set<Namespace> collectionsWithoutTables() {
    return batches.stream()
        .flatMap(it -> it.keys.stream())
        .map(Keys::collection)
        .filter(it -> !tables.containsKey(it))
        .collect(Collectors.toSet());
  }

  synchronized void addTables(Map<Namespace, List<KeyedTable>> found) {
    tables.putAll(found);
    notifyAll();
  }

  /** For how many readers the locks of each known table suffice. */
  synchronized int mostReaders() {
    return tables.values().stream()
        .flatMap(List::stream)
        .mapToInt(KeyedTable::mostReaders)
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  /** Leaves a table out until the tables are found again. */
  synchronized void skip(KeyedTable table) {
    tables.replaceAll((name, all) -> all.stream().filter(it -> !it.equals(table)).toList());
  }

  /** Gives out no further read until {@link #addTables}. Returns false if that was so already. */
  synchronized boolean forgetTables() {
    boolean hadTables = !tables.isEmpty();
    tables.clear();
    batches.forEach(it -> it.reads.clear());
    return hadTables;
  }

  /** Waits for a read, which the caller must {@link #finish}. Null if none comes in time. */
  synchronized @Nullable Read take(Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    Read read = next();
    while (read == null && awaitChange(deadline)) {
      read = next();
    }
    if (read != null) {
      running.add(read);
    }
    return read;
  }

  private @Nullable Read next() {
    for (Batch batch : batches) {
      if (batch.excludesReaders) {
        return null;
      }
      boolean isWritten = batch.equals(batches.getFirst());
      while (batch.reads.isEmpty() && canDivide(batch, isWritten)) {
        divide(batch, isWritten);
      }
      if (!batch.reads.isEmpty()) {
        return batch.reads.remove();
      }
    }
    return null;
  }

  private boolean canDivide(Batch batch, boolean isWritten) {
    Keys keys = isWritten ? batch.keys.peekLast() : batch.keys.peekFirst();
    return keys != null
        && tables.containsKey(keys.collection())
        && (isWritten || batch.takenRows < mostRowsAhead);
  }

  /** Turns some keys into one read for each of their tables. */
  private void divide(Batch batch, boolean fromEnd) {
    Deque<Keys> all = fromEnd ? batch.keys.reversed() : batch.keys;
    Keys keys = all.removeFirst();
    int count = keys.ids().size();
    int wanted = Math.max(batch.rows / FEWEST_PARTS, FEWEST_ROWS);
    int size = Math.min(count, Math.min(wanted, mostRowsOfRead));
    int border = fromEnd ? count - size : size;
    List<String> before = keys.ids().subList(0, border);
    List<String> after = keys.ids().subList(border, count);
    if (size < count) {
      all.addFirst(new Keys(keys.collection(), fromEnd ? before : after));
    }
    for (KeyedTable table : tables.getOrDefault(keys.collection(), List.of())) {
      batch.reads.add(new Read(table, fromEnd ? after : before));
      batch.takenRows += size;
    }
  }

  synchronized void finish(Read read) {
    running.remove(read);
    notifyAll();
  }

  /** Waits until all reads that were taken are finished, and returns whether they are. */
  synchronized boolean awaitFinished(Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    boolean hasTime = true;
    while (!running.isEmpty() && hasTime) {
      hasTime = awaitChange(deadline);
    }
    return running.isEmpty();
  }

  /** Returns false, without waiting, if the deadline has passed. */
  private boolean awaitChange(long deadlineNanos) throws InterruptedException {
    long left = deadlineNanos - System.nanoTime();
    TimeUnit.NANOSECONDS.timedWait(this, left);
    return left > 0;
  }
}
