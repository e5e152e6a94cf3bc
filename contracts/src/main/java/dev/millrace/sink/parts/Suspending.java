package dev.millrace.sink.parts;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.Map;
import java.util.Set;

/**
 * The part of a sink that skips a collection whose table rejects all writes, so that the others
 * continue. The collection is <em>suspended</em> while the sink skips its changes. The engine
 * starts new snapshots of that collection, with growing pauses, unless {@link #bookmarks} has a
 * position from which the skipped changes can be replayed. Such a sink must follow these rules:
 *
 * <ul>
 *   <li>Suspend only if the checkpoint shows that the pipeline takes snapshots.
 *   <li>Store the suspension, with the position of the batch, no later than the checkpoint that
 *       covers the first skipped change. Read it again in {@code fence}.
 *   <li>Skip everything of the collection until a {@link Change.Reset} arrives whose {@code
 *       generation().since()}, the earliest time at which the snapshot reads, is not before that
 *       position. Only such a snapshot covers all skipped changes. End the suspension together with
 *       that reset.
 *   <li>End the suspension if a drop removes the rows. Move it with a successful rename.
 *   <li>Store a {@link Change.Committed} as not consistent while {@link
 *       dev.millrace.model.CopyState#isMissingAny} is true: the engine may not know of the
 *       suspension yet.
 * </ul>
 */
public interface Suspending {
  /**
   * Returns the suspended collections, each with the reason and the remedy. Called after each
   * batch. Thread-safe.
   */
  Map<Namespace, Reason> suspended();

  /**
   * Returns, for each suspended collection, the stored position from which it can catch up without
   * a snapshot. Thread-safe.
   */
  Map<Namespace, String> bookmarks();

  /**
   * Gives the sink what it needs to create and use its {@code bookmarks}. Called before each batch
   * is sent, while none is in flight.
   *
   * @param stored the target has stored everything up to here; new bookmarks refer to it
   * @param resumed the batch ends the suspensions of these collections, if they have a bookmark
   */
  void continuesFrom(Checkpoint stored, Set<Namespace> resumed);
}
