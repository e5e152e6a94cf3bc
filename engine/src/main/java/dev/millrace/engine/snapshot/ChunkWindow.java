package dev.millrace.engine.snapshot;

import dev.millrace.model.Generation;
import dev.millrace.source.CopySource.Outcome.Rows;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One chunk (the rows of one read) of a snapshot, from its request to its delivery. During this
 * period, the <em>window</em>, the collection's change events are recorded, so that rows which they
 * make obsolete can be skipped. The window opens before the read. Its rows enter a batch after all
 * events up to the time of the read.
 */
final class ChunkWindow {
  final CollectionSnapshot collection;
  final RangeSnapshot range;
  final UUID uuid;
  final Generation generation;

  /** The chunk is read at this cluster time or later. {@link SnapshotRules} calls it L. */
  final long openedAt;

  /** Whether the chunk is read exactly at {@link #openedAt}, not later. */
  final boolean exact;

  /** The estimated size, which counts against the prefetch limit until the rows arrive. */
  final int expectedBytes;

  /** If true, the result of the read is ignored. */
  boolean cancelled;

  /** Null until the chunk was read. */
  @Nullable Rows rows;

  /**
   * The time of the newest event that was in a batch when the rows arrived. Only tests use it, to
   * simulate a wrong merge rule.
   */
  long arrivedAt;

  ChunkWindow(
      CollectionSnapshot collection,
      RangeSnapshot range,
      UUID uuid,
      long openedAt,
      boolean exact,
      int expectedBytes) {
    this.collection = collection;
    this.range = range;
    this.uuid = uuid;
    this.generation = collection.copy().generation();
    this.openedAt = openedAt;
    this.exact = exact;
    this.expectedBytes = expectedBytes;
  }
}
