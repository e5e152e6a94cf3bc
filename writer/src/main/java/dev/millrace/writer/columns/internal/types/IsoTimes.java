package dev.millrace.writer.columns.internal.types;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and writes times in UTC, in the extended format of ISO 8601. */
public final class IsoTimes {
  /**
   * A space may stand for the T, as RFC 3339 allows. Longer years and the suffix BC are how cells
   * and PostgreSQL write the times outside the years 1 to 9999.
   */
  private static final Pattern TIME =
      Pattern.compile(
          "(?<year>\\d{4,6})-(?<month>\\d\\d)-(?<day>\\d\\d)"
              + "(?:[Tt ](?<clock>\\d\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?)"
              + "(?:[Zz]|(?<offset>[+-]\\d\\d(?::?\\d\\d)?))?)?(?<bc> BC)?");

  /** The range of PostgreSQL's timestamps, which is also that of cells. */
  private static final LocalDateTime FIRST = LocalDateTime.of(-4713, 11, 24, 0, 0);

  private static final LocalDateTime END = LocalDateTime.of(294277, 1, 1, 0, 0);

  private static final DateTimeFormatter MILLIS =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT);
  private static final DateTimeFormatter MICROS =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT);

  private IsoTimes() {}

  /**
   * Returns the time in whole microseconds, or null for any other text. A time without an offset
   * counts as UTC, and a date as its midnight.
   */
  public static @Nullable LocalDateTime parse(String text) {
    Matcher parts = TIME.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    int year = Integer.parseInt(parts.group("year"));
    String clock = parts.group("clock");
    String offset = parts.group("offset");
    try {
      LocalDateTime time =
          LocalDate.of(
                  parts.group("bc") == null ? year : 1 - year,
                  Integer.parseInt(parts.group("month")),
                  Integer.parseInt(parts.group("day")))
              .atTime(clock == null ? LocalTime.MIDNIGHT : LocalTime.parse(clock.replace(',', '.')))
              .minusSeconds(offset == null ? 0 : ZoneOffset.of(offset).getTotalSeconds())
              .truncatedTo(ChronoUnit.MICROS);
      return time.isBefore(FIRST) || !time.isBefore(END) ? null : time;
    } catch (DateTimeException noSuchDay) {
      return null;
    }
  }

  /** Writes a time as a cell has it, with six digits after the point if it needs them. */
  public static String format(LocalDateTime time) {
    String text = (time.equals(time.truncatedTo(ChronoUnit.MILLIS)) ? MILLIS : MICROS).format(time);
    // The formatter puts a sign before a year of more than four digits.
    return (text.startsWith("+") ? text.substring(1) : text) + (time.getYear() > 0 ? "" : " BC");
  }
}
