package dev.millrace.connect.debezium;

import dev.millrace.model.NamePattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Converts Debezium's lists of databases and collections from regular expressions to name patterns,
 * in which {@code *} matches any text.
 */
final class NameList {
  private static final Pattern COMMA = Pattern.compile(",");
  private static final String NOT_LITERAL = "[]{}+?^$|()\\";

  private NameList() {}

  /**
   * Parses a comma-separated list.
   *
   * @param literal whether the entries are plain names
   * @throws IllegalArgumentException if name patterns cannot express an entry
   */
  static List<String> of(String list, boolean literal) {
    List<String> names = new ArrayList<>();
    for (String each : COMMA.split(list)) {
      if (!each.isBlank()) {
        expand(each.strip(), literal, names);
      }
    }
    return names;
  }

  /** Like {@link #of}, for patterns of the form {@code database.collection}. */
  static List<String> collections(String list, boolean literal) {
    List<String> names = new ArrayList<>();
    for (String name : of(list, literal)) {
      if (name.contains(".")) {
        names.add(name);
      } else if (!NamePattern.isPattern(name)) {
        throw new IllegalArgumentException(
            "\"" + name + "\" is not of the form database.collection");
      } else {
        // The pattern has no dot, so any of its stars may match the dot after the database.
        for (int at = name.indexOf('*'); at >= 0; at = name.indexOf('*', at + 1)) {
          names.add(name.substring(0, at) + "*.*" + name.substring(at + 1));
        }
      }
    }
    return names;
  }

  /** Converts {@code database.collection} patterns to collection patterns for one database. */
  static List<String> within(String database, Collection<String> patterns) {
    List<String> names = new ArrayList<>();
    for (String pattern : patterns) {
      for (int end = 1; end <= pattern.length(); end++) {
        String head = pattern.substring(0, end);
        if (NamePattern.matches(head, database + ".")) {
          // A star can also match the start of the collection's name.
          names.add(pattern.substring(head.endsWith("*") ? end - 1 : end));
        }
      }
    }
    return names.contains("*") ? List.of("*") : names.stream().distinct().toList();
  }

  private static void expand(String text, boolean literal, List<String> names) {
    int open = text.indexOf('(');
    int close = text.indexOf(')', open);
    if (literal) {
      if (NamePattern.isPattern(text)) {
        throw new IllegalArgumentException("the name \"" + text + "\" has a *");
      }
      names.add(text);
    } else if (open >= 0 && close > open && (open == 0 || text.charAt(open - 1) != '\\')) {
      for (String part : text.substring(open + 1, close).split("\\|", -1)) {
        expand(text.substring(0, open) + part + text.substring(close + 1), false, names);
      }
    } else {
      names.add(name(text));
    }
  }

  private static String name(String expression) {
    String text =
        expression
            .replaceAll("^\\^|\\$$", "")
            .replaceAll("\\[.]|\\\\\\.", "\0")
            .replaceAll("\\.[*+]", "*")
            .replaceAll("\\\\([^a-zA-Z0-9])", "$1");
    String name = text.replace('\0', '.');
    if (name.chars().anyMatch(c -> NOT_LITERAL.indexOf(c) >= 0)) {
      throw new IllegalArgumentException(
          "\""
              + expression
              + "\" is a regular expression that Millrace cannot follow."
              + " List the names; in them .* may stand for any text");
    }
    return name;
  }
}
