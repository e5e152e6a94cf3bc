package dev.millrace.targets.opensearch.mapping;

import java.util.regex.Pattern;

/**
 * Tells long text that users search by its words from long text that they look up as a whole, such
 * as an address or a token. A keyword of the former would only double the index.
 */
final class Prose {
  /** Prose has a word break at least once in this many characters, on average. */
  private static final int LONGEST_USUAL_WORD = 20;

  /** Thai is the first of the scripts that are written without spaces. */
  private static final char FIRST_WITHOUT_SPACES = '\u0E00';

  private static final Pattern ADDRESS = Pattern.compile("[-+.\\w]++://\\S*+");

  private Prose() {}

  /** Whether the text consists of words, and is too long for a short keyword. */
  static boolean isLong(String text) {
    if (text.length() <= FieldType.SHORT_KEYWORD_CHARACTERS) {
      return false;
    }
    // Most prose is recognized before its end.
    int needed = Math.min(text.length(), FieldType.MAX_TERM_CHARACTERS) / LONGEST_USUAL_WORD;
    for (int i = 0; i < text.length() && needed > 0; i++) {
      if (text.charAt(i) <= ' ' || text.charAt(i) >= FIRST_WITHOUT_SPACES) {
        needed--;
      }
    }
    return needed == 0 && !ADDRESS.matcher(text).matches();
  }
}
