package dev.millrace.source.mongo.stream;

import dev.millrace.model.ClusterTime;
import dev.millrace.source.mongo.stream.Backlog.Share;

/**
 * While a change stream is far behind, a {@link SecondCursor} reads from further ahead. This class
 * sizes the requests with which the first cursor reads up to the start of the second. A large
 * request may pass that point, so that both cursors read the same events, and each small one costs
 * a round trip.
 */
final class HandoverSteps {
  /**
   * The second cursor is abandoned once the first has requested the estimated number of events,
   * plus this multiple of that number, without reaching the second's start.
   */
  private static final int MAX_SHARES_LATE = 2;

  private final Share share;
  private final int smallestStep;
  private final int largestStep;

  /**
   * The estimated number of events before the second cursor's start; negative if the estimate was
   * too low.
   */
  private int eventsToGo;

  private long reached = ClusterTime.NONE;

  /**
   * Whether a request was sized by the difference of cluster times. That is tried only once,
   * because the difference counts a transaction as one write, and so can be far below the number of
   * events.
   */
  private boolean hasCounted;

  HandoverSteps(Share share) {
    this.share = share;
    this.smallestStep = 1 + share.events() / 10;
    this.largestStep = 3 * smallestStep;
    this.eventsToGo = share.events();
  }

  /** How many events to ask for next. */
  int step() {
    int step = Math.clamp(eventsToGo, smallestStep, largestStep);
    // Within one second, the difference of two cluster times is the number of writes between them.
    long writesToGo = share.from() - reached;
    boolean isInLastSecond = ClusterTime.seconds(reached) == ClusterTime.seconds(share.from());
    if (isInLastSecond && writesToGo <= largestStep && !hasCounted) {
      hasCounted = true;
      step = (int) writesToGo;
    }
    eventsToGo -= step;
    return step;
  }

  /**
   * Records the time of the next event; returns whether it has reached the second cursor's start.
   */
  boolean advanceTo(long time) {
    reached = time;
    return !ClusterTime.isAfter(share.from(), time);
  }

  boolean shouldGiveUp() {
    return eventsToGo < -MAX_SHARES_LATE * share.events();
  }
}
