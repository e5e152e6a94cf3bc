package dev.millrace.model;

import java.time.Instant;

/**
 * Arithmetic on MongoDB's cluster times. A time is an unsigned 64-bit number: Unix seconds in the
 * upper half, and an increment in the lower. A plain {@code long} avoids an object for every event.
 */
public final class ClusterTime {
  /** Stands for no time, and sorts before all real times. */
  public static final long NONE = 0;

  /** This bit of the increment marks the artificial times of scans. No server sets it. */
  private static final long OF_SCAN = 1L << 30;

  private ClusterTime() {}

  /** The first time that a scan can have in this second. It is after the second's real times. */
  public static long firstOfScan(long seconds) {
    return seconds << 32 | OF_SCAN;
  }

  /** Whether this is the artificial time of a scan, which no server knows. */
  public static boolean isOfScan(long time) {
    // The times just before a real second have both top bits of the increment set.
    return (time & 3 * OF_SCAN) == OF_SCAN;
  }

  public static boolean isAfter(long a, long b) {
    return Long.compareUnsigned(a, b) > 0;
  }

  public static long later(long a, long b) {
    return isAfter(a, b) ? a : b;
  }

  /** Returns the preceding cluster time. {@link #NONE} stays unchanged. */
  public static long before(long time) {
    return time == NONE ? NONE : time - 1;
  }

  public static long seconds(long time) {
    return time >>> 32;
  }

  /** Formats a time to the second, such as {@code 2026-11-21T12:00:00Z}. */
  public static String iso(long time) {
    return Instant.ofEpochSecond(seconds(time)).toString();
  }

  /** Formats a time as {@code seconds.increment}. */
  public static String text(long time) {
    return seconds(time) + "." + (time & 0xFFFF_FFFFL);
  }
}
