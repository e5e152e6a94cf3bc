package dev.millrace.views.remembered;

import java.util.concurrent.TimeUnit;

/**
 * Decides whether the totals of a view are worth a load. A load costs many times a whole read, and
 * pays off only through the rounds that follow it. Not thread-safe.
 */
final class LoadAttempts {
  private static final int MOST_SKIPPED_LOADS = 64;

  /** During a slower load, so many changes may gather that they need the next whole read. */
  private static final long SLOW_LOAD_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Less than MongoDB's history of five minutes, so one load that outlasts that is the last. */
  private static final long MOST_WASTED_NANOS = TimeUnit.MINUTES.toNanos(4);

  /** A load can also lose its history because it has begun late, as after an outage. */
  private static final int MOST_LOST_HISTORIES = 3;

  // A round that succeeds resets these.
  private int loads;
  private int setbacks;
  private int lostHistories;
  private long loadNanos;

  private int loadsToSkip;

  /** Call it once for each whole read. */
  boolean allowsLoad() {
    boolean skips = loadsToSkip > 0;
    loadsToSkip -= skips ? 1 : 0;
    return !skips;
  }

  /**
   * @param outlastedHistory whether MongoDB has dropped the state that the load was reading
   */
  void afterLoad(long nanos, boolean outlastedHistory) {
    loads++;
    loadNanos += nanos;
    setbacks += nanos > SLOW_LOAD_NANOS ? 1 : 0;
    lostHistories += outlastedHistory ? 1 : 0;
  }

  /** After repeated failures, ever more whole reads leave out the load. */
  void afterFailure() {
    skipLoads(setbacks++);
  }

  /** The same holds if bursts keep ending loads, or the first round after them. */
  void afterBurst() {
    skipLoads(Math.max(0, loads - 1));
  }

  private void skipLoads(int wastedBefore) {
    loadsToSkip = (int) Math.min(Math.pow(2, wastedBefore) - 1, MOST_SKIPPED_LOADS);
  }

  /** A collection that is only ever replaced, as by {@code $out}, has no use for totals. */
  boolean allowsLoadInAdvance() {
    return loads < 2;
  }

  void afterRound() {
    loads = 0;
    setbacks = 0;
    lostHistories = 0;
    loadNanos = 0;
  }

  /** Whether reading by group is better than further attempts. */
  boolean keepFailing() {
    return setbacks > 1;
  }

  /** After a load or a round has not ended: whether even whole reads are better. */
  boolean areHopeless() {
    return lostHistories >= MOST_LOST_HISTORIES || loadNanos > MOST_WASTED_NANOS;
  }
}
