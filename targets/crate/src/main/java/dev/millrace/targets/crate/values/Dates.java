package dev.millrace.targets.crate.values;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Optional;

/** Reads and writes the JSON forms of dates, as milliseconds since 1970. */
final class Dates {
  static final String DATE = "$date";

  /** The spellings that CrateDB accepts too. A time without an offset is in UTC. */
  private static final DateTimeFormatter SPELLINGS =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .optionalStart()
          .appendPattern("['T'][ ]")
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .appendPattern("[ ][XXX][X]")
          .optionalEnd()
          .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
          .parseDefaulting(ChronoField.OFFSET_SECONDS, 0)
          .toFormatter(Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT);

  private static final DateTimeFormatter WITH_MILLIS =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private Dates() {}

  /** Reads both forms of Extended JSON. */
  static Optional<Long> of(Value value) {
    return Wrappers.has(value, DATE) ? bare(value.unwrapped(DATE)) : Optional.empty();
  }

  /**
   * Reads a date without a {@code $date} wrapper: ISO 8601 text, or a number of milliseconds.
   * Returns empty for any other value.
   */
  static Optional<Long> bare(Value value) {
    try {
      return value instanceof Value.Text(String text)
          ? Optional.of(SPELLINGS.parse(text, Instant::from).toEpochMilli())
          : Numerals.of(value).map(Long::valueOf);
    } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Formats a date as plain JSON does, so that the texts sort by time. */
  static String sortableText(long millis) {
    return WITH_MILLIS.format(Instant.ofEpochMilli(millis));
  }

  /** Formats a date in ISO 8601, as relaxed Extended JSON does for dates since 1970. */
  static String text(long millis) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
  }
}
