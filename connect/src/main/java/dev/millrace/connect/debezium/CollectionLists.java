package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.Values;
import dev.millrace.model.NamePattern;
import dev.millrace.source.internal.NameExpressions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.table.RowKey;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the keys that select collections, as Debezium's class {@code Filters} does. */
final class CollectionLists {
  static final String DATABASES = "database.include.list";
  static final String EXCLUDED_DATABASES = "database.exclude.list";
  static final String COLLECTIONS = "collection.include.list";
  static final String EXCLUDED_COLLECTIONS = "collection.exclude.list";
  static final String MATCH_MODE = "filters.match.mode";
  static final String SCOPE = "capture.scope";
  static final String TARGET = "capture.target";

  /** An entry ends at a comma without a backslash. */
  private static final Pattern ENTRY = Pattern.compile("(?:[^,\\\\]|\\\\.?)++");

  private CollectionLists() {}

  /**
   * Returns the selected collections.
   *
   * @throws InvalidKeyException if an entry is invalid
   */
  static Scope scope(Values values) {
    String target = target(values);
    List<String> patterns =
        target.isEmpty() ? List.of() : List.of(target.contains(".") ? target : target + ".*");
    return ListPatterns.inTarget(values, new Scope(null, patterns, Set.of()))
        .selecting(
            new NameExpressions(
                entries(values, DATABASES),
                entries(values, EXCLUDED_DATABASES),
                entries(values, COLLECTIONS),
                entries(values, EXCLUDED_COLLECTIONS)));
  }

  /** Returns the database or collection that the connector is limited to; empty for none. */
  static String target(Values values) {
    return values.text(SCOPE).equals("deployment") ? "" : values.text(TARGET);
  }

  static boolean areLiteral(Values values) {
    return values.text(MATCH_MODE).equals("literal");
  }

  /** Returns a text that changes with each edit of the lists. */
  static String fingerprint(Values values) {
    return RowKey.sha256(
        Stream.of(DATABASES, EXCLUDED_DATABASES, COLLECTIONS, EXCLUDED_COLLECTIONS, MATCH_MODE)
            .map(values::text)
            .collect(Collectors.joining("\n")));
  }

  private static List<String> entries(Values values, String key) {
    boolean ofCollections = key.equals(COLLECTIONS) || key.equals(EXCLUDED_COLLECTIONS);
    return values.parsed(key, list -> expressions(list, areLiteral(values), ofCollections));
  }

  /**
   * Returns a regular expression for each entry of a list.
   *
   * @throws IllegalArgumentException with advice, if an entry is invalid
   */
  static List<String> expressions(String list, boolean literal, boolean ofCollections) {
    List<String> entries =
        ENTRY
            .matcher(list)
            .results()
            .map(it -> it.group().strip().replace("\\,", ","))
            .filter(it -> !it.isEmpty())
            .toList();
    for (String entry : entries) {
      if (ofCollections && entry.matches("[\\w-]+")) {
        throw new IllegalArgumentException(
            "\"" + entry + "\" is not of the form database.collection");
      }
    }
    return entries.stream()
        .map(it -> literal ? it.replaceAll("\\p{Punct}", "\\\\$0") : checked(it))
        .toList();
  }

  private static String checked(String entry) {
    try {
      // Debezium refuses a leading star, but releases up to 1.2 took it for any text.
      return Pattern.compile(
              entry.startsWith("*")
                  ? NameList.of(entry, false).stream()
                      .map(NamePattern::regex)
                      .collect(Collectors.joining("|"))
                  : entry)
          .pattern();
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "\"%s\" is no regular expression (%s). Put a backslash before a comma or bracket that belongs to a name"
              .formatted(entry, e.getDescription()),
          e);
    }
  }
}
