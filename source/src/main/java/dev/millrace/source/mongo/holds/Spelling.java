package dev.millrace.source.mongo.holds;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Nearest;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Decides whether a name in a rule is evidently meant as another one: the two differ only by letter
 * case, separators, or one <em>slip</em>. A slip adds, omits or replaces a character, or swaps two
 * neighbours.
 */
final class Spelling {
  private static final Pattern SEPARATOR = Pattern.compile("[-_. ]");

  /** Any two words that are shorter would be one slip apart. */
  private static final int SHORTEST_WITH_SLIP = 3;

  /** A pattern matches many names, so its slip needs more letters to be evident. */
  private static final int SHORTEST_PREFIX_WITH_SLIP = 6;

  private Spelling() {}

  static boolean resembles(String written, String name) {
    String plain = plain(written);
    return plain.length() < SHORTEST_WITH_SLIP
        ? plain.equals(plain(name))
        : isWithinOneSlip(plain, plain(name));
  }

  /** Whether a longer name that begins with this one can resemble the written name. */
  static boolean resemblesBeginning(String written, String beginning) {
    return hasBeginningWithinOneSlip(plain(written), plain(beginning), "");
  }

  /**
   * As {@link #resembles}, for the name or the pattern of collections. A pattern keeps its
   * separators, or {@code temp_*} would be taken to mean {@code templates}.
   */
  static boolean resemblesCollection(String written, String name) {
    if (!NamePattern.isPattern(written)) {
      return resembles(written, name);
    }
    String pattern = withOneSeparator(written);
    String text = withOneSeparator(name);
    String prefix = pattern.substring(0, pattern.indexOf('*'));
    return NamePattern.matches(pattern, text)
        || (pattern.equals(prefix + "*")
            && prefix.length() >= SHORTEST_PREFIX_WITH_SLIP
            && hasBeginningWithinOneSlip(text, prefix, prefix.substring(prefix.length() - 1)));
  }

  static boolean matchesInAnyCase(String pattern, String name) {
    return NamePattern.matches(pattern.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT));
  }

  private static boolean hasBeginningWithinOneSlip(String text, String word, String ending) {
    for (int end = Math.max(0, word.length() - 1);
        end <= Math.min(text.length(), word.length() + 1);
        end++) {
      String beginning = text.substring(0, end);
      if (beginning.endsWith(ending) && isWithinOneSlip(beginning, word)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isWithinOneSlip(String one, String other) {
    return Math.abs(one.length() - other.length()) <= 1 && Nearest.distance(one, other) <= 1;
  }

  private static String plain(String name) {
    return SEPARATOR.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("");
  }

  private static String withOneSeparator(String name) {
    return SEPARATOR.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("_");
  }
}
