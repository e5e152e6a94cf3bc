package dev.millrace.engine.snapshot;

import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.KeyRange;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Outcome.Rows;
import dev.millrace.source.internal.paging.FixedEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot of one collection: its stored progress, its ranges of {@code _id}s and their open
 * {@linkplain ChunkWindow windows}.
 */
final class CollectionSnapshot {
  /**
   * The intended size of a chunk. It is just under 4 MiB, because G1 rounds a large array up to
   * whole regions, which have 1 MiB in a small heap.
   */
  static final int CHUNK_BYTES = (4 << 20) - (96 << 10);

  /** A collection below this size is read in one chunk, in parallel with many others. */
  private static final int SMALL_BYTES = 256 << 10;

  /** The least estimate for a chunk, because a collection may have grown since the listing. */
  private static final int MIN_CHUNK_BYTES = 64 << 10;

  private static final int FIRST_ROWS = 1_000;
  private static final int MIN_ROWS = 20;
  private static final int MAX_ROWS = 20_000;

  final Namespace namespace;
  final ChangedKeys changedKeys = new ChangedKeys();
  private CollectionCopy copy;
  private List<RangeSnapshot> ranges = new ArrayList<>();

  private Presence presence = new Presence.Unknown();

  /** No chunk is read before this time; null if there is no delay. */
  @Nullable Long notBeforeNanos;

  /** Whether the initial split into ranges was requested, or found unnecessary. */
  boolean isInitialSplitDecided;

  int chunksSinceSplit;

  /** Where the current snapshot ends. Reader threads use it. */
  FixedEnd end = new FixedEnd();

  private int rowsPerChunk = FIRST_ROWS;
  private boolean hasFailed;

  /** The average size of a row in the last chunk; 0 before the first one. */
  private long lastRowBytes;

  /** Whether the collection exists in the source. */
  sealed interface Presence {
    /** Unknown until the next listing. */
    record Unknown() implements Presence {}

    /** The collection exists, with the UUID of this snapshot. */
    record Present(Entry.Copyable facts) implements Presence {}

    /**
     * At this cluster time, the collection did not exist or had another UUID. If the stream passes
     * this time without a drop or rename, the collections are listed again.
     */
    record Missing(long at) implements Presence {}
  }

  CollectionSnapshot(Namespace namespace, CollectionCopy copy) {
    this.namespace = namespace;
    this.copy = copy;
    adoptRanges();
  }

  CollectionCopy copy() {
    return copy;
  }

  /** Whether {@link HeldCollections} keeps the snapshot from beginning. */
  boolean isHeldForPrivacy() {
    return copy.status() == CollectionCopy.Status.PRIVATE_HELD;
  }

  /** Whether the snapshot must not begin, because of a changed filter or of private values. */
  boolean isHeld() {
    return copy.isHeldByFilter() || isHeldForPrivacy();
  }

  List<RangeSnapshot> ranges() {
    return ranges;
  }

  /**
   * Replaces the progress when a snapshot begins or ends. Chunks that are still being read become
   * obsolete.
   */
  void become(CollectionCopy next) {
    changedKeys.clear();
    copy = next;
    presence = new Presence.Unknown();
    notBeforeNanos = null;
    isInitialSplitDecided = false;
    end = new FixedEnd();
    adoptRanges();
  }

  Presence presence() {
    return presence;
  }

  /** The collection's entry in the listing; null unless it is known to exist. */
  Entry.@Nullable Copyable facts() {
    return presence instanceof Presence.Present(Entry.Copyable facts) ? facts : null;
  }

  void markPresent(Entry.Copyable facts) {
    presence = new Presence.Present(facts);
  }

  /** Records that the collection was missing or replaced at this time. */
  void markMissing(long at) {
    long before = presence instanceof Presence.Missing(long earlier) ? earlier : ClusterTime.NONE;
    presence = new Presence.Missing(ClusterTime.later(before, at));
  }

  boolean isMissing() {
    return presence instanceof Presence.Missing;
  }

  /**
   * Updates the status or the estimate without beginning another snapshot, so open windows stay
   * valid.
   */
  void update(CollectionCopy next) {
    copy = next;
  }

  private void adoptRanges() {
    ranges = new ArrayList<>();
    for (KeyRange range : copy.ranges()) {
      ranges.add(new RangeSnapshot(range));
    }
  }

  void cancelWindows() {
    ranges.forEach(RangeSnapshot::rewind);
    changedKeys.clear();
  }

