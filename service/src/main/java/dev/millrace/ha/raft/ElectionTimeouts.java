package dev.millrace.ha.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Adapts the election timeout: how long an instance waits for a silent leader before it starts an
 * election. A short timeout gives a fast failover. But on an overloaded machine it would replace
 * one leader after another, and no pipeline would run. So the timeout grows if elections are
 * frequent or fail, and shrinks again after a stable period. Not thread-safe.
 */
final class ElectionTimeouts {
  private static final Duration SHORTEST = Duration.ofMillis(150);
  private static final Duration LONGEST = Duration.ofMillis(300);

  /** Limits the timeout to 2.4 s, so that a failover still takes only seconds. */
  private static final int MAX_FACTOR = 8;

  /** This many elections during {@code WINDOW} indicate overload, not failed leaders. */
  private static final int TOO_MANY_ELECTIONS = 5;

  private static final Duration WINDOW = Duration.ofSeconds(15);

  /** The timeout grows after this time without a leader. A normal election takes under a second. */
  private static final Duration MAX_TIME_WITHOUT_LEADER = Duration.ofSeconds(5);

  private static final Duration STABLE_PERIOD = Duration.ofMinutes(10);

  private record Observation(long term, long nanos) {}

  private final Deque<Observation> recent = new ArrayDeque<>();
  private int factor = 1;

  /** When the last election was noticed, or the factor changed. */
  private long lastChangeAt;

  /** When a leader was last known, or the factor changed. */
  private long leaderSeenAt;

  /** The factor by which the minimum and maximum timeouts are multiplied. */
  int factor() {
    return factor;
  }

  /**
   * The minimum timeout: after a message from the leader, an instance votes for no other candidate
   * for this long.
   */
  Duration shortest() {
    return SHORTEST.multipliedBy(factor);
  }

  /** The maximum timeout: after this time without a message, an instance starts an election. */
  Duration longest() {
    return LONGEST.multipliedBy(factor);
  }

  /**
   * Records the current election state, and adapts the timeouts.
   *
   * @param term the current Raft term, whose increase is taken as the number of elections
   * @param hasLeader whether a leader is known
   * @param nanos the current {@link System#nanoTime}
   * @return whether the timeouts have changed
   */
  boolean update(long term, boolean hasLeader, long nanos) {
    if (recent.isEmpty() || recent.getLast().term() != term) {
      lastChangeAt = nanos;
    }
    if (recent.isEmpty() || hasLeader) {
      leaderSeenAt = nanos;
    }
    recent.addLast(new Observation(term, nanos));
    while (nanos - recent.getFirst().nanos() > WINDOW.toNanos()) {
      recent.removeFirst();
    }
    boolean isUnsettled =
        term - recent.getFirst().term() >= TOO_MANY_ELECTIONS
            || nanos - leaderSeenAt >= MAX_TIME_WITHOUT_LEADER.toNanos();
    if (isUnsettled && factor < MAX_FACTOR) {
      return setFactor(factor * 2, nanos);
    }
    return factor > 1
        && hasLeader
        && nanos - lastChangeAt > STABLE_PERIOD.toNanos()
        && setFactor(factor / 2, nanos);
  }

  /** Forgets the recent elections, because this instance has left its Raft group. */
  void forget() {
    recent.clear();
  }

  private boolean setFactor(int next, long nanos) {
    factor = next;
    lastChangeAt = nanos;
    recent.clear();
    return true;
  }
}
