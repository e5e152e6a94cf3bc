package dev.millrace.targets.crate.values;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/** Reads and writes the JSON forms of dates, as milliseconds since 1970. */
final class Dates {
  static final String DATE = "$date";

  private Dates() {}

  /** Reads both forms of Extended JSON. */
  static Optional<Long> of(Value value) {
    return (value instanceof Value.Fields(var fields)
            && fields.size() == 1
            && fields.containsKey(DATE))
        ? bare(value.unwrapped(DATE))
        : Optional.empty();
  }

  /**
   * Reads a date without a {@code $date} wrapper: ISO 8601 text, or a number of milliseconds.
   * Returns empty for any other value.
   */
  static Optional<Long> bare(Value value) {
    try {
      return value instanceof Value.Text(String text)
          ? Optional.of(instant(text).toEpochMilli())
          : Numerals.of(value).map(Long::valueOf);
    } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static Instant instant(String text) {
    return text.contains("T")
        ? Instant.parse(text)
        : LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
  }

  /** Formats a date in ISO 8601, as relaxed Extended JSON does for dates since 1970. */
  static String text(long millis) {
    return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
        Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC));
  }
}
