package dev.millrace.progress;

import java.util.Locale;

/** Formats counts and durations. A negative value means unknown. */
public final class Wording {
  private static final long MINUTE = 60;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;

  private Wording() {}

  /** {@code 1,200,000 of about 3,000,000 (40 %)}. */
  public static String rows(long copied, long estimated) {
    if (estimated <= 0) {
      return number(copied);
    }
    return "%s of about %s (%d %%)"
        .formatted(number(copied), number(estimated), percent(copied, estimated));
  }

  /**
   * As {@link #rows}, for a snapshot that has ended or not. A collection that was created later
   * needs none, so its count of 0 says nothing about its table.
   */
  public static String snapshotRows(long copied, long estimated, boolean isPending) {
    return isPending || copied > 0 ? rows(copied, isPending ? estimated : -1) : "-";
  }

  /** Returns at most 100, because the count can exceed the estimate. */
  public static int percent(long copied, long estimated) {
    return estimated <= 0 ? 0 : (int) Math.clamp(copied * 100.0 / estimated, 0, 100);
  }

  /** {@code 3 of 8 ranges}; empty if there are none. */
  public static String ranges(int complete, int all) {
    return all == 0 ? "" : complete + " of " + all + (all == 1 ? " range" : " ranges");
  }

  /** {@code 21 s}, {@code 4 min}, {@code 3 h 20 min}, {@code 2 d 4 h}. */
  public static String time(long seconds) {
    if (seconds < 2 * MINUTE) {
      return seconds + " s";
    }
    if (seconds < 2 * HOUR) {
      return seconds / MINUTE + " min";
    }
    if (seconds < 2 * DAY) {
      return seconds / HOUR + " h " + seconds % HOUR / MINUTE + " min";
    }
    return seconds / DAY + " d " + seconds % DAY / HOUR + " h";
  }

  /** {@code 85,000/s}. */
  public static String rate(double perSecond) {
    return number(Math.round(perSecond)) + "/s";
  }

  public static String number(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /** {@code 1 row}, {@code 1,200 rows}. */
  public static String counted(long count, String noun) {
    return number(count) + " " + noun + (count == 1 ? "" : "s");
  }
}
