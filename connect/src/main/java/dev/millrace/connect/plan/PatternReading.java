package dev.millrace.connect.plan;

import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The reading of Debezium's include and exclude lists as case-sensitive name patterns. Releases up
 * to 1.2 had only this one, so a connector that they have run keeps it until its lists are edited.
 *
 * @param fingerprint changes with each edit of the lists
 * @param source what the connector reads with these patterns
 * @param listed the patterns of the lists, for the whole deployment
 * @param matched {@code listed}, narrowed to the collections that {@code cursor.pipeline} names
 */
public record PatternReading(
    String fingerprint, MongoSourceOptions source, Scope listed, Optional<Scope> matched) {
  /**
   * Whether these lists can have led to the stored scope of a catch-all task. That scope also
   * removes the collections of other tasks.
   */
  public boolean explains(Scope stored) {
    return Stream.concat(Stream.of(source.scope(), listed), matched.stream())
        .anyMatch(it ->
            Objects.equals(it.database(), stored.database())
                && haveSamePatterns(it, stored)
                && stored.removed().containsAll(it.removed()));
  }

  /**
   * Widens {@code stored} to the patterns of {@link #listed} if it has exactly those of {@link
   * #matched}. Earlier versions of Millrace stored the narrow scope. If the other listed
   * collections counted as new, an upgrade would publish their documents.
   */
  public Scope widened(Scope stored) {
    return stored.database() == null
            && matched.filter(it -> haveSamePatterns(it, stored)).isPresent()
        ? new Scope(null, listed.patterns(), stored.own(), stored.removed())
        : stored;
  }

  /** A reordered list has the same fingerprint, so the stored scope can have the former order. */
  private static boolean haveSamePatterns(Scope one, Scope other) {
    return Set.copyOf(one.patterns()).equals(Set.copyOf(other.patterns()));
  }
}
