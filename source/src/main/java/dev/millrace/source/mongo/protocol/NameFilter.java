package dev.millrace.source.mongo.protocol;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.Atlas;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The {@code $match} by which the server leaves out the events of collections outside a scope. It
 * may let more through: the client tests each event again.
 *
 * <p>The server turns it into a filter on the oplog, and tests each entry with that. A predicate on
 * {@code ns.db} or {@code ns.coll} becomes a regular expression for each name. A predicate on the
 * whole {@code ns} becomes a string comparison, which halves the cost of a skipped entry (measured
 * on 6.0.5).
 */
public final class NameFilter {
  /**
   * With more names, the filter costs the server more than it saves (measured: 1.3 times as much
   * with 200).
   */
  private static final int MAX_NAMES = 100;

  /**
   * Events that must pass whatever their name: renames into the scope, and {@code dropDatabase} and
   * {@code invalidate}, after which the server closes the cursor without an error.
   */
  private static final List<String> ALWAYS = List.of("rename", "dropDatabase", "invalidate");

  private final Scope scope;

  /**
   * Whether the filter compares the whole {@code ns}; false on Atlas. For Free and Flex clusters,
   * the only documented database filter is a string or a regular expression on {@code ns.db}. A
   * filter on the whole {@code ns} might match nothing and lose changes.
   */
  private final boolean comparesWholeNames;

  private NameFilter(Scope scope, String uri) {
    this.scope = scope;
    this.comparesWholeNames = !Atlas.isNamedIn(uri);
  }

  /** Returns the filter for a scope; empty if the server should send all events. */
  public static BsonDocument of(Scope scope, String uri) {
    BsonDocument names = new NameFilter(scope, uri).names();
    if (names.isEmpty()) {
      return names;
    }
    return new BsonDocument("$or", new BsonArray(List.of(names, in("operationType", ALWAYS))));
  }

  private BsonDocument names() {
    BsonDocument names = new BsonDocument();
    if (isWorthFiltering(scope.patterns())) {
      names.append("$or", alternatives(scope.patterns().stream().flatMap(this::variants).toList()));
    }
    if (isWorthFiltering(scope.leftOut())) {
      names.append("$nor", alternatives(scope.leftOut()));
    }
    return names;
  }

  /**
   * Returns the pattern and, if its database part has a star, a variant in which the star extends
   * into the collection name. For example, {@code *.files} must match {@code app.fs.files}.
   */
  private Stream<String> variants(String pattern) {
    Namespace name = scope.namespace(pattern);
    int star = scope.isDeployment() ? name.database().indexOf('*') : -1;
    return star < 0
        ? Stream.of(pattern)
        : Stream.of(pattern, pattern.substring(0, star) + "*." + pattern.substring(star));
  }

  private static boolean isWorthFiltering(Collection<String> patterns) {
    return !patterns.isEmpty() && patterns.size() <= MAX_NAMES;
  }

  private BsonArray alternatives(Collection<String> patterns) {
    BsonArray whole = new BsonArray();
    Map<String, List<String>> byDatabase = new LinkedHashMap<>();
    for (String pattern : patterns) {
      Namespace name = scope.namespace(pattern);
      if (comparesWholeNames && !NamePattern.isPattern(pattern)) {
        whole.add(
            new BsonDocument("db", new BsonString(name.database()))
                .append("coll", new BsonString(name.collection())));
      } else {
        byDatabase
            .computeIfAbsent(name.database(), any -> new ArrayList<>())
            .add(name.collection());
      }
    }
    BsonArray alternatives = new BsonArray();
    if (!whole.isEmpty()) {
      alternatives.add(new BsonDocument("ns", new BsonDocument("$in", whole)));
    }
    byDatabase.forEach((database, collections) -> alternatives.add(byParts(database, collections)));
    return alternatives;
  }

  private BsonDocument byParts(String database, List<String> collections) {
    BsonDocument parts =
        collections.contains("*") ? new BsonDocument() : in("ns.coll", collections);
    return scope.isDeployment() ? parts.append("ns.db", matcher(database)) : parts;
  }

  private static BsonDocument in(String field, List<String> patterns) {
    BsonArray matchers = new BsonArray(patterns.stream().map(NameFilter::matcher).toList());
    return new BsonDocument(field, new BsonDocument("$in", matchers));
  }

  private static BsonValue matcher(String pattern) {
    return NamePattern.isPattern(pattern)
        ? new BsonRegularExpression(NamePattern.regex(pattern), "s")
        : new BsonString(pattern);
  }
}
