package dev.millrace.sink;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the engine assumes of a {@link Sink} that implements only the required methods. */
public interface SinkDefaults {

  /**
   * Whether the sink needs a batch even if it is empty, to store the checkpoint again or to report
   * an error. Called at least once a second while no batch is in flight. Must not block.
   */
  default boolean needsParcel() {
    return false;
  }

  /** Whether rows stay when their collection is dropped. Snapshots then keep them too. */
  default boolean keepsDropped() {
    return false;
  }

  /** The number of values that did not fit their columns since the sink was opened. Thread-safe. */
  default long mismatches() {
    return 0;
  }

  /**
   * The number of values that documents have but the target's columns lack, by collection and
   * field. A target that cannot count its rows cheaply reports those that it has written since it
   * was opened. Thread-safe; must not block.
   *
   * @see dev.millrace.table.MissingValues
   */
  default Map<Namespace, Map<MissingField, Long>> missingValues() {
    return Map.of();
  }

  /**
   * Changes of tables, such as new columns, that the target completes after their batch: a warning
   * for each table that is blocked, and {@link Finding#ok} for each that is under way. Thread-safe;
   * must not block.
   */
  default List<Finding> postponedChanges() {
    return List.of();
  }

  /**
   * Returns the suspended collections, each with the reason and the remedy. Called after each
   * batch. Thread-safe.
   *
   * <p>A sink may skip a collection whose table rejects all writes, so that the others continue.
   * The collection is <em>suspended</em> while the sink skips its changes. The engine starts new
   * snapshots of that collection, with growing pauses, unless {@link #bookmarks} has a position
   * from which the skipped changes can be replayed. Such a sink must follow these rules:
   *
   * <ul>
   *   <li>Suspend only if the checkpoint shows that the pipeline takes snapshots.
   *   <li>Store the suspension, with the position of the batch, no later than the checkpoint that
   *       covers the first skipped change. Read it again in {@link Sink#fence}.
   *   <li>Skip everything of the collection until a {@link Change.Reset} arrives whose {@code
   *       generation().since()}, the earliest time at which the snapshot reads, is not before that
   *       position. Only such a snapshot covers all skipped changes. End the suspension together
   *       with that reset.
   *   <li>End the suspension if a drop removes the rows. Move it with a successful rename.
   *   <li>Store a {@link Change.Committed} as not consistent while {@link
   *       dev.millrace.model.CopyState#isMissingAny} is true: the engine may not know of the
   *       suspension yet.
   * </ul>
   */
  default Map<Namespace, Reason> suspended() {
    return Map.of();
  }

  /**
   * Returns, for each suspended collection, the stored position from which it can catch up without
   * a snapshot. Thread-safe. Only Millrace's own targets can create these bookmarks.
   */
  default Map<Namespace, String> bookmarks() {
    return Map.of();
  }

  /**
   * Gives the sink what it needs to create and use its {@code bookmarks}. Called before each batch
   * is sent, while none is in flight.
   *
   * @param stored the target has stored everything up to here; new bookmarks refer to it
   * @param resumed the batch ends the suspensions of these collections, if they have a bookmark
   */
  default void continuesFrom(Checkpoint stored, Set<Namespace> resumed) {}
}
