package dev.millrace.settings;

import dev.millrace.internal.NumberRange;
import dev.millrace.model.Operation;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bson.BsonTimestamp;

/** Parses the values of settings. Each parser returns empty for an invalid text. */
public final class Values {
  public static final String DURATION = "a duration such as 300ms, 10s, 5m or PT10S";
  public static final String BYTES = "a size such as 512KiB, 32MiB or 1GB";
  public static final String PORT = "a port number from 0 to 65535 (0 selects a free port)";
  public static final String NAME = "a name of lower-case letters a-z, digits, - and _";
  public static final String OPERATION =
      "one or more of "
          + Arrays.stream(Operation.values())
              .map(Operation::wireName)
              .collect(Collectors.joining(", "));
  public static final String TIME = "a time such as 2026-01-01T00:00:00Z, or Unix time in seconds";

  /**
   * Describes a valid path in error messages. It mentions the locale, because in the locale C, Java
   * allows only ASCII in file names.
   */
  public static final String PATH =
      "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
          ? "a path"
          : "a path (if it contains letters such as é, set LC_ALL=C.UTF-8)";

  public static final String TRUTH = "true or false";
  public static final String TOKEN =
      "a token of visible ASCII characters without spaces, because it is sent in an HTTP header";

  /**
   * Matches white space at both ends of a text. The look-behind keeps the time linear for long runs
   * of spaces inside a text.
   */
  private static final Pattern AROUND =
      Pattern.compile(
          "^[\\s\\u00A0\\u202F\\u200B\\uFEFF]+|(?<![\\s\\u00A0\\u202F\\u200B\\uFEFF])[\\s\\u00A0\\u202F\\u200B\\uFEFF]++$");

  private static final Pattern NAME_PATTERN = Pattern.compile("[a-z0-9_-]+");
  private static final Pattern SIMPLE_NAME = Pattern.compile("[^\\s.*>/\\\\\\p{Cntrl}]+");

  private Values() {}

  /** Removes white space at both ends, including non-breaking and zero-width spaces. */
  public static String stripped(String text) {
    return AROUND.matcher(text).replaceAll("");
  }

  /** Parses a path; empty if it is not valid on this system. */
  public static Optional<Path> path(String text) {
    try {
      return Optional.of(text).filter(t -> !t.isBlank()).map(Path::of);
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  /** Accepts a valid name of a MongoDB database. */
  public static Optional<String> database(String text) {
    return Optional.of(text).filter(it -> it.matches("[^/\\\\. \"$*<>:|?]+"));
  }

  public static Optional<Duration> duration(String text) {
    return Quantities.duration(text);
  }

  /** Parses a number of bytes, with or without a unit. */
  public static Optional<Long> bytes(String text) {
    return Quantities.bytes(text);
  }

  public static Optional<Integer> integer(String text, int from, int to) {
    return CoreSchema.wholeNumber(text, from, to).map(Long::intValue);
  }

  /** As {@link #integer}. The JSON Schema shows the limits of a key that has this parser. */
  public static Function<String, Optional<Integer>> between(int from, int to) {
    return new NumberRange(from, to, text -> integer(text, from, to));
  }

  public static Function<String, Optional<Integer>> ports() {
    return between(0, 65_535);
  }

  public static Optional<String> name(String text) {
    return Optional.of(text).filter(t -> NAME_PATTERN.matcher(t).matches());
  }

  /** Accepts a name without white space, dots, slashes, {@code *} and {@code >}. */
  public static Optional<String> simpleName(String text) {
    return Optional.of(text).filter(t -> SIMPLE_NAME.matcher(t).matches());
  }

  public static Optional<Boolean> truth(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> Optional.of(true);
      case "false", "no", "off" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  public static Optional<Secret> token(String text) {
    return Optional.of(text).filter(t -> t.matches("[!-~]+")).map(Secret::new);
  }

  public static Optional<Operation> operation(String text) {
    return Operation.named(text);
  }

  /**
   * Parses an ISO time with a zone, or Unix seconds. Returns the first cluster time of that second.
   */
  public static Optional<BsonTimestamp> time(String text) {
    Optional<Long> seconds =
        text.matches("\\d{1,10}") ? Optional.of(Long.valueOf(text)) : isoSeconds(text);
    // Increments begin at 1, and the server treats the time 0 as missing.
    return seconds
        .filter(s -> s > 0 && s <= 0xFFFF_FFFFL)
        .map(s -> new BsonTimestamp((int) (long) s, 1));
  }

  private static Optional<Long> isoSeconds(String text) {
    try {
      return Optional.of(OffsetDateTime.parse(text).toEpochSecond());
    } catch (DateTimeParseException notWithOffset) {
      try {
        return Optional.of(Instant.parse(text).getEpochSecond());
      } catch (DateTimeParseException notIso) {
        return Optional.empty();
      }
    }
  }

  /** Splits a text at commas, trims the parts, and drops empty ones. */
  public static List<String> list(String text) {
    return Arrays.stream(text.split(","))
        .map(String::strip)
        .filter(part -> !part.isEmpty())
        .toList();
  }
}
