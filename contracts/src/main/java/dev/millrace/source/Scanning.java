package dev.millrace.source;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * Whether a pipeline scans. A <em>scan</em> is a snapshot that a pipeline repeats at an interval,
 * instead of following a change stream.
 *
 * @param every the pause between the end of one scan and the start of the next
 */
public record Scanning(When when, Duration every) {
  public static final Scanning NEVER = new Scanning(When.NEVER, Duration.ofMinutes(1));

  private static final Duration NEVER_AGAIN = ChronoUnit.DECADES.getDuration();

  /** The same for a pipeline that ends once it has caught up, and so scans at most once. */
  public Scanning once() {
    return new Scanning(when, NEVER_AGAIN);
  }

  public boolean isOnce() {
    return every.equals(NEVER_AGAIN);
  }

  /** In which case a pipeline scans. */
  public enum When {
    NEVER,
    /** If the server has no change stream that Millrace can use. */
    AUTO,
    /** On every server. Such scans include time series, and the views that are named. */
    ALWAYS
  }
}
