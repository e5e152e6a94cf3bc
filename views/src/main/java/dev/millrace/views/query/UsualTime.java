package dev.millrace.views.query;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Keeps one slow answer, as from a disk that hangs, from setting a pause. Repeated work counts as
 * slow only if a recent repetition was slow too. Not thread-safe.
 */
public final class UsualTime {
  private static final long ALWAYS_COUNTED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final long[] recent = new long[8];
  private int next;

  /** The most that the next repetition can count. */
  public long limitNanos() {
    return Math.max(ALWAYS_COUNTED_NANOS, 2 * Arrays.stream(recent).max().orElseThrow());
  }

  /** Notes a repetition, and returns how much of its duration counts. */
  public long count(long nanos) {
    long counted = Math.min(nanos, limitNanos());
    recent[next] = nanos;
    next = (next + 1) % recent.length;
    return counted;
  }
}
