package dev.millrace.source.mongo.internal.lookup;

import dev.millrace.source.mongo.internal.protocol.EventFields;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import dev.millrace.source.mongo.internal.protocol.ReplyOffsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * The replies that were read and not delivered to their end, so that what their events need can be
 * fetched together. The thread that reads adds replies; the one that delivers passes them, in the
 * same order, and looks ahead.
 */
final class ReadAhead {
  private final Queue<RawReply> replies = new ConcurrentLinkedQueue<>();

  void add(RawReply reply) {
    replies.add(reply);
  }

  /** All events of this reply were delivered, and nobody asks for those of earlier ones. */
  void passed(RawReply reply) {
    if (replies.contains(reply)) {
      while (replies.poll() != reply) {
        // An earlier one.
      }
    }
  }

  boolean isEmpty() {
    return replies.isEmpty();
  }

  /**
   * Shows an event and those that follow it, until one is not wanted any more. Shows nothing if the
   * event is in no reply, because it was joined from fragments.
   */
  @SuppressWarnings("ReferenceEquality") // the same array, not one with equal bytes
  void lookFrom(EventFields event, Predicate<EventFields> goesOn) {
    boolean isFound = false;
    for (RawReply reply : replies) {
      ReplyOffsets next = new ReplyOffsets(reply);
      if (!isFound) {
        if (reply.bytes != event.bytes) {
          continue;
        }
        isFound = true;
        if (!goesOn.test(event)) {
          return;
        }
        next = new ReplyOffsets(reply, event.raw.offset());
      }
      while (next.hasNext()) {
        if (!goesOn.test(new EventFields(reply.bytes, next.next()))) {
          return;
        }
      }
    }
  }
}
