package dev.millrace.source.mongo.stream;

import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;

/**
 * Keeps the replies of a stream small while memory is short. {@code getMore} has a limit only for
 * the number of events, so this class estimates their size from the last replies.
 */
final class ReplySizes {
  /** Half of the server's limit, because the driver holds a second copy while it reads. */
  private static final long FULL_BYTES = 8 << 20;

  /** A request grows by this factor at most, because the next events may be much larger. */
  private static final int GROWTH = 4;

  private long eventBytes = 1;
  private int lastEvents = 1;

  void wasRead(RawReply reply) {
    wasRead(ReplyOffsets.count(reply), reply.bytes.length);
  }

  void wasRead(int events, long bytes) {
    lastEvents = Math.max(1, events);
    if (events > 0) {
      // The estimate rises at once, and falls slowly.
      eventBytes = Math.max(Math.ceilDiv(bytes, events), eventBytes / 2);
    }
  }

  /**
   * Returns how many events to ask for; at least one.
   *
   * @param fraction the part of {@code FULL_BYTES} that the reply may use
   */
  int next(double fraction) {
    return Math.clamp((long) (FULL_BYTES * fraction) / eventBytes, 1, GROWTH * lastEvents);
  }
}
