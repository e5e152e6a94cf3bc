package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.SourceNames.ifAllowed;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import dev.millrace.codes.sections.SourceCodes;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Nearest;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.bson.conversions.Bson;

/**
 * Finds names in the configuration that match nothing in MongoDB: a misspelt one has no effect.
 * Skips a check if the MongoDB user lacks the privilege for it.
 */
final class UnusedRules {
  private static final int SAMPLED_DOCUMENTS = 1_000;
  private static final Bson NEWEST_FIRST = Sorts.descending("_id");
  private static final Bson OLDEST_FIRST = Sorts.ascending("_id");

  /** The most collections that are sampled for the types of filters. */
  private static final int MAX_COLLECTIONS = 200;

  private final SourceNames names;
  private final DocumentReads reads;
  private final Scope scope;
  private final Subset subset;
  private final List<Field> fields;

  UnusedRules(MongoClient client, MongoSourceOptions options) {
    this(client, options, false);
  }

  /**
   * @param hasViews whether the pipeline can read views and time series
   */
  UnusedRules(MongoClient client, MongoSourceOptions options, boolean hasViews) {
    this.names = new SourceNames(client, options.scope(), hasViews);
    this.reads = DocumentReads.ofSamples(client, options);
    this.scope = options.scope();
    this.subset = options.subset();
    this.fields =
        options.privateFields().fields().stream()
            .filter(it -> !options.privateFields().isMeantAsWritten(it.collections()))
            .toList();
  }

  List<Finding> ofPrivateCollections() {
    return ifAllowed(() ->
        withoutMatch(fields.stream().map(Field::collections).toList(), this::matches)
            .map(pattern ->
                Warning.of(
                        "MR-PRIVATE-UNUSED",
                        "{}, because {name} in `private.collections` matches no collection. {} Otherwise, {}",
                        NamedField.Use.PRIVATE.risk(),
                        pattern,
                        SourceCodes.ADVICE_AFTER_RENAME,
                        advice(pattern))
                    .risk(Warning.Risk.EXPOSES)
                    .finding()));
  }

  /** Reports source patterns that match nothing. {@link Preflight} checks the plain names. */
  List<Finding> ofSourcePatterns() {
    return ifAllowed(() ->
        unmatched(
            "source.collections",
            scope.patterns().stream().filter(NamePattern::isPattern).toList(),
            this::matches));
  }

  List<Finding> ofExclusions() {
    return ofNames("source.exclude", scope.excluded());
  }

  List<Finding> ofSubsetRules() {
    return ofNames(
        "source.per_collection",
        subset.rules().stream()
            .map(it -> scope.nameForPatterns(Namespace.parse(it.collections())))
            .toList());
  }

  /**
   * Reports collections in which the filter seems to match nothing, for example because it was
   * meant for another collection.
   */
  List<Finding> ofFilters() {
    PositionCollections positions = new PositionCollections(reads, scope, true);
    return ifAllowed(() ->
        filtered()
            .flatMap(name -> ifAllowed(() -> ofFilter(name, positions)).stream())
            .limit(MAX_COLLECTIONS));
  }

  /** Reports values in filters whose type the field never has. */
  List<Finding> ofFilterTypes() {
    return ifAllowed(() ->
        filtered()
            .limit(MAX_COLLECTIONS)
            .flatMap(name -> ifAllowed(() -> ofFilterTypes(name)).stream()));
  }

  /** The oldest documents count too: a filter may be meant for a type that is no longer written. */
  private Stream<Finding> ofFilterTypes(Namespace name) {
    return new FilterTypes(name, it -> sampleHas(name, it) || sampleHas(name, it, OLDEST_FIRST))
        .mismatches(subset.of(name).filter());
  }

  private Stream<Namespace> filtered() {
    return subset.filtersAny()
        ? names.existing().stream()
            .filter(name -> scope.includes(name) && subset.of(name).isFiltering())
            .sorted()
        : Stream.empty();
  }

