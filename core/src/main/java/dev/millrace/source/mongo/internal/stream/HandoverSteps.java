package dev.millrace.source.mongo.internal.stream;

import dev.millrace.model.ClusterTime;
import dev.millrace.source.mongo.internal.stream.Backlog.Share;

/**
 * The steps in which the first cursor reads up to the start of the second. What it reads beyond
 * that is read twice, and each step costs a round trip.
 */
final class HandoverSteps {
  /** So many shares later than estimated, the second cursor is not worth more small steps. */
  private static final int MOST_SHARES_LATE = 2;

  private final Share share;
  private final int smallestStep;
  private final int largestStep;

  /** By the estimate; negative if that was too few. */
  private int eventsToGo;

  private long reached = ClusterTime.NONE;

  /** Counting writes is tried once: it fails where a write is a transaction of many events. */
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
    // Within a second, cluster times count the writes.
    long writesToGo = share.from() - reached;
    boolean isInLastSecond = ClusterTime.seconds(reached) == ClusterTime.seconds(share.from());
    if (isInLastSecond && writesToGo <= largestStep && !hasCounted) {
      hasCounted = true;
      step = (int) writesToGo;
    }
    eventsToGo -= step;
    return step;
  }

  /** Takes the time of the next event; returns whether the second cursor must have it too. */
  boolean arrivesWith(long time) {
    reached = time;
    return !ClusterTime.isAfter(share.from(), time);
  }

  boolean isMuchTooLate() {
    return eventsToGo < -MOST_SHARES_LATE * share.events();
  }
}
