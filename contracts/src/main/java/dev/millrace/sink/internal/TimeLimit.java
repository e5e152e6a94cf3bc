package dev.millrace.sink.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A time limit that a target sets for each connection. It doubles when a request exceeds it, so a
 * slow request does not fail for ever. Thread-safe.
 */
public final class TimeLimit {
  /**
   * The upper bound of the limit. It is also the longest transaction that Kafka allows by default.
   */
  private static final Duration LONGEST = Duration.ofMinutes(15);

  private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(30);

  private final Duration usual;
  private final LongSupplier nanoClock;
  private Duration raised;
  private long raisedAtNanos;

  TimeLimit(Duration usual, LongSupplier nanoClock) {
    this.usual = usual;
    this.nanoClock = nanoClock;
    this.raised = usual;
  }

  /** The limit for a new connection. */
  public synchronized Duration next() {
    return nanoClock.getAsLong() - raisedAtNanos < FORGOTTEN_AFTER.toNanos() ? raised : usual;
  }

  /** Reports that a request needed more than this limit of its connection. */
  public synchronized void exceeded(Duration limit) {
    raised = Collections.min(List.of(limit.multipliedBy(2), LONGEST));
    raisedAtNanos = nanoClock.getAsLong();
  }
}
