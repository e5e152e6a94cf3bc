package dev.millrace.writer.columns;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the texts that programs and people write in place of a missing value of any type. */
public final class PlaceholderTexts {
  /** Without the characters that are neither letters nor digits, so that "#N/A" and "-" count. */
  private static final Set<String> WORDS =
      Set.of(
          "",
          "na",
          "nan",
          "nil",
          "none",
          "null",
          "undefined",
          "unknown",
          "missing",
          "empty",
          "tbd",
          "tba");

  private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]");
  private static final int LONGEST = 20;

  private PlaceholderTexts() {}

  public static boolean isOne(String text) {
    return text.length() <= LONGEST
        && WORDS.contains(PUNCTUATION.matcher(text).replaceAll("").toLowerCase(Locale.ROOT));
  }
}
