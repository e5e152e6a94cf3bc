package dev.millrace.settings;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads numbers with a unit: durations and sizes. */
final class Quantities {
  private static final String SPACES = "[\\s\\u00A0\\u202F]*+";
  private static final Pattern AMOUNT =
      Pattern.compile("\\G(\\d{1,15}(?:\\.\\d{1,9})?)" + SPACES + "([A-Za-z]*+)" + SPACES);

  /**
   * The longest duration. It already means "never", and a longer one would overflow a deadline in
   * nanoseconds.
   */
  private static final Duration LONGEST = Duration.ofDays(36_500);

  private static final BigDecimal MAX_BYTES = BigDecimal.valueOf(1L << 40);

  private Quantities() {}

  /** Parses amounts with units, the largest unit first ({@code 1h30m}), or an ISO 8601 duration. */
  static Optional<Duration> duration(String text) {
    Matcher amount = AMOUNT.matcher(text);
    BigDecimal nanos = BigDecimal.ZERO;
    long previousUnit = Long.MAX_VALUE;
    while (amount.find()) {
      long unit = timeUnit(amount.group(2)).toNanos();
      if (unit == 0 || unit >= previousUnit) {
        return Optional.empty();
      }
      previousUnit = unit;
      nanos = nanos.add(times(amount, unit));
      if (amount.end() == text.length()) {
        return Optional.of(
            Duration.ofNanos(nanos.min(BigDecimal.valueOf(LONGEST.toNanos())).longValue()));
      }
    }
    try {
      return Optional.of(Duration.parse(text))
          .filter(it -> !it.isNegative())
          .map(it -> it.compareTo(LONGEST) > 0 ? LONGEST : it);
    } catch (DateTimeParseException notIso) {
      return Optional.empty();
    }
  }

  /** Parses a size from 1 byte to 1 TiB, rounded down to whole bytes. */
  static Optional<Long> bytes(String text) {
    Matcher amount = AMOUNT.matcher(text);
    if (!amount.matches()) {
      return CoreSchema.wholeNumber(text, 1, MAX_BYTES.longValue());
    }
    long unit = sizeUnit(amount.group(2));
    boolean lacksUnit = unit == 1 && amount.group(1).contains(".");
    return Optional.of(times(amount, unit))
        .filter(bytes -> !lacksUnit && bytes.compareTo(MAX_BYTES) <= 0)
        .map(BigDecimal::longValue)
        .filter(bytes -> bytes > 0);
  }

  private static BigDecimal times(Matcher amount, long unit) {
    return new BigDecimal(amount.group(1)).multiply(BigDecimal.valueOf(unit));
  }

  /** Returns the length of a time unit; zero if it is unknown. */
  private static Duration timeUnit(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> Duration.ofMillis(1);
      case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
      case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
      case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
      case "d", "day", "days" -> Duration.ofDays(1);
      case "w", "week", "weeks" -> Duration.ofDays(7);
      default -> Duration.ZERO;
    };
  }

  /** Returns the bytes of a size unit; zero if it is unknown. */
  private static long sizeUnit(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "", "b" -> 1;
      case "k", "kb" -> 1_000;
      case "m", "mb" -> 1_000_000;
      case "g", "gb" -> 1_000_000_000;
      case "t", "tb" -> 1_000_000_000_000L;
      case "ki", "kib" -> 1L << 10;
      case "mi", "mib" -> 1L << 20;
      case "gi", "gib" -> 1L << 30;
      case "ti", "tib" -> 1L << 40;
      default -> 0;
    };
  }
}
