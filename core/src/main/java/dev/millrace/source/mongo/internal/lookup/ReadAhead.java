package dev.millrace.source.mongo.internal.lookup;

import dev.millrace.source.mongo.internal.protocol.EventFields;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import dev.millrace.source.mongo.internal.protocol.ReplyOffsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * Tracks the replies that wait for delivery, so that the documents of their events can be looked up
 * together. The reading thread adds replies, and the delivering thread scans and removes them.
 */
final class ReadAhead {
  private final Queue<RawReply> replies = new ConcurrentLinkedQueue<>();

  void add(RawReply reply) {
    replies.add(reply);
  }

  /** Removes a delivered reply and all earlier ones. */
  void passed(RawReply reply) {
    if (replies.contains(reply)) {
      while (replies.poll() != reply) {
        // Discards an earlier reply.
      }
    }
  }

  boolean isEmpty() {
    return replies.isEmpty();
  }

  /**
   * Visits this event and the following ones until the visitor returns false. Visits nothing if the
   * event was joined from fragments, because it is then in no reply.
   */
  @SuppressWarnings("ReferenceEquality") // the same array, not one with equal bytes
  void lookFrom(EventFields event, Predicate<EventFields> visitor) {
    boolean isFound = false;
    for (RawReply reply : replies) {
      ReplyOffsets next = new ReplyOffsets(reply);
      if (!isFound) {
        if (reply.bytes != event.bytes) {
          continue;
        }
        isFound = true;
        if (!visitor.test(event)) {
          return;
        }
        next = new ReplyOffsets(reply, event.raw.offset());
      }
      while (next.hasNext()) {
        if (!visitor.test(new EventFields(reply.bytes, next.next()))) {
          return;
        }
      }
    }
  }
}
