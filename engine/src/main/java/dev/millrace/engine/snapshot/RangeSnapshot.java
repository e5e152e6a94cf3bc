package dev.millrace.engine.snapshot;

import dev.millrace.model.KeyRange;
import dev.millrace.source.CopySource.Span;
import java.util.ArrayDeque;
import java.util.Deque;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** The snapshot of one range of {@code _id}s: how far it was read, and how far emitted. */
final class RangeSnapshot {
  /** The bounds and the last emitted key, as the checkpoint stores them. */
  KeyRange range;

  /** The last key that was read. */
  @Nullable BsonValue readTo;

  boolean readAll;

  /** The open windows in key order. Only the last one can still be reading. */
  final Deque<ChunkWindow> windows = new ArrayDeque<>();

  /** No window opens while a split is pending. */
  Split split = Split.NONE;

  /**
   * Whether the next chunk may be read at a later cluster time than the requested one, because the
   * server could not read the last chunk at exactly its time.
   */
  boolean inexact;

  /** The state of a split of this range. */
  enum Split {
    NONE,
    /** The split waits until the open windows are emitted. */
    WANTED,
    /** The split keys were requested from the source. */
    REQUESTED
  }

  RangeSnapshot(KeyRange range) {
    this.range = range;
    this.readTo = range.done();
    this.readAll = range.complete();
  }

  boolean isReading() {
    ChunkWindow last = windows.peekLast();
    return last != null && last.rows == null;
  }

  boolean canOpenWindow() {
    return !readAll && split == Split.NONE && !isReading();
  }

  /** The unread part of the range. */
  Span unread() {
    return new Span(readTo, range.from(), range.to());
  }

  /** Discards the chunks that were not emitted, so that they are read again. */
  void rewind() {
    for (ChunkWindow window : windows) {
      window.cancelled = true;
    }
    windows.clear();
    readTo = range.done();
    readAll = range.complete();
  }
}
