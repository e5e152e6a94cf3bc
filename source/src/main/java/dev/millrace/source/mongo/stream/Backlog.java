package dev.millrace.source.mongo.stream;

import dev.millrace.model.ClusterTime;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import org.jspecify.annotations.Nullable;

/**
 * Estimates from the replies of a change stream whether it is far behind, and where a {@link
 * SecondCursor} should begin. A wrong estimate makes reading slower, but loses no event.
 *
 * <p>A cluster time is a second and a count of the writes in that second. This class converts it to
 * a total number of writes, assuming that every second has as many writes as the last complete one.
 */
public final class Backlog implements StreamCursors.Planner {
  /**
   * How far ahead the second cursor starts, in bytes of events. Its reply and one reply of the
   * first cursor are together smaller than the server's largest reply.
   */
  private static final int SHARE_BYTES = 12 << 20;

  /** The smallest reply that gives a usable estimate. */
  private static final int MIN_BYTES = 512 << 10;

  /**
   * With larger events a second cursor gains nothing: MongoDB produces them faster than it sends
   * them.
   */
  private static final int LARGEST_EVENT_BYTES = 16 << 10;

  private static final int SAMPLE_EVERY = 32;
  private static final long COUNT_MASK = 0xFFFF_FFFFL;

  private long writesPerSecond = 1;
  private long last = ClusterTime.NONE;

  /**
   * The part of the stream that the first cursor reads before the second one takes over.
   *
   * @param from the cluster time at which the second cursor starts
   * @param events the estimated number of events between the last reply and that time
   */
  public record Share(long from, int events) {}

  @Override
  public @Nullable Share after(RawReply reply) {
    long first = ClusterTime.NONE;
    int events = 0;
    for (ReplyOffsets all = new ReplyOffsets(reply); all.hasNext(); events++) {
      int event = all.next();
      if (events % SAMPLE_EVERY == 0 || !all.hasNext()) {
        reached(new EventFields(reply.bytes, event).clusterTime());
        first = first == ClusterTime.NONE ? last : first;
      }
    }
    return share(first, events, reply.bytes.length, reply.operationTime().getValue());
  }

  /** Updates the write rate with the time of an event. */
  void reached(long time) {
    if (time == ClusterTime.NONE) {
      // This is a later fragment of a split event, which has no cluster time.
      return;
    }
    if (ClusterTime.seconds(time) != ClusterTime.seconds(last)) {
      writesPerSecond = Math.max(1, last & COUNT_MASK);
    }
    writesPerSecond = Math.max(writesPerSecond, time & COUNT_MASK);
    last = time;
  }

  /**
   * Plans where a second cursor starts. Returns null if the last reply is too small for an
   * estimate, its events are too large, or the stream is not far enough behind.
   *
   * @param first the time of the first event of the reply that was read last
   * @param newest the cluster time of the server
   */
  @Nullable Share share(long first, int events, long bytes, long newest) {
    if (bytes < MIN_BYTES || bytes > (long) events * LARGEST_EVENT_BYTES) {
      return null;
    }
    if (ClusterTime.seconds(newest) == ClusterTime.seconds(last)) {
      writesPerSecond = Math.max(writesPerSecond, newest & COUNT_MASK);
    }
    long span = (writes(last) - writes(first)) * SHARE_BYTES / bytes;
    long from = writes(last) + span;
    long written = ClusterTime.seconds(newest) * writesPerSecond + (newest & COUNT_MASK);
    // If the whole reply lies within one second, that second's total of writes is unknown, so only
    // advance the count within it. If that count is beyond its last write, the cursor starts at the
    // following second. Starting too near costs less than starting too far ahead.
    long start = ClusterTime.seconds(first) == ClusterTime.seconds(last) ? last + span : time(from);
    if (span <= 0 || from + span > written || ClusterTime.isAfter(start, newest)) {
      return null;
    }
    return new Share(start, (int) ((long) events * SHARE_BYTES / bytes));
  }

  /**
   * Converts a cluster time to an estimated total of writes. The count within a second starts at 1.
   */
  private long writes(long time) {
    return ClusterTime.seconds(time) * writesPerSecond
        + Math.clamp(time & COUNT_MASK, 1, writesPerSecond)
        - 1;
  }

  private long time(long writes) {
    return (writes / writesPerSecond) << 32 | (writes % writesPerSecond + 1);
  }
}
