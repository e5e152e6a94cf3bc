package dev.millrace.source.mongo.lookup;

import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The change stream's replies that wait for delivery. Each event has a <em>place</em>, which sorts
 * like the stream: the number of its reply, then its offset. Not thread-safe.
 */
final class ReadAhead {
  static final long NOWHERE = -1;

  private record Numbered(RawReply reply, long start) {
    long end() {
      return start + (1L << Integer.SIZE);
    }
  }

  private final Deque<Numbered> replies = new ArrayDeque<>();
  private long end;

  void add(RawReply reply) {
    Numbered added = new Numbered(reply, end);
    replies.add(added);
    end = added.end();
  }

  /**
   * Removes a delivered reply and all earlier ones, and returns the place after them; {@code
   * NOWHERE} if the reply is not queued.
   */
  long release(RawReply reply) {
    Numbered last = find(reply.bytes);
    if (last == null) {
      return NOWHERE;
    }
    replies.removeIf(each -> each.start() <= last.start());
    return last.end();
  }

  /** The place after the last reply. */
  long end() {
    return end;
  }

  /**
   * Returns the place of the event at this offset; {@link #NOWHERE} for an event that was joined
   * from fragments, because it is in no reply.
   */
  long placeOf(byte[] bytes, int offset) {
    Numbered reply = find(bytes);
    return reply == null ? NOWHERE : reply.start() + offset;
  }

  @SuppressWarnings("ReferenceEquality") // A reply is identified by its array.
  private @Nullable Numbered find(byte[] bytes) {
    for (Numbered each : replies) {
      if (each.reply().bytes == bytes) {
        return each;
      }
    }
    return null;
  }

  /** The events that were read so far, from a place on. Another thread may use the result. */
  Events from(long place) {
    return new Events(replies.stream().filter(each -> each.end() > place).toList(), place);
  }

  /** Iterates over events. */
  static final class Events {
    private final List<Numbered> all;
    private final Iterator<Numbered> replies;
    private final long from;
    private @Nullable Numbered reply;
    private @Nullable ReplyOffsets offsets;
    private long place;
    private boolean beginsReply;

    private Events(List<Numbered> replies, long from) {
      this.all = replies;
      this.replies = replies.iterator();
      this.from = from;
      this.place = from;
    }

    /** Returns the next event, or null after the last one. */
    @Nullable EventFields next() {
      beginsReply = false;
      while (true) {
        while (reply != null && offsets != null && offsets.hasNext()) {
          int offset = offsets.next();
          if (reply.start() + offset >= from) {
            place = reply.start() + offset;
            return new EventFields(reply.reply().bytes, offset);
          }
          beginsReply = false;
        }
        if (!replies.hasNext()) {
          place = reply == null ? place : reply.end();
          return null;
        }
        reply = replies.next();
        offsets = new ReplyOffsets(reply.reply());
        beginsReply = true;
      }
    }

    /** Whether the event that {@link #next} returned is the first of its reply. */
    boolean beginsReply() {
      return beginsReply;
    }

    /** Returns a new iteration over the same events. */
    Events again() {
      return new Events(all, from);
    }

    /** The place of the event that {@link #next} returned, or the one after all events. */
    long place() {
      return place;
    }
  }
}
