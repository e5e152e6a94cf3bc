package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.NEEDS_ORDERED_SNAPSHOTS;

import dev.millrace.engine.snapshot.RangeSnapshot.Split;
import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.internal.Throttling;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.internal.paging.FixedEnd;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads snapshot chunks ahead of the target, up to a limit in bytes. It chooses the next chunk,
 * splits ranges so that every reader has work, and retries failed reads.
 *
 * <p>A collection is divided into <em>ranges</em> of {@code _id}s, which reader threads read in
 * parallel.
 *
 * <p>An <em>exact</em> read sees the documents as of the requested time; an inexact read may see a
 * later state. A collection's {@code copy()} is its snapshot progress, and its {@code facts()} are
 * its UUID and size, as MongoDB has listed them.
 */
final class Prefetch {
  private static final long TRY_UNREADABLE_EVERY = TimeUnit.SECONDS.toNanos(30);
  private static final long SHORT_DELAY = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int MAX_FAILURES = 3;
  private static final long THROTTLED_DELAY = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int MAX_THROTTLED_FAILURES = 20;
  private static final int CHUNKS_BEFORE_SPLIT = 8;

  /**
   * The first split of a collection aims at ranges of about this size. A smaller collection is not
   * worth a split.
   */
  private static final long BYTES_PER_RANGE = 16L << 20;

  /**
   * The maximum number of small collections whose chunks share one request. Such a request occupies
   * only one reader, so {@code requestChunks} multiplies its limit on the number of chunks by this
   * factor.
   */
  private static final int SMALL_CHUNKS_PER_REQUEST = 32;

  private final SnapshotContext context;
  private final CopyPlan plan;
  private final SnapshotRules rules;
  private final SnapshotProgress progress;
  private final Watermarks watermarks;
  private final ReadRequests reads;
  private final SnapshotOrder order;

  /** The chunks that were read but not emitted, in order of arrival. */
  private final List<ChunkWindow> arrivedWindows = new ArrayList<>();

  /** Chunks of small collections that one reader will get, so that they share a round trip. */
  private final List<Read> smallReads = new ArrayList<>();

  private int readingChunks;

  /** The estimated size of the chunks that are being read. */
  private long readingBytes;

  private int consecutiveFailures;

  /**
   * How many chunks in a row have ended because a row could not be read again. The first read of
   * each succeeded, so {@link #consecutiveFailures} would never reach its limit.
   */
  private int consecutiveFailedEnds;

  /** The collection of the last requested chunk. The round-robin continues after it. */
  private Namespace requestedLast = Namespace.NONE;

  /**
   * The request for one chunk.
   *
   * @param end stops the snapshot at a fixed greatest {@code _id}, so that constant inserts cannot
   *     prolong it for ever
   */
  private record Read(ChunkWindow window, CopySource.Chunk chunk, FixedEnd end) {}

  Prefetch(SnapshotContext context, ReadRequests reads, SnapshotOrder order) {
    this.order = order;
    this.context = context;
    this.plan = context.plan();
    this.rules = context.rules();
    this.progress = context.progress();
    this.watermarks = context.watermarks();
    this.reads = reads;
  }

  /** Submits the next reads. */
  void advance() {
    splitSlowRanges();
    requestChunks(context.nanoClock().getAsLong());
  }

  /**
   * Returns a window whose rows may be emitted, or null. Normally, all change events up to the time
   * of its read must have been emitted first.
   *
   * @param early selects the windows that need not wait for those events
   */
  @Nullable ChunkWindow ready(Predicate<ChunkWindow> early) {
    arrivedWindows.removeIf(window -> !isWanted(window));
    for (ChunkWindow window : arrivedWindows) {
      Outcome.Rows rows = Objects.requireNonNull(window.rows);
      if (rules.isNext(window)
          && (early.test(window) || rules.mayEmit(rows.readAt(), watermarks.frontier()))) {
        return window;
      }
    }
    return null;
  }

