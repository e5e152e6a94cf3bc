package dev.millrace.model;

import java.util.Iterator;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * The result of one read of the change stream: changes in order, and the position after them.
 *
 * <p>The reading thread passes a batch on as raw bytes, and the thread that iterates decodes it.
 * One thread must iterate over the batches in order, and only once over each.
 */
public interface Batch {
  /**
   * Returns the changes, which are decoded during the iteration.
   *
   * @throws MillraceException from {@code next} or {@code hasNext} if an event cannot be read
   */
  Iterator<Change.Streamed> changes();

  /** The changes of views, whose batches have no events; null if there are none. */
  default @Nullable ViewChanges ofViews() {
    return null;
  }

  /**
   * The resume position that may be saved once all changes so far are durable. Null if there is
   * none, as in the middle of a split event. Call it after iterating.
   */
  @Nullable Position through();

  /**
   * A 64-bit cluster time such that no later batch has an earlier event. It is {@link
   * ClusterTime#NONE} if the batch cannot promise such a time, as in the middle of a split event.
   * Call it after iterating.
   */
  long frontier();

  /**
   * Returns the cluster time at which the {@linkplain Event#inTransaction transaction} of this
   * event ends. On a sharded cluster, that can be later than the event's own time.
   */
  default long transactionEnd(Event event) {
    return event.clusterTime();
  }

  /**
   * False while the source still runs queries whose results the first changes need. {@link
   * #changes} would wait for those, so a caller that has earlier changes should deliver them first.
   */
  default boolean isReady() {
    return true;
  }

  /** The memory that this batch holds, in bytes. */
  long bytes();

  /** The source's newest cluster time when it replied. The lag is measured against it. */
  BsonTimestamp sourceTime();
}
