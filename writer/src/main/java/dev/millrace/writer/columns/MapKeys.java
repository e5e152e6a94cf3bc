package dev.millrace.writer.columns;

import dev.millrace.internal.Unlisted;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Recognizes field names that are really data, such as ids or dates. An object with such names is
 * used as a map, and has no fixed set of fields.
 */
@Unlisted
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

  /** Up to this many fields inside an object cost little as columns, however rare they are. */
  public static final int FEW = 100;

  /** A key is rare if at most one in this many objects has it. */
  private static final int RARE = 10;

  /** Keys recur if each of them is, on average, in this many objects. */
  private static final int RECURRING = 5;

  /** Days and times never stop coming, and an e-mail address must not become a column's name. */
  private static final Pattern NO_FIXED_KEY =
      Pattern.compile("(?s)\\d[-\\d:./TZ]{7,}(?<!\\d{24})|.*@.*");

  private MapKeys() {}

  /**
   * The keys of some objects that are values of the same field.
   *
   * @param counts how often each key occurs
   */
  public record Usage(Map<String, Integer> counts, int objects) {
    /** Whether most keys look like generated ids, or are many and rare. */
    public boolean isScattered() {
      return (counts.size() > 2 && isMostly(MapKeys::looksRandom))
          || (counts.size() > FEW
              && isMostly(key -> (long) counts.getOrDefault(key, 0) * RARE <= objects));
    }

    /**
     * Whether the same keys recur, such as the sizes in a stock. If too few objects show that,
     * short numbers are expected to.
     */
    public boolean isFixed() {
      boolean recur =
          counts.values().stream().mapToLong(it -> it).sum() >= (long) RECURRING * counts.size()
              || (objects < RARE
                  && counts.keySet().stream().allMatch(it -> it.matches("\\d{1,4}")));
      return recur && counts.keySet().stream().noneMatch(NO_FIXED_KEY.asMatchPredicate());
    }

    /** Whether the condition holds for most occurrences of keys. */
    public boolean isMostly(Predicate<String> condition) {
      return counts.entrySet().stream()
              .mapToLong(it -> (condition.test(it.getKey()) ? 1L : -1L) * it.getValue())
              .sum()
          > 0;
    }
  }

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
