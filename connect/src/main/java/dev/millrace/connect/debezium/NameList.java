package dev.millrace.connect.debezium;

import dev.millrace.model.NamePattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads Debezium's lists of databases and collections, which are regular expressions, as names in
 * which {@code *} stands for any text.
 */
final class NameList {
  private static final Pattern COMMA = Pattern.compile(",");
  private static final String NOT_LITERAL = "[]{}+?^$|()\\";

  private NameList() {}

  /**
   * @param literal whether they are plain names
   * @throws IllegalArgumentException if an expression says more than names can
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

  /** As {@link #of}, of collections: each a database's name, a dot, and a collection's. */
  static List<String> collections(String list, boolean literal) {
    List<String> names = new ArrayList<>();
    for (String name : of(list, literal)) {
      if (name.contains(".")) {
        names.add(name);
      } else if (!NamePattern.isPattern(name)) {
        throw new IllegalArgumentException(
            "\"" + name + "\" is not of the form database.collection");
      } else {
        // The dot is in the text that one of them stands for.
        for (int at = name.indexOf('*'); at >= 0; at = name.indexOf('*', at + 1)) {
          names.add(name.substring(0, at) + "*.*" + name.substring(at + 1));
        }
      }
    }
    return names;
  }

  /** What patterns of the form {@code database.collection} match in one database, without it. */
  static List<String> within(String database, Collection<String> patterns) {
    List<String> names = new ArrayList<>();
    for (String pattern : patterns) {
      for (int end = 1; end <= pattern.length(); end++) {
        String head = pattern.substring(0, end);
        if (NamePattern.matches(head, database + ".")) {
          // A star can go on into the name of the collection.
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
