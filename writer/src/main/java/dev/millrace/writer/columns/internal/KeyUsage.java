package dev.millrace.writer.columns.internal;

import dev.millrace.writer.columns.MapKeys;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The keys of some objects that are values of the same field.
 *
 * @param counts how often each key occurs
 */
public record KeyUsage(Map<String, Integer> counts, int objects) {
  /** Up to this many fields inside an object cost little as columns, however rare they are. */
  public static final int FEW = 100;

  /** A key is rare if at most one in this many objects has it. */
  private static final int RARE = 10;

  /** Keys recur if each of them is, on average, in this many objects. */
  private static final int RECURRING = 5;

  /** Days and times never stop coming, and an e-mail address must not become a column's name. */
  private static final Pattern NO_FIXED_KEY =
      Pattern.compile("(?s)\\d[-\\d:./TZ]{7,}(?<!\\d{24})|.*@.*");

  /** Whether most keys look like generated ids, or are many and rare. */
  public boolean isScattered() {
    return isScattered(MapKeys::looksRandom);
  }

  /** As {@link #isScattered()}, with another test for generated ids. */
  public boolean isScattered(Predicate<String> looksRandom) {
    return (counts.size() > 2 && isMostly(looksRandom))
        || (counts.size() > FEW
            && isMostly(key -> (long) counts.getOrDefault(key, 0) * RARE <= objects));
  }

  /**
   * Whether the same keys recur, such as the sizes in a stock. If too few objects show that, short
   * numbers are expected to.
   */
  public boolean isFixed() {
    boolean recur =
        counts.values().stream().mapToLong(it -> it).sum() >= (long) RECURRING * counts.size()
            || (objects < RARE && counts.keySet().stream().allMatch(it -> it.matches("\\d{1,4}")));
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
