package dev.millrace.internal.advice;

import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the characters of a name that do not reach the user as they are. The terminal and the log
 * replace control characters and line breaks. And a backtick before the program's name begins a
 * {@link Command}, to which Millrace adds arguments. A printed command must escape these
 * characters, or it would act on another name.
 */
public final class Unprintable {
  private static final Pattern CHARACTER =
      Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]|`(?=" + Command.PROGRAM + " )");

  private Unprintable() {}

  public static boolean isIn(String text) {
    return CHARACTER.matcher(text).find();
  }

  /** Replaces each such character with the escape for its code. */
  static String replace(String text, IntFunction<String> escape) {
    return CHARACTER
        .matcher(text)
        .replaceAll(it -> Matcher.quoteReplacement(escape.apply(it.group().charAt(0))));
  }

  /** Escapes them as JSON and JavaScript do. */
  public static String escaped(String text) {
    return replace(text, "\\u%04X"::formatted);
  }
}
