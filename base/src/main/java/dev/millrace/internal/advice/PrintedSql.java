package dev.millrace.internal.advice;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares SQL, or a part of it, for a message. Each method changes only the quoted names and texts
 * that have an {@link Unprintable} character.
 */
public final class PrintedSql {
  public static final String PLACEHOLDER = "<unprintable name>";

  private static final Pattern QUOTED = Pattern.compile("(?:\"[^\"]*+\")++|(?:'[^']*+')++");

  private PrintedSql() {}

  /** Uses the Unicode escapes of the SQL standard: {@code U&"a\0009"}. */
  public static String withEscapes(String sql) {
    return replace(
        sql, it -> "U&" + Unprintable.replace(it.replace("\\", "\\\\"), "\\%04X"::formatted));
  }

  /**
   * For a database that has no escapes. The placeholder is a syntax error, so the statement cannot
   * act on another table.
   */
  public static String withPlaceholders(String sql) {
    return replace(sql, it -> PLACEHOLDER);
  }

  private static String replace(String sql, UnaryOperator<String> replacement) {
    return QUOTED
        .matcher(sql)
        .replaceAll(it ->
            Matcher.quoteReplacement(
                Unprintable.isIn(it.group()) ? replacement.apply(it.group()) : it.group()));
  }
}