  private Stream<Finding> ofFilter(Namespace name, PositionCollections positions) {
    if (sampleHas(name, subset.of(name).filter())
        || !sampleHas(name, Filters.empty())
        || positions.storesPositions(name)) {
      return Stream.empty();
    }
    String advice =
        subset.of(name).filter().equals(subset.filter())
            ? "`source.filter` applies to all collections; to filter only some, move it to `source.per_collection`"
            : "correct its paths and the types of its values, unless matches are rare";
    return Stream.of(
        Warning.of(
                "MR-FILTER-EMPTY",
                "the target may get no document of {collection}, and Millrace DELETES those that it has, because no document in a sample matches the filter: {}",
                name,
                advice)
            .risk(Warning.Risk.DELETES)
            .finding());
  }

  /** Reports patterns that match neither a collection nor a view or a time series. */
  private List<Finding> ofNames(String setting, Collection<String> patterns) {
    if (patterns.isEmpty()) {
      return List.of();
    }
    return ifAllowed(() -> {
      List<Namespace> all = names.all();
      List<String> unused =
          patterns.stream()
              .filter(pattern -> !scope.isSecondSpelling(pattern, patterns))
              .filter(pattern -> all.stream().noneMatch(name -> matches(pattern, name)))
              .toList();
      return unmatched(setting, unused, this::matches);
    });
  }

  /**
   * Reports names that match two collections: {@code shop.users} matches a collection with that
   * whole name, and {@code users} too.
   */
  List<Finding> ofAmbiguousNames() {
    return ifAllowed(() ->
        scope.patterns().stream()
            .filter(pattern ->
                scope.isSecondSpelling(pattern, scope.patterns())
                    && exists(pattern)
                    && exists(Namespace.parse(pattern).collection()))
            .map(pattern ->
                Finding.warning(
                    "MR-SOURCE-AMBIGUOUS",
                    "Millrace replicates both %s and %s, because the first name can mean each of them. For only one, write %s.%1$s or %2$s in `source.collections`"
                        .formatted(
                            pattern, Namespace.parse(pattern).collection(), scope.database()))));
  }

  private boolean exists(String pattern) {
    return names.existing().stream().anyMatch(name -> matches(pattern, name));
  }

  /** Reports names in a target's setting that match nothing, with or without their database. */
  List<Finding> ofTarget(String setting, Collection<String> patterns) {
    return ifAllowed(() ->
        unmatched(
            setting,
            patterns,
            (pattern, name) ->
                NamePattern.matches(pattern, name.collection())
                    || NamePattern.matches(pattern, name.toString())));
  }

  /** A warning for each pattern that matches no collection. */
  private Stream<Finding> unmatched(
      String setting, Collection<String> patterns, BiPredicate<String, Namespace> matches) {
    return withoutMatch(patterns, matches)
        .map(it ->
            Warning.of(
                    "MR-SOURCE-ABSENT",
                    "{name} in `{}` matches no collection: {}",
                    it,
                    setting,
                    advice(it))
                .finding());
  }

  private Stream<String> withoutMatch(
      Collection<String> patterns, BiPredicate<String, Namespace> matches) {
    return new TreeSet<>(patterns)
        .stream()
            .filter(pattern -> !pattern.equals("*") && !scope.isSecondSpelling(pattern, patterns))
            .filter(pattern ->
                names.existing().stream().noneMatch(name -> matches.test(pattern, name)));
  }

  private String advice(String pattern) {
    String prefix = scope.database() + ".";
    Optional<String> meant =
        pattern.startsWith(prefix + "*")
            ? Optional.of(pattern.substring(prefix.length()))
            : Nearest.to(pattern, names.existing().stream().map(scope::nameForPatterns).toList());
    return meant
        .map("did you mean %s?"::formatted)
        .orElse("correct it, unless the collection is created later");
  }

  private boolean matches(String pattern, Namespace name) {
    return NamePattern.matches(pattern, scope.nameForPatterns(name));
  }

  /**
   * Whether a document of a sample matches the filter. The sample has the highest {@code _id}s,
   * which are usually the newest. The server returns only a count, so no private value leaves it.
   */
  private boolean sampleHas(Namespace name, Bson filter) {
    return sampleHas(name, filter, NEWEST_FIRST);
  }

  private boolean sampleHas(Namespace name, Bson filter, Bson order) {
    return reads
            .database(name.database())
            .getCollection(name.collection())
            .aggregate(
                List.of(
                    Aggregates.sort(order),
                    Aggregates.limit(SAMPLED_DOCUMENTS),
                    Aggregates.match(filter),
                    Aggregates.limit(1),
                    Aggregates.count()))
            .first()
        != null;
  }
}
