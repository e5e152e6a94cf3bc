package dev.millrace.checkpoint.internal.scope;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The collections that some patterns of a {@link StoredScope} match. */
public record FollowedCollections(List<Pattern> patterns) {
  private static final String ANY = "*";

  public record Pattern(String database, String collection) {
    private boolean meets(Pattern other) {
      return NamePattern.meet(database, other.database)
          && NamePattern.meet(collection, other.collection);
    }
  }

  /** Only a wildcard matches the text of a wildcard, so a pattern can stand for all its names. */
  boolean covers(Pattern pattern) {
    return includes(new Namespace(pattern.database(), pattern.collection()));
  }

  /** Returns the collections; empty if a pattern has a wildcard. */
  public Optional<List<Namespace>> names() {
    List<Namespace> names =
        patterns.stream().map(it -> new Namespace(it.database(), it.collection())).toList();
    return Optional.of(names)
        .filter(all -> all.stream().noneMatch(it -> NamePattern.isPattern(it.toString())));
  }

  public boolean includes(Namespace name) {
    return patterns.stream()
        .anyMatch(it ->
            NamePattern.matches(it.database(), name.database())
                && NamePattern.matches(it.collection(), name.collection()));
  }

  boolean meets(Pattern pattern) {
    return patterns.stream().anyMatch(pattern::meets);
  }

  public boolean sharesCollectionWith(FollowedCollections other) {
    return patterns.stream().anyMatch(other::meets);
  }

  public boolean sharesDatabaseWith(FollowedCollections other) {
    return other.patterns.stream().map(it -> new Pattern(it.database(), ANY)).anyMatch(this::meets);
  }

  /** Names the first collections, for messages. */
  public String description() {
    int shown = 3;
    return patterns.stream()
        .limit(shown)
        .map(it -> it.database() + "." + it.collection())
        .collect(Collectors.joining(", ", "", patterns.size() > shown ? " and more" : ""));
  }
}
