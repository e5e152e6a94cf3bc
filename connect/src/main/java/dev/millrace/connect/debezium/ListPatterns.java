package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.EventMatch;
import dev.millrace.connect.changeover.InvalidKeyException;
import dev.millrace.connect.changeover.Values;
import dev.millrace.model.NamePattern;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigException;

/**
 * Converts Debezium's lists to the scopes of a {@link dev.millrace.connect.plan.PatternReading}.
 */
final class ListPatterns {
  private ListPatterns() {}

  static Scope scope(Values values) {
    boolean literal = CollectionLists.areLiteral(values);
    List<String> databases = names(values, CollectionLists.DATABASES, literal, false);
    List<String> collections = names(values, CollectionLists.COLLECTIONS, literal, true);
    String target = CollectionLists.target(values);
    if (!target.isEmpty()) {
      String whole = target.contains(".") ? target : target + ".*";
      collections = collections.isEmpty() ? List.of(whole) : intersect(collections, List.of(whole));
    }
    if (!databases.isEmpty()) {
      List<String> whole = databases.stream().map(name -> name + ".*").toList();
      collections = collections.isEmpty() ? whole : intersect(collections, whole);
    }

    Set<String> removed =
        new TreeSet<>(names(values, CollectionLists.EXCLUDED_COLLECTIONS, literal, true));
    names(values, CollectionLists.EXCLUDED_DATABASES, literal, false)
        .forEach(name -> removed.add(name + ".*"));
    return new Scope(null, collections, Set.of(), removed);
  }

  /**
   * Limits the change stream to the database of {@code capture.target}, so that it needs privileges
   * only there.
   */
  static Scope inTarget(Values values, Scope scope) {
    String database = CollectionLists.target(values).split("\\.", -1)[0];
    return database.isEmpty() || NamePattern.isPattern(database)
        ? scope
        : new Scope(
            database,
            NameList.within(database, scope.patterns()),
            Set.of(),
            Set.copyOf(NameList.within(database, scope.removed())));
  }

  /**
   * Narrows the selection of the include and exclude lists to the collections that {@code
   * cursor.pipeline} names. Returns empty if it names none, or if name patterns cannot express the
   * result.
   */
  static Optional<Scope> matched(Scope listed, EventMatch match) {
    List<String> names = match.collections().stream().map(name -> "*." + name).toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Scope(
              null,
              listed.patterns().isEmpty() ? names : intersect(listed.patterns(), names),
              Set.of(),
              listed.removed()));
    } catch (ConfigException e) {
      return Optional.empty();
    }
  }

  private static List<String> names(
      Values values, String key, boolean literal, boolean collections) {
    return values.parsed(
        key,
        list -> collections ? NameList.collections(list, literal) : NameList.of(list, literal));
  }

  /**
   * Intersects two lists of name patterns. Fails if patterns overlap only partly, or none overlap.
   */
  private static List<String> intersect(List<String> some, List<String> others) {
    List<String> intersection = new ArrayList<>();
    for (String one : some) {
      for (String other : others) {
        if (NamePattern.matches(other, one)) {
          intersection.add(one);
        } else if (NamePattern.matches(one, other)) {
          intersection.add(other);
        } else if (NamePattern.meet(one, other)) {
          throw new InvalidKeyException(
              CollectionLists.COLLECTIONS,
              "`%s` and `%s` limit each other in a way that Millrace cannot follow. Write all collections into `%s`."
                  .formatted(one, other, CollectionLists.COLLECTIONS));
        }
      }
    }
    if (intersection.isEmpty()) {
      throw new ConfigException("No collection is in all of: %s, %s.".formatted(some, others));
    }
    return intersection;
  }
}
