package dev.millrace.owner.internal;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The collections that the scope of a checkpoint names. The scope has the form {@code RULES
 * DATABASE/PATTERN,PATTERN/…}. Collections that it leaves out of a pattern are ignored here.
 */
record FollowedCollections(List<Pattern> patterns) {
  private static final String ANY = "*";

  record Pattern(String database, String collection) {
    private boolean meets(Pattern other) {
      return NamePattern.meet(database, other.database)
          && NamePattern.meet(collection, other.collection);
    }
  }

  /** A scope that is unknown may have any collection. */
  static FollowedCollections in(String scope) {
    String[] parts = partsOf(scope);
    if (parts.length < 2) {
      return new FollowedCollections(List.of(new Pattern(ANY, ANY)));
    }
    return new FollowedCollections(
        Stream.of(parts[1].split(",", -1)).map(it -> pattern(parts[0], it)).toList());
  }

  /** As {@link #includes}, without the collections that the scope leaves out. */
  static Predicate<Namespace> exactlyIn(String scope) {
    FollowedCollections named = in(scope);
    FollowedCollections leftOut = leftOutOf(scope);
    return it -> named.includes(it) && !leftOut.includes(it);
  }

  private static FollowedCollections leftOutOf(String scope) {
    String[] parts = partsOf(scope);
    return new FollowedCollections(
        parts.length > 2 && parts[2].startsWith("-")
            ? Stream.of(parts[2].substring(1).split(",-")).map(it -> pattern(parts[0], it)).toList()
            : List.of());
  }

  /** Whether the first scope is known to include every collection that the second includes. */
  static boolean covers(String scope, String other) {
    FollowedCollections named = in(scope);
    FollowedCollections its = in(other);
    FollowedCollections itsLeftOut = leftOutOf(other);
    return its.patterns.stream().allMatch(named::covers)
        && leftOutOf(scope).patterns.stream()
            .allMatch(it -> itsLeftOut.covers(it) || its.patterns.stream().noneMatch(it::meets));
  }

  /** Only a wildcard matches the text of a wildcard, so a pattern can stand for all its names. */
  private boolean covers(Pattern pattern) {
    return includes(new Namespace(pattern.database(), pattern.collection()));
  }

  /** Returns the collections; empty if a pattern has a wildcard. */
  Optional<List<Namespace>> names() {
    List<Namespace> names =
        patterns.stream().map(it -> new Namespace(it.database(), it.collection())).toList();
    return Optional.of(names)
        .filter(all -> all.stream().noneMatch(it -> NamePattern.isPattern(it.toString())));
  }

  /** Returns the scope without its rules. The other methods accept the result as a scope. */
  static String textIn(String scope) {
    return scope.substring(Writer.rulesIn(scope).length()).strip();
  }

  private static String[] partsOf(String scope) {
    return textIn(scope).split("/", -1);
  }

  /** In the scope of a whole deployment, each pattern begins with its database. */
  private static Pattern pattern(String database, String text) {
    int dot = text.indexOf('.');
    return database.equals(ANY) && dot > 0
        ? new Pattern(text.substring(0, dot), text.substring(dot + 1))
        : new Pattern(database, text);
  }

  boolean includes(Namespace name) {
    return patterns.stream()
        .anyMatch(it ->
            NamePattern.matches(it.database(), name.database())
                && NamePattern.matches(it.collection(), name.collection()));
  }

  boolean sharesCollectionWith(FollowedCollections other) {
    return patterns.stream().anyMatch(it -> other.patterns.stream().anyMatch(it::meets));
  }

  boolean sharesDatabaseWith(FollowedCollections other) {
    return other.patterns.stream()
        .map(it -> new Pattern(it.database(), ANY))
        .anyMatch(database -> patterns.stream().anyMatch(database::meets));
  }

  /** Names the first collections, for messages. */
  String description() {
    int shown = 3;
    return patterns.stream()
        .limit(shown)
        .map(it -> it.database() + "." + it.collection())
        .collect(Collectors.joining(", ", "", patterns.size() > shown ? " and more" : ""));
  }
}
