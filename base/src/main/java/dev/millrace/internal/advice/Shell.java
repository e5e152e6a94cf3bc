package dev.millrace.internal.advice;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Quotes the arguments of advised commands for a POSIX shell or fish. */
public final class Shell {
  private static final Pattern PLAIN_WORD = Pattern.compile("[\\w./:,=+-]+");
  private static final Pattern PLAIN_NAME = Pattern.compile("\\w[-\\w.=]*");

  private Shell() {}

  /** Quotes a path, an address or an option, if a shell could change it. */
  public static String word(String word) {
    return PLAIN_WORD.matcher(word).matches() ? word : quoted(word);
  }

  /** Quotes the name of a collection or field, also if it only looks like a path or a list. */
  public static String name(String name) {
    return PLAIN_NAME.matcher(name).matches() ? name : quoted(name);
  }

  /**
   * Quotes the text, whatever it contains. {@link Unprintable} characters need {@code $'…'}, which
   * Bash and Zsh know, and fish rejects.
   */
  public static String quoted(String text) {
    return "'" + Unprintable.replace(text.replace("'", "'\\''"), Shell::betweenQuotes) + "'";
  }

  private static String betweenQuotes(int character) {
    StringBuilder escapes = new StringBuilder("'$'");
    for (byte each : Character.toString(character).getBytes(StandardCharsets.UTF_8)) {
      escapes.append("\\%03o".formatted(each & 0xFF));
    }
    return escapes.append("''").toString();
  }
}
