package dev.millrace.tap;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The patterns of Python's {@code fnmatch}, in which Meltano's rules are written. */
final class ShellPattern {
  /** A class of characters, such as {@code [!a-z]}, or any one character. */
  private static final Pattern TOKEN = Pattern.compile("\\[(!?+)(.[^]]*)]|.", Pattern.DOTALL);

  private static final Pattern RANGE = Pattern.compile("(.)(?:-(.))?", Pattern.DOTALL);

  private ShellPattern() {}

  static Pattern of(String pattern) {
    StringBuilder regex = new StringBuilder();
    for (Matcher token = TOKEN.matcher(pattern); token.find(); ) {
      regex.append(
          switch (token.group()) {
            case "*" -> ".*";
            case "?" -> ".";
            case String one when token.group(2) == null -> Pattern.quote(one);
            default ->
                (token.group(1).isEmpty() ? "(?=%s)." : "(?!%s).").formatted(anyOf(token.group(2)));
          });
    }
    return Pattern.compile(regex.toString(), Pattern.DOTALL);
  }

  /** A reversed range matches nothing. */
  private static String anyOf(String characters) {
    StringBuilder choices = new StringBuilder("(?!)");
    for (Matcher range = RANGE.matcher(characters); range.find(); ) {
      int first = range.group(1).codePointAt(0);
      int last = range.group(2) == null ? first : range.group(2).codePointAt(0);
      if (first <= last) {
        choices.append("|[\\x{%x}-\\x{%x}]".formatted(first, last));
      }
    }
    return choices.toString();
  }
}