  void forget(ChunkWindow window) {
    arrivedWindows.remove(window);
  }

  /** Whether the chunk is still needed: it is not cancelled, and its snapshot still runs. */
  private boolean isWanted(ChunkWindow window) {
    return !window.cancelled && rules.isCurrent(window, window.collection.copy());
  }

  private void onChunkRead(ChunkWindow window, Outcome outcome) {
    releaseReadSlot(window);
    if (!isWanted(window)) {
      return;
    }
    consecutiveFailures = 0;
    apply(window, outcome);
  }

  /**
   * Call it when a chunk has no further row to emit. If an obstacle has ended it early, its
   * remaining rows are read again.
   */
  void ended(ChunkWindow window, ChunkRows.@Nullable Obstacle obstacle) {
    switch (obstacle) {
      case null -> consecutiveFailedEnds = 0;
      case ChunkRows.Obstacle.NoRows it -> apply(window, it.outcome());
      case ChunkRows.Obstacle.Failed it -> {
        retryLater(window, it.failure());
        throwAtLimit(++consecutiveFailedEnds, it.failure());
      }
    }
  }

  /** Keeps the rows of a read, or arranges another attempt if the outcome has none. */
  private void apply(ChunkWindow window, Outcome outcome) {
    CollectionSnapshot collection = window.collection;
    RangeSnapshot range = window.range;
    switch (outcome) {
      case Outcome.Rows rows -> {
        window.rows = rows;
        arrivedWindows.add(window);
        window.arrivedAt = watermarks.emitted();
        range.readTo = rows.last() == null ? range.readTo : rows.last();
        range.readAll = rows.complete();
        range.inexact = false;
        collection.adaptChunkSize(rows.count(), rows.bytes());
        setStatus(collection, Status.PENDING, Reason.NONE);
      }
      case Outcome.NotAtThatTime no -> {
        range.rewind();
        // MongoDB cannot read as of the requested time. Retry with an inexact read, or after a
        // delay if this read was inexact already.
        if (window.exact) {
          range.inexact = true;
        } else {
          delay(collection, SHORT_DELAY);
        }
      }
      case Outcome.Gone gone -> {
        collection.cancelWindows();
        collection.markMissing(gone.time());
      }
      case Outcome.Refused refused -> {
        collection.cancelWindows();
        delay(collection, TRY_UNREADABLE_EVERY);
        setStatus(collection, Status.UNREADABLE, Reason.other(refused.reason()));
      }
    }
  }

  private void setStatus(CollectionSnapshot collection, Status status, Reason reason) {
    CollectionCopy copy = collection.copy();
    if (copy.isPending() && (copy.status() != status || !copy.reason().equals(reason))) {
      collection.update(copy.withStatus(status, reason));
      progress.changed();
    }
  }

  private void delay(CollectionSnapshot collection, long nanos) {
    collection.notBeforeNanos = context.nanoClock().getAsLong() + nanos;
  }

  /**
   * Handles a failed request: its chunks are read again after a short delay, usually with fewer
   * rows. After {@code MAX_FAILURES} errors in a row it throws, which restarts the pipeline. A
   * server that throttles gets longer delays and more attempts, because a restart would add to its
   * load.
   */
  private void onReadFailed(List<Read> chunkReads, MillraceException failure) {
    for (Read each : chunkReads) {
      ChunkWindow window = each.window();
      releaseReadSlot(window);
      if (isWanted(window)) {
        retryLater(window, failure);
      }
    }
    throwAtLimit(++consecutiveFailures, failure);
  }

  private void retryLater(ChunkWindow window, MillraceException failure) {
    window.range.rewind();
    window.collection.readFailed();
    delay(window.collection, isThrottled(failure) ? THROTTLED_DELAY : SHORT_DELAY);
  }

  private static void throwAtLimit(int failures, MillraceException last) {
    if (failures >= (isThrottled(last) ? MAX_THROTTLED_FAILURES : MAX_FAILURES)) {
      throw last;
    }
  }

