package dev.millrace.source.mongo.lookup;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Operation;
import dev.millrace.source.mongo.protocol.EventFields;

/**
 * Chooses where a {@link LookupWindow} ends. The documents of its events are all looked up as of
 * the last update among them. The engine puts a whole window into one batch for the target. So a
 * window must not extend across a place at which a batch has to end.
 *
 * <p>The number of collections does not end a window. Each window needs one query for each of its
 * collections, so short windows would multiply the queries. A target that cannot take so many
 * collections ends its batch early, and that batch is marked as not exact: the target may then show
 * a state that the source never had.
 */
final class WindowEnd {

  private final long previousTime;

  /**
   * Whether the window counts as beginning at the start of a server's reply. Events before the
   * window's first update need no lookup, so it is enough if a reply starts with one of them, or
   * with that update.
   */
  private boolean beganWithReply;

  /**
   * @param previousTime the time of the previous window's last update
   */
  WindowEnd(long previousTime) {
    this.previousTime = previousTime;
  }

  /**
   * Whether the window ends before this event. Call it for each event, in order.
   *
   * @param beginsReply whether the event is the first in a reply of the change stream's cursor
   * @param lastUpdateTime the time of the window's last update so far; {@link ClusterTime#NONE}
   *     without one
   */
  boolean isBefore(EventFields event, boolean beginsReply, long lastUpdateTime) {
    if (lastUpdateTime == ClusterTime.NONE) {
      beganWithReply |= beginsReply;
      return false;
    }
    // The engine delivers snapshot rows and commit points only between two replies of the stream,
    // and never inside a window. So a window that began in the middle of a reply ends with that
    // reply. Otherwise a backlog could delay those rows and commit points indefinitely.
    if (beginsReply && !beganWithReply) {
      return true;
    }
    // An event that MongoDB has split into fragments (splitAt != 0) is looked up alone. An event
    // about a whole collection, such as a drop, can end the batch.
    Operation operation = event.operation();
    if (event.splitAt != 0 || (operation != null && !operation.isOnDocument())) {
      return true;
    }

    // The events of a source transaction share one cluster time. So if lastUpdateTime equals
    // previousTime, the previous window ended inside a transaction, and its batch must wait for the
    // rest. End this window as soon as the time changes, which is the end of that transaction.
    // Otherwise this window could end inside another transaction, and the batch would keep growing.
    return lastUpdateTime == previousTime && event.clusterTime() != lastUpdateTime;
  }
}
