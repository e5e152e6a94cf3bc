package dev.millrace.source.mongo;

import com.mongodb.MongoExecutionTimeoutException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Aggregates;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import com.mongodb.connection.ClusterType;
import dev.millrace.codes.sections.SourceCodes;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Nearest;
import dev.millrace.model.RawValue;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.fields.CollectionSample;
import dev.millrace.source.mongo.fields.FieldSample;
import dev.millrace.source.mongo.fields.ScannedView;
import dev.millrace.source.mongo.fields.SourceSamples;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.scan.ViewInputs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Finds names in the configuration that match nothing in MongoDB: a misspelt one has no effect.
 * Skips a check if the MongoDB user lacks the privilege for it.
 */
public final class UnusedRules {
  private static final int SAMPLED_DOCUMENTS = 1_000;
  private static final int SAMPLED_ROWS = 100;
  private static final int SAMPLE_SECONDS = 5;
  private static final Bson NEWEST_FIRST = Sorts.descending("_id");
  private static final Bson OLDEST_FIRST = Sorts.ascending("_id");

  /** The most collections that are sampled for the types of filters. */
  private static final int MAX_COLLECTIONS = 200;

  private final MongoClient client;
  private final DocumentReads reads;
  private final Scope scope;
  private final Subset subset;
  private final List<Field> fields;
  private final boolean hasViews;
  private @Nullable List<Namespace> existing;

  public UnusedRules(MongoClient client, MongoSourceOptions options) {
    this(client, options, false);
  }

  /**
   * @param hasViews whether the pipeline can read views and time series
   */
  public UnusedRules(MongoClient client, MongoSourceOptions options, boolean hasViews) {
    this.hasViews = hasViews;
    this.client = client;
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
        ? existing().stream()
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
      List<Namespace> all = all();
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
    return existing().stream().anyMatch(name -> matches(pattern, name));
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

  /** The samples of the pipeline's collections. */
  public SourceSamples samples() {
    Map<Namespace, FieldSample> collections =
        ifAllowed(() -> existing().stream().filter(scope::includes)).stream()
            .collect(Collectors.toMap(it -> it, it -> new CollectionSample(reads, it)));
    return new SourceSamples(
        collections,
        Map.of(),
        Set::of,
        () -> ifAllowed(() -> all().stream()),
        this::shardKey,
        this::scannedView);
  }

  private Set<String> shardKey(Namespace name) {
    ClusterType type = client.getClusterDescription().getType();
    if (type != ClusterType.SHARDED && type != ClusterType.LOAD_BALANCED) {
      return Set.of();
    }
    return MongoRefusals.preferred(
            "reads of config.collections",
            "it notices a private field in a shard key only at the collection's first change",
            () ->
                client
                    .getDatabase("config")
                    .getCollection("collections", BsonDocument.class)
                    .find(Filters.eq(name.toString()))
                    .first())
        .map(it -> it.getDocument("key", new BsonDocument()).keySet())
        .orElse(Set.of());
  }

  private Optional<ScannedView> scannedView(Namespace name) {
    if (!hasViews || !scope.named().contains(name)) {
      return Optional.empty();
    }
    return MongoRefusals.unlessRefused(
            "listCollections in " + name.database(),
            "a scan leaves out that database",
            () -> ViewInputs.of(client, name, subset).orElse(null))
        .map(inputs -> new ScannedView(inputs, () -> firstRows(name)));
  }

  /**
   * The search visits every path, for which a {@link CollectionSample} would run the view again.
   */
  private List<RawValue> firstRows(Namespace view) {
    try {
      return ifAllowed(() ->
          reads
              .database(view.database())
              .getCollection(view.collection(), RawBsonDocument.class)
              .find()
              .limit(SAMPLED_ROWS)
              .maxTime(SAMPLE_SECONDS, TimeUnit.SECONDS)
              .map(it -> RawValue.of(it))
              .into(new ArrayList<>())
              .stream());
    } catch (MongoExecutionTimeoutException e) {
      return List.of();
    }
  }

  /** The collections, views and time series, also in the databases that the pipeline leaves out. */
  private List<Namespace> all() {
    return list(database -> !Scope.isSystemDatabase(database), Filters.empty());
  }

  private static <T> List<T> ifAllowed(Supplier<Stream<T>> request) {
    return MongoRefusals.preferred(
            "a look at the collections",
            "it cannot warn of settings that match nothing",
            () -> request.get().toList())
        .orElse(List.of());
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
            .filter(pattern -> existing().stream().noneMatch(name -> matches.test(pattern, name)));
  }

  private String advice(String pattern) {
    String prefix = scope.database() + ".";
    Optional<String> meant =
        pattern.startsWith(prefix + "*")
            ? Optional.of(pattern.substring(prefix.length()))
            : Nearest.to(pattern, existing().stream().map(scope::nameForPatterns).toList());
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

  private List<Namespace> existing() {
    if (existing == null) {
      existing =
          list(
              scope::includesDatabase,
              hasViews ? Filters.empty() : Filters.eq("type", "collection"));
    }
    return existing;
  }

  private List<Namespace> list(Predicate<String> databases, Bson kinds) {
    String only = scope.database();
    List<Namespace> names = new ArrayList<>();
    for (String database :
        only != null ? List.of(only) : client.listDatabaseNames().into(new ArrayList<>())) {
      if (databases.test(database)) {
        client
            .getDatabase(database)
            .listCollectionNames()
            .authorizedCollections(true)
            .filter(kinds)
            .map(name -> new Namespace(database, name))
            .into(names);
      }
    }
    return names;
  }
}