  private static boolean isThrottled(MillraceException failure) {
    return Throttling.isCode(failure.failure().code());
  }

  private void releaseReadSlot(ChunkWindow window) {
    readingChunks--;
    readingBytes -= window.expectedBytes;
  }

  /**
   * Requests two chunks for each reader, and more if the chunks are small. After its read, each
   * chunk waits until the change stream has passed the time of that read. If thousands of small
   * collections were read one by one, these waits would add up.
   */
  private void requestChunks(long now) {
    if (context.memory().pausesReading()) {
      return;
    }
    int maxChunks = 2 * plan.parallelism();
    while (readingChunks < SMALL_CHUNKS_PER_REQUEST * maxChunks
        && readingBytes < (long) maxChunks * CollectionSnapshot.CHUNK_BYTES
        && requestNextChunk(now)) {}
    submitSmall();
  }

  /**
   * Requests one more chunk, and returns whether it did. It chooses the collections round-robin, so
   * that a large one does not delay the small ones.
   */
  private boolean requestNextChunk(long now) {
    for (Collection<CollectionSnapshot> part : progress.pendingAfter(requestedLast)) {
      for (CollectionSnapshot each : part) {
        Entry.Copyable listingEntry = each.facts();
        if (listingEntry == null || !mayRead(each, listingEntry, now)) {
          continue;
        }
        for (RangeSnapshot range : each.ranges()) {
          if (range.canOpenWindow()) {
            if (!hasRoom(each.chunkBytes(context.memory()))) {
              return false;
            }
            requestChunk(each, listingEntry, range);
            return true;
          }
        }
      }
    }
    return false;
  }

  /**
   * Whether a chunk of this size fits within the prefetch limit. One chunk is always allowed,
   * however low the limit is.
   */
  private boolean hasRoom(long bytes) {
    long held = heldBytes();
    return held == 0 || held + bytes <= context.memory().ofPrefetch(plan.prefetchBytes());
  }

  private boolean mayRead(CollectionSnapshot it, Entry.Copyable listingEntry, long now) {
    Long notBefore = it.notBeforeNanos;
    if (progress.isPaused(it.namespace)
        || it.isHeld()
        || !order.mayRead(it.namespace)
        || (notBefore != null && now - notBefore < 0)) {
      return false;
    }
    it.notBeforeNanos = null;
    return it.isInitialSplitDecided
        || context.sink().has(NEEDS_ORDERED_SNAPSHOTS)
        || !requestInitialSplit(it, listingEntry);
  }

  /** Requests the split of a large collection before its first read; returns whether it did. */
  private boolean requestInitialSplit(CollectionSnapshot it, Entry.Copyable listingEntry) {
    it.isInitialSplitDecided = true;
    long ranges =
        listingEntry.bytes() < 0 ? plan.parallelism() : 1 + listingEntry.bytes() / BYTES_PER_RANGE;
    int parts = (int) Math.min(ranges, 4L * plan.parallelism());
    if (parts < 2 || it.ranges().size() > 1 || it.copy().copied() > 0) {
      return false;
    }
    RangeSnapshot all = it.ranges().getFirst();
    Span span = all.unread();
    requestSplit(it, all, source -> source.roughCuts(it.namespace, span, parts));
    return true;
  }

  private void requestSplit(
      CollectionSnapshot it, RangeSnapshot range, Function<CopySource, List<BsonValue>> splitKeys) {
    range.split = Split.REQUESTED;
    it.chunksSinceSplit = 0;
    reads.submit(
        new Request<>(
            splitKeys, keys -> applySplit(it, range, keys), failure -> range.split = Split.NONE));
  }

  private void applySplit(CollectionSnapshot it, RangeSnapshot range, List<BsonValue> keys) {
    range.split = Split.NONE;
    if (it.ranges().contains(range)) {
      it.split(range, keys);
      progress.changed();
    }
  }

