package dev.millrace.internal.time;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Adds up durations by key, and forgets them after some time. It keeps two periods, so its shares
 * never rest on a period that has only just begun. Thread-safe.
 */
public final class RecentTimes<K> {
  static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final LongSupplier nanoClock;
  private Map<K, Long> earlier = Map.of();
  private Map<K, Long> current = new HashMap<>();
  private long earlierSince;
  private long currentSince;

  public RecentTimes(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.currentSince = nanoClock.getAsLong();
    this.earlierSince = currentSince;
  }

  /** Adds a duration that has just ended. */
  public synchronized void add(K key, long nanos) {
    long now = nanoClock.getAsLong();
    if (now - nanos - currentSince >= 2 * PERIOD_NANOS) {
      // Nothing was added for a long time, which says nothing about the work that begins here.
      earlier = Map.of();
      current.clear();
      currentSince = now - nanos;
      earlierSince = currentSince;
    }
    current.merge(key, nanos, Long::sum);
    if (now - currentSince >= PERIOD_NANOS) {
      earlier = current;
      earlierSince = currentSince;
      current = new HashMap<>();
      currentSince = now;
    }
  }

  /** The fraction of the recent time that each key has taken. */
  public synchronized Map<K, Double> shares() {
    double span = Math.max(1, nanoClock.getAsLong() - earlierSince);
    Map<K, Double> shares = new HashMap<>();
    earlier.forEach((key, nanos) -> shares.put(key, nanos / span));
    current.forEach((key, nanos) -> shares.merge(key, nanos / span, Double::sum));
    return shares;
  }
}
