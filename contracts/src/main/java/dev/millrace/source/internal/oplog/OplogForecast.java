package dev.millrace.source.internal.oplog;

import dev.millrace.source.OplogState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Estimates how long an oplog keeps a position. At a steady rate of writes, that is the time from
 * its oldest entry to the position. Free space adds to it, and a burst of writes shortens it.
 *
 * <p>MongoDB removes old entries from a full oplog in 10 to 100 steps, called cuts here. So a
 * single cut does not show the rate. All times are seconds of cluster time. Not thread-safe.
 */
public final class OplogForecast {
  /** Millrace warns if the position has less time left than this. */
  public static final long SHORT_SECONDS = TimeUnit.HOURS.toSeconds(4);

  private static final double LARGEST_CUT_FRACTION = 0.1;
  private static final long GROWTH_OVER_SECONDS = TimeUnit.MINUTES.toSeconds(10);

  /**
   * The period over which cuts are observed. It is long enough for two cuts at any rate that
   * replaces the oplog within {@link #SHORT_SECONDS}.
   */
  private static final long CUTS_OVER_SECONDS = TimeUnit.HOURS.toSeconds(1);

  private final Deque<OplogState> recent = new ArrayDeque<>();

  /** The oplog's state just after each recent removal of old entries. */
  private final Deque<OplogState> cuts = new ArrayDeque<>();

  private final OplogState first;
  private OplogState now;

  /** The first state after the last cut, or {@link #first}. */
  private OplogState afterCut;

  /**
   * The last observed state before the oplog grew past the resume position, or {@link #first}. It
   * shows the write rate up to that position.
   */
  private OplogState atPosition;

  public OplogForecast(OplogState first) {
    this.first = first;
    this.now = first;
    this.afterCut = first;
    this.atPosition = first;
  }

  /** Whether this is a later state of the same oplog. */
  public boolean continuesWith(OplogState next) {
    return next.member().equals(now.member())
        && next.oldestSeconds() >= now.oldestSeconds()
        && next.newestSeconds() >= now.newestSeconds();
  }

  /** Records the present state, and returns the time that the position has left; -1 if unknown. */
  public long secondsLeft(OplogState present, long position) {
    add(present, position);
    if (position < now.oldestSeconds()) {
      return 0;
    }
    double retained = (double) position + now.retentionSeconds() - now.newestSeconds();
    double estimate;
    if (now.bytes() > 0 && now.maxBytes() > 0) {
      estimate = bySizeAndCuts(position);
    } else if (wasCut()
        || byCuts(position) >= SHORT_SECONDS
        || first.windowSeconds() >= SHORT_SECONDS) {
      estimate = byCuts(position);
    } else {
      // No estimate is possible. The oplog covers little time, but its size is unknown and no cut
      // was seen. It may belong to a new member, and have room for weeks.
      return -1;
    }
    return Math.max(0, Math.round(Math.max(estimate, retained)));
  }

  private void add(OplogState next, long position) {
    if (next.oldestSeconds() > now.oldestSeconds()) {
      afterCut = next;
      cuts.add(next);
    }
    if (recent.isEmpty() || next.newestSeconds() > now.newestSeconds()) {
      recent.add(next);
    }
    now = next;
    for (OplogState state : recent) {
      if (state.newestSeconds() <= position) {
        atPosition = state;
      }
    }
    cuts.removeIf(it -> age(it) > CUTS_OVER_SECONDS);
    recent.removeIf(it -> age(it) > GROWTH_OVER_SECONDS);
  }

  private double bySizeAndCuts(long position) {
    double filled = (double) now.bytes() / now.maxBytes();
    if (filled < (wasCut() ? 1 - LARGEST_CUT_FRACTION : 1)) {
      return bySize(position);
    }
    // If the oplog is far above its size limit, another rule controls it, such as a minimum
    // retention that Millrace has no privilege to read. Then only the cuts give an estimate.
    return filled > 1 + LARGEST_CUT_FRACTION
        ? byCuts(position)
        : Math.min(bySize(position), byCuts(position));
  }

  /**
   * The time until new entries have filled the free space, and replaced all before the position.
   */
  private double bySize(long position) {
    double usualRate = averageRate(atPosition.bytes() > 0 ? atPosition : now);
    double before = Math.min((double) now.bytes(), usualRate * (position - now.oldestSeconds()));
    return (now.maxBytes() - now.bytes() + before) / Math.max(averageRate(now), recentRate());
  }

  private static double averageRate(OplogState state) {
    return (double) state.bytes() / state.windowSeconds();
  }

  /** Bytes per second, leaving out the intervals in which a cut hides the growth. */
  private double recentRate() {
    long bytes = 0;
    long seconds = 0;
    OplogState before = recent.getFirst();
    for (OplogState state : recent) {
      if (state.oldestSeconds() == before.oldestSeconds()
          && before.bytes() > 0
          && state.bytes() >= before.bytes()) {
        bytes += state.bytes() - before.bytes();
        seconds += state.newestSeconds() - before.newestSeconds();
      }
      before = state;
    }
    return (double) bytes / Math.max(1, seconds);
  }

  /** The time until the cuts reach the position. */
  private double byCuts(long position) {
    OplogState firstCut = cuts.isEmpty() ? now : cuts.getFirst();
    double removed = (double) now.oldestSeconds() - firstCut.oldestSeconds();
    double speed = Math.max(1, removed / Math.max(1, age(firstCut)));
    // The next cut removes at once all entries that have become due since the last one. Estimate
    // how many seconds of the oplog that is, and count them as removed already.
    double due = Math.min(age(afterCut) * speed, afterCut.windowSeconds() * LARGEST_CUT_FRACTION);
    return (position - now.oldestSeconds() - due) / speed;
  }

  private boolean wasCut() {
    return now.oldestSeconds() > first.oldestSeconds();
  }

  private long age(OplogState state) {
    return now.newestSeconds() - state.newestSeconds();
  }
}
