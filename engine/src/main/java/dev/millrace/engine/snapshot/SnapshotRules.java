package dev.millrace.engine.snapshot;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;

/**
 * The rules that merge a snapshot into the stream, so that no row replaces a newer change or brings
 * back a deleted document. Tests override each rule to show that it is needed.
 *
 * <p>The rules use three cluster times of {@link Watermarks}. E ({@code emitted}) is the time of
 * the newest emitted event. All events before F ({@code frontier}) were emitted. Z ({@code anchor})
 * is MongoDB's time when the pipeline started, so nothing that an earlier run delivered is newer
 * than Z.
 *
 * <ol>
 *   <li>A {@linkplain ChunkWindow window} opens at a time L that is not before any emitted event
 *       ({@link #readFrom}). From then on, the key and time of each event of the collection are
 *       recorded.
 *   <li>The rows are read at L or later. The source reports a time H that no row is newer than.
 *   <li>The rows are emitted when F has passed H ({@link #mayEmit}), so all further events are
 *       newer.
 *   <li>A row is skipped if an event after L has delivered the whole document or a delete ({@link
 *       #standsForRow}, {@link #isSuperseded}).
 *   <li>If the document had only patches after L, the target still lacks it, and the row would undo
 *       them ({@link #isOutdated}). The stream waits while it is read again ({@link
 *       PatchedDocuments}).
 *   <li>Every other document is unchanged from L to F, so its row is current when it is emitted.
 * </ol>
 *
 * <p>After a crash the target may be ahead of the saved position. No row is read as of a time
 * before Z, so no row is emitted until the stream has repeated the events that the target already
 * has.
 *
 * <p>These rules use only the order of delivery, so they hold for append-only targets such as Kafka
 * as well as for tables. They do not cover two cases. First, a document that was deleted while the
 * stream was not followed has no event; its row is removed at the end of the snapshot, because the
 * row's version is older than the snapshot. Second, if a table's rows have no version, the stream
 * pauses during the snapshot, and the rows are emitted without waiting for F to pass H. Older
 * events can then overwrite newer rows for a while, so there is no commit point until the stream
 * has caught up.
 */
public class SnapshotRules {
  /**
   * The earliest time at which a listing or a chunk may be read. A row that is read as of a time
   * before {@code emitted} or {@code anchor} could be older than an event in the target. In an idle
   * source both times can be so old that MongoDB can no longer read as of them, so the result is
   * also at least {@code frontier - 1}.
   */
  long readFrom(Watermarks watermarks) {
    long streamTime =
        ClusterTime.later(watermarks.emitted(), ClusterTime.before(watermarks.frontier()));
    return ClusterTime.later(streamTime, watermarks.anchor());
  }

  /** Whether the stream has passed the time at which a chunk was read. */
  boolean mayEmit(long readAt, long frontier) {
    return ClusterTime.isAfter(frontier, readAt);
  }

  /** Whether a consumer knows the document's state from this change alone. */
  boolean standsForRow(Change.OnDocument change) {
    return !(change instanceof Change.Patch);
  }

  /** Whether a row that was read at {@code openedAt} or later may lack an emitted patch. */
  boolean isOutdated(long openedAt, long patchedAt) {
    return ClusterTime.isAfter(patchedAt, openedAt);
  }

  /**
   * Whether an event has made a row of this window obsolete.
   *
   * @param changedAt the time of the newest emitted event that can stand for the row
   */
  boolean isSuperseded(ChunkWindow window, long changedAt) {
    return isSuperseded(window.openedAt, changedAt);
  }

  /** The same rule for a {@link DocumentRefresh}, a request to read single documents again. */
  boolean isSuperseded(long openedAt, long changedAt) {
    return ClusterTime.isAfter(changedAt, openedAt);
  }

  /**
   * Whether the window belongs to the current snapshot. A drop, a rename or a new snapshot changes
   * the generation, and a new collection has another UUID.
   */
  boolean isCurrent(ChunkWindow window, CollectionCopy copy) {
    return copy.isPending()
        && copy.generation().equals(window.generation)
        && window.uuid.equals(copy.uuid());
  }

  /**
   * Whether this is the first open window of its range of {@code _id}s. The checkpoint stores only
   * the last emitted {@code _id} of each range, so the range's windows must be emitted in order.
   */
  boolean isNext(ChunkWindow window) {
    return window.range.windows.peekFirst() == window;
  }

  /**
   * Whether a commit point is possible at all. If not, the caller need not build the arguments of
   * {@link #commitPoint}.
   */
  boolean mayCommit(boolean anyPending) {
    return !anyPending;
  }

  /**
   * Returns the next commit point, or {@link ClusterTime#NONE}. A point requires that no snapshot
   * is pending, either now or in the stored checkpoint from which a restart would resume. The point
   * must also not be before the {@code barrier}, which is at or after the time of the latest
   * snapshot read.
   *
   * @param durable the snapshot progress in the stored checkpoint
   * @param covered that checkpoint covers all events up to this time
   */
  long commitPoint(CopyState current, CopyState durable, long covered) {
    boolean pending = current.isAnyPending() || durable.isAnyPending();
    boolean isAfterLastPoint = ClusterTime.isAfter(covered, current.committed());
    return !pending && isAfterLastPoint && !ClusterTime.isAfter(current.barrier(), covered)
        ? covered
        : ClusterTime.NONE;
  }
}