  boolean hasWindows() {
    for (RangeSnapshot range : ranges) {
      if (!range.windows.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  int windows() {
    return ranges.stream().mapToInt(range -> range.windows.size()).sum();
  }

  /**
   * The earliest cluster time among {@code otherwise} and the opening times of all open windows.
   */
  long oldestWindow(long otherwise) {
    long oldest = otherwise;
    for (RangeSnapshot range : ranges) {
      for (ChunkWindow window : range.windows) {
        oldest = Long.compareUnsigned(window.openedAt, oldest) < 0 ? window.openedAt : oldest;
      }
    }
    return oldest;
  }

  /**
   * Whether the collection is expected to fit in one small chunk. False once a chunk has delivered
   * rows, whatever size the listing reported, because a further chunk is then needed.
   */
  private boolean isSmall(Entry.@Nullable Copyable known) {
    return known != null
        && known.bytes() >= 0
        && known.rows() >= 0
        && known.bytes() < SMALL_BYTES
        && copy.copied() == 0;
  }

  /**
   * Whether this collection is read together with other small ones. An error fails all reads that
   * share a request, so a collection whose read has failed is read alone from then on.
   */
  boolean sharesReader() {
    return !hasFailed && isSmall(facts());
  }

  private int smallChunkBytes() {
    return (int) Math.max(MIN_CHUNK_BYTES, 2 * Objects.requireNonNull(facts()).bytes());
  }

  /** The estimated size of the next chunk. */
  int chunkBytes(MemoryShare memory) {
    if (isSmall(facts())) {
      return smallChunkBytes();
    }
    // Leave room for the previous chunk's last row, which each read returns again.
    return (int) Math.min(Math.max(memory.of(CHUNK_BYTES), 2 * rowBytes()), CHUNK_BYTES);
  }

  int chunkRows(MemoryShare memory) {
    int full = fullChunkRows();
    if (!memory.isReduced() || isSmall(facts())) {
      return full;
    }
    long rowBytes = rowBytes();
    return rowBytes == 0 ? 1 : Math.clamp(memory.of(CHUNK_BYTES) / rowBytes, 1, full);
  }

  /** The estimated size of a row; 0 if it is unknown. */
  private long rowBytes() {
    Entry.Copyable known = facts();
    return lastRowBytes == 0 && known != null && known.rows() > 0 && known.bytes() > 0
        ? known.bytes() / known.rows()
        : lastRowBytes;
  }

  private int fullChunkRows() {
    Entry.Copyable known = facts();
    if (known != null && isSmall(known)) {
      // Ask for all listed rows, plus a margin for new ones. If the collection has grown by more,
      // the next chunk reads the rest.
      return (int) known.rows() + MIN_ROWS;
    }
    if (rowsPerChunk == FIRST_ROWS && known != null && known.rows() > 0 && known.bytes() > 0) {
      rowsPerChunk =
          Math.clamp(CHUNK_BYTES / Math.max(1, known.bytes() / known.rows()), MIN_ROWS, MAX_ROWS);
    }
    return rowsPerChunk;
  }

  void adaptChunkSize(int count, long bytes) {
    if (count > 0) {
      lastRowBytes = Math.max(1, bytes / count);
      rowsPerChunk =
          Math.clamp((long) CHUNK_BYTES * count / Math.max(1, bytes), MIN_ROWS, MAX_ROWS);
    }
  }

  void readFailed() {
    hasFailed = true;
    rowsPerChunk = Math.max(MIN_ROWS, rowsPerChunk / 2);
  }

  /**
   * Records that the rows of a window up to this {@code _id} were emitted or skipped. A restart
   * continues after that row, so the count must be stored with it.
   *
   * @param count the rows that were emitted since the window's progress was last recorded
   */
  void emittedThrough(ChunkWindow window, BsonValue last, int count) {
    window.range.range = window.range.range.through(last, false);
    copy = copy.withRanges(rangesToStore(), copy.copied() + count);
  }

  /**
   * Closes a window and records its progress.
   *
   * @param count as for {@link #emittedThrough}; rows that events superseded do not count
   */
  void emitted(ChunkWindow window, Rows rows, int count) {
    RangeSnapshot range = window.range;
    range.windows.remove(window);
    range.range = range.range.through(rows.last(), rows.complete());
    copy = copy.withRanges(rangesToStore(), copy.copied() + count);
    chunksSinceSplit++;
    if (!hasWindows()) {
      changedKeys.clear();
    }
  }

  int completeRanges() {
    int complete = 0;
    for (RangeSnapshot range : ranges) {
      complete += range.range.complete() ? 1 : 0;
    }
    return complete;
  }

  boolean hasEmittedAllRows() {
    return completeRanges() == ranges.size();
  }

  /** Splits the unread part of a range at these keys. */
  void split(RangeSnapshot range, List<BsonValue> keys) {
    List<RangeSnapshot> next = new ArrayList<>();
    for (RangeSnapshot each : ranges) {
      if (each != range) {
        next.add(each);
        continue;
      }
      KeyRange whole = each.range;
      BsonValue from = whole.from();
      BsonValue done = whole.done();
      for (BsonValue key : keys) {
        next.add(new RangeSnapshot(new KeyRange(from, key, done, false)));
        from = key;
        done = null;
      }
      next.add(new RangeSnapshot(new KeyRange(from, whole.to(), done, whole.complete())));
    }
    ranges = next;
    copy = copy.withRanges(rangesToStore(), copy.copied());
  }

  /** The ranges for the checkpoint. Adjacent complete ranges are merged. */
  private List<KeyRange> rangesToStore() {
    List<KeyRange> stored = new ArrayList<>();
    for (RangeSnapshot each : ranges) {
      KeyRange last = stored.isEmpty() ? null : stored.getLast();
      if (last != null && last.complete() && each.range.complete()) {
        stored.set(stored.size() - 1, new KeyRange(last.from(), each.range.to(), null, true));
      } else {
        stored.add(each.range);
      }
    }
    return stored;
  }
}
