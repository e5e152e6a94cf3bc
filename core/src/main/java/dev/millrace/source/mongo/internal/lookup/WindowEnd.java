package dev.millrace.source.mongo.internal.lookup;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Operation;
import dev.millrace.source.mongo.internal.protocol.EventFields;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Chooses where a <em>window</em> ends: a series of consecutive change events whose documents are
 * all looked up as of the last update among them. The engine puts a whole window into one batch for
 * the target. So a window must not extend across a place at which a batch has to end.
 *
 * <p>A <em>commit point</em> reports a cluster time at which the target equals the source.
 */
final class WindowEnd {
  /**
   * Limits the collections of a window. In a target's transaction, each collection takes locks or
   * round trips.
   */
  private static final int MAX_COLLECTIONS = 100;

  private final long previousTime;
  private final Set<@Nullable UUID> collections = new HashSet<>();

  /**
   * Whether the window has included the first event of a server's reply, at or before the window's
   * first update. If false, the window began in the middle of a reply.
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
    // about a whole collection, such as a drop, ends the batch.
    Operation operation = event.operation();
    if (event.splitAt != 0 || (operation != null && !operation.isOnDocument())) {
      return true;
    }
    collections.add(event.collection());
    // The events of a source transaction share one cluster time, so end only where the time
    // changes. If lastUpdateTime equals previousTime, the previous window ended inside a
    // transaction, and this window ends with that transaction. A batch should end inside neither a
    // window nor a transaction, which is impossible if every window ends inside a transaction.
    return event.clusterTime() != lastUpdateTime
        && (lastUpdateTime == previousTime || collections.size() >= MAX_COLLECTIONS);
  }
}
