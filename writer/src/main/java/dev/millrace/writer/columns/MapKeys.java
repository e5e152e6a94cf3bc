package dev.millrace.writer.columns;

import java.util.regex.Pattern;

/**
 * Recognizes field names that are really data, such as ids or dates. An object with such names is
 * used as a map, and has no fixed set of fields.
 */
public final class MapKeys {
  /** A number, a date, an ObjectId, a UUID or an e-mail address. */
  private static final Pattern VALUE_AS_KEY =
      Pattern.compile("\\d[-\\d:./TZ]*|[-\\p{XDigit}]{24,}|[^@]+@[^@]+");

  private static final Pattern POSSIBLE_ID = Pattern.compile("[-\\w]{8,}");

  /** One word of a key, or a run of digits: {@code userID42} has user, ID and 42. */
  private static final Pattern WORD = Pattern.compile("[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\\d+");

  /**
   * A key looks random if its words (see {@code WORD}) have at most this many characters on
   * average. An id such as xK3pQz7LmA splits into very short words, and a name such as createdAt
   * into longer ones.
   */
  private static final double RANDOM_WORD_LENGTH = 2.5;

  private MapKeys() {}

  /** Whether the key looks like a number, a date, an ObjectId, a UUID or an e-mail address. */
  public static boolean looksLikeValue(String key) {
    return VALUE_AS_KEY.matcher(key).matches();
  }

  /**
   * Whether the name looks like a generated id. An ordinary name can look so by chance, so callers
   * should treat an object as a map only if it has several such names.
   */
  public static boolean looksRandom(String key) {
    return POSSIBLE_ID.matcher(key).matches()
        && WORD.matcher(key).results().count() * RANDOM_WORD_LENGTH >= key.length();
  }
}
