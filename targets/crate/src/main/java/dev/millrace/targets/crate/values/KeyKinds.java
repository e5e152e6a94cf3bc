package dev.millrace.targets.crate.values;

import dev.millrace.writer.columns.MapKeys;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells ids from other keys of an object. CrateDB computes wrong sums inside a map without an
 * error, so fewer keys count as ids here than in {@link MapKeys}.
 */
public final class KeyKinds {
  /** An ObjectId, a UUID or an e-mail address. */
  private static final Pattern ID = Pattern.compile("[-\\p{XDigit}]{24,}|[^@]+@[^@]+");

  private static final Pattern LONG_NUMBER = Pattern.compile("\\d{15,}");

  /** One word with a number after or before it, such as {@code pm10}, {@code Q1} or {@code 5m}. */
  private static final Pattern WORD_AND_NUMBER =
      Pattern.compile("(?:[A-Z]?[a-z]*|[A-Z]+)\\d*|\\d+(?:[a-z]+|[A-Z]+)");

  /** Words of several letters, and numbers, such as {@code pm25Avg}. */
  private static final Pattern WHOLE_WORDS = Pattern.compile("(?:[a-zA-Z][a-z]++|\\d++)++");

  private KeyKinds() {}

  /** Whether the key is a generated id or an e-mail address, and not a date, number or name. */
  public static boolean isId(String key) {
    return ID.matcher(key).matches() || looksRandom(key);
  }

  /** Whether the key has more digits than a date or a time in milliseconds, as numeric ids do. */
  static boolean isLongNumber(String key) {
    return LONG_NUMBER.matcher(key).matches();
  }

  /**
   * As {@link MapKeys#looksRandom}, but false for a name of short parts, such as {@code pm2_5_atm}.
   */
  public static boolean looksRandom(String key) {
    return MapKeys.looksRandom(key) && !Stream.of(key.split("[-_]")).allMatch(KeyKinds::isReadable);
  }

  private static boolean isReadable(String part) {
    return WORD_AND_NUMBER.matcher(part).matches() || WHOLE_WORDS.matcher(part).matches();
  }
}