  /** Splits a remaining range again if readers are idle. */
  private void splitSlowRanges() {
    if (readingChunks >= plan.parallelism() || context.sink().has(NEEDS_ORDERED_SNAPSHOTS)) {
      return;
    }
    for (CollectionSnapshot each : progress.pending()) {
      boolean splitting = false;
      for (RangeSnapshot range : each.ranges()) {
        if (range.split == Split.WANTED && range.readAll) {
          // Cancel the planned split: the range was read to its end meanwhile.
          range.split = Split.NONE;
        }
        splitting |= range.split != Split.NONE;
        if (range.split == Split.WANTED && range.windows.isEmpty()) {
          Span unread = range.unread();
          requestSplit(
              each, range, source -> source.cuts(each.namespace, unread, 2 * plan.parallelism()));
        }
      }
      if (!splitting && each.chunksSinceSplit >= CHUNKS_BEFORE_SPLIT) {
        List<RangeSnapshot> unfinished =
            each.ranges().stream().filter(range -> !range.readAll).toList();
        if (!unfinished.isEmpty() && unfinished.size() < plan.parallelism()) {
          unfinished.getFirst().split = Split.WANTED;
          each.chunksSinceSplit = 0;
        }
      }
    }
  }

  /** The size of the chunks that are being read (an estimate) or wait to be emitted. */
  long heldBytes() {
    long held = readingBytes;
    for (ChunkWindow window : arrivedWindows) {
      held += Objects.requireNonNull(window.rows).bytes();
    }
    return held;
  }

  /** Requests the next chunk of a range, or adds it to {@code smallReads}. */
  private void requestChunk(
      CollectionSnapshot collection, Entry.Copyable listingEntry, RangeSnapshot range) {
    long openedAt = rules.readFrom(watermarks);
    boolean exact = listingEntry.exact() && !range.inexact;
    int bytes = collection.chunkBytes(context.memory());
    ChunkWindow window =
        new ChunkWindow(collection, range, listingEntry.uuid(), openedAt, exact, bytes);
    CopySource.Chunk chunk =
        new CopySource.Chunk(
            collection.namespace,
            listingEntry.uuid(),
            range.unread(),
            openedAt,
            exact,
            collection.chunkRows(context.memory()),
            collection.copy().replaces());
    range.windows.addLast(window);
    requestedLast = collection.namespace;
    readingChunks++;
    readingBytes += bytes;
    Read read = new Read(window, chunk, collection.end);
    if (!collection.sharesReader()) {
      submit(List.of(read));
      return;
    }
    int smallReadBytes = smallReads.stream().mapToInt(it -> it.window().expectedBytes).sum();
    if (smallReads.size() == SMALL_CHUNKS_PER_REQUEST
        || smallReadBytes + bytes > CollectionSnapshot.CHUNK_BYTES) {
      submitSmall();
    }
    smallReads.add(read);
  }

  private void submitSmall() {
    if (!smallReads.isEmpty()) {
      submit(List.copyOf(smallReads));
      smallReads.clear();
    }
  }

  /** Reads the chunks, and returns an outcome for each. Runs on a reader thread. */
  private static List<Outcome> readAll(List<Read> chunkReads, CopySource source) {
    List<Outcome> outcomes =
        new ArrayList<>(source.readAll(chunkReads.stream().map(Read::chunk).toList()));
    for (int i = 0; i < chunkReads.size(); i++) {
      Read read = chunkReads.get(i);
      outcomes.set(i, read.end().applyTo(outcomes.get(i), read.chunk(), source));
    }
    return outcomes;
  }

  private void submit(List<Read> chunkReads) {
    reads.submitChunk(
        new Request<>(
            source -> readAll(chunkReads, source),
            outcomes -> {
              for (int i = 0; i < chunkReads.size(); i++) {
                onChunkRead(chunkReads.get(i).window(), outcomes.get(i));
              }
            },
            failure -> onReadFailed(chunkReads, failure)));
  }
}
