package dev.millrace.source.mongo.stream;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Event;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster times at which transactions that span several shards end. Each shard gives its
 * part of a transaction a cluster time of its own, and no event shows that a part is the last. So a
 * batch with events of a transaction is held back until the stream's cluster time is at least a
 * second past those events. The transaction then counts as complete. Only the thread that reads the
 * stream uses this class.
 */
final class ShardTransactions {
  /**
   * Cluster times count whole seconds, so only a difference of two guarantees that a full second
   * has passed.
   */
  private static final int WAIT_SECONDS = 2;

  /** A batch is released early once this many bytes were read after it. */
  private static final long MAX_BYTES = 16 << 20;

  private final Deque<HeldBatch> heldBatches = new ArrayDeque<>();

  /** The time of the newest part of each transaction that is in a held batch. */
  private final Map<String, Long> ends = new HashMap<>();

  private long heldBytes;
  private long streamTime = ClusterTime.NONE;

  /** One shard's part of a transaction: the transaction's id, and the time of the events there. */
  private record Part(String transaction, long time) {}

  /**
   * A batch that is held back until its transactions are complete.
   *
   * @param begins a cluster time at or before its first event
   */
  private record HeldBatch(Batch batch, long begins, SequencedSet<Part> parts) {}

  /**
   * Queues the next batch of the stream, and records which transactions it has events of.
   *
   * @param through the cluster time of the stream's position after the batch
   */
  void add(Batch batch, long through) {
    SequencedSet<Part> parts = new LinkedHashSet<>();
    long begins = through;
    if (batch instanceof ReplyEvents events) {
      RawReply reply = events.reply();
      begins = ChangeDecoder.position(reply.bytes, new ReplyOffsets(reply).next()).clusterTime();
      for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
        EventFields event = new EventFields(reply.bytes, at.next());
        if (event.inTransaction) {
          parts.add(new Part(event.transaction(), event.token().clusterTime()));
        }
      }
    }
    parts.forEach(part -> ends.put(part.transaction(), part.time()));
    heldBatches.add(new HeldBatch(batch, begins, parts));
    heldBytes += batch.bytes();
    streamTime = through;
  }

  boolean isEmpty() {
    return heldBatches.isEmpty();
  }

  /** Whether there is a batch that need not wait any longer. */
  boolean isReady() {
    HeldBatch first = heldBatches.peek();
    return first != null
        && (first.parts().isEmpty()
            || ClusterTime.seconds(streamTime) - ClusterTime.seconds(first.parts().getLast().time())
                >= WAIT_SECONDS
            || heldBytes - first.batch().bytes() >= MAX_BYTES);
  }

  /** Removes and returns the oldest batch, even if its transactions may be incomplete. */
  Batch take() {
    HeldBatch first = heldBatches.remove();
    heldBytes -= first.batch().bytes();
    if (first.parts().isEmpty()) {
      return first.batch();
    }
    Map<Long, Long> endsByTime = new HashMap<>();
    for (Part part : first.parts()) {
      endsByTime.merge(
          part.time(), ends.getOrDefault(part.transaction(), part.time()), ClusterTime::later);
      ends.remove(part.transaction(), part.time());
    }
    return new WithEnds(
        first.batch(),
        endsByTime,
        heldBatches.isEmpty() ? ClusterTime.NONE : heldBatches.element().begins());
  }

  /**
   * A batch with the end times of its transactions.
   *
   * @param endsByTime maps the cluster time of an event to the time of its transaction's last part
   * @param nextBegins a cluster time at or before the first event of the next batch
   */
  record WithEnds(Batch batch, Map<Long, Long> endsByTime, long nextBegins) implements Batch {
    @Override
    public long transactionEnd(Event event) {
      return endsByTime.getOrDefault(event.clusterTime(), event.clusterTime());
    }

    /**
     * Returns a time before which no later batch has an event. If possible, it is after this
     * batch's last event, which shows the engine that a transaction ending there is complete.
     */
    @Override
    public long frontier() {
      long batchFrontier = batch.frontier();
      return batchFrontier != ClusterTime.NONE && ClusterTime.isAfter(nextBegins, batchFrontier)
          ? batchFrontier + 1
          : batchFrontier;
    }

    @Override
    public Iterator<Change.Streamed> changes() {
      return batch.changes();
    }

    /** The resume position after this batch. */
    @Override
    public @Nullable Position through() {
      return batch.through();
    }

    @Override
    public boolean isReady() {
      return batch.isReady();
    }

    @Override
    public long bytes() {
      return batch.bytes();
    }

    @Override
    public BsonTimestamp sourceTime() {
      return batch.sourceTime();
    }
  }
}
