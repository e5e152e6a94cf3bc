package dev.millrace.targets.mongodb.definitions;

import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.BsonValues;
import dev.millrace.targets.mongodb.client.DocumentRules;
import dev.millrace.targets.mongodb.client.TargetNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Turns a definition of the source into the one that the target has after the cut-over: with the
 * target's names, and without what depends on {@linkplain DocumentRules altered fields}.
 */
public final class Translation {
  static final String ALTERED = "it depends on a field that is private or not in the projection";
  private static final Set<String> GEOSPATIAL = Set.of("2d", "2dsphere", "2dsphere_bucket");

  /** Options that describe how a server stores a collection, and mean nothing to its users. */
  private static final Set<String> INTERNAL =
      Set.of("temp", "autoIndexId", "flags", "recordIdsReplicated", "idIndex");

  /** The field with a collection's name, in each stage that has one. */
  private static final Map<String, String> READING_STAGES =
      Map.of("$lookup", "from", "$graphLookup", "from", "$unionWith", "coll");

  private final Definition source;
  private final TargetNames names;
  private final DocumentRules altered;
  private final List<String> omitted = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final Set<Namespace> inputs = new TreeSet<>();

  /**
   * The result of translating one collection, view or time series.
   *
   * @param definition the definition that the target needs; empty if it is not created in the
   *     target at all
   * @param omitted describes what the target does not get, because of the configuration or the
   *     servers
   * @param problems the reasons why no cut-over is possible; empty if there are none
   */
  public record Wanted(
      Optional<Definition> definition, List<String> omitted, List<String> problems) {}

  private Translation(Definition source, TargetNames names, DocumentRules altered) {
    this.source = source;
    this.names = names;
    this.altered = altered;
  }

  static Wanted of(
      Definition source, TargetNames names, DocumentRules altered, boolean targetIsSharded) {
    Translation it = new Translation(source, names, altered);
    Optional<Definition> wanted =
        source.kind() == Definition.Kind.VIEW
            ? it.view()
            : Optional.of(source.with(it.options(), it.indexes(), it.shardKey(targetIsSharded)));
    return new Wanted(
        wanted.map(one -> one.named(names.of(source.name()))), it.omitted, it.problems);
  }

  /** Returns the source names of the collections and views that a view reads directly. */
  static Set<Namespace> inputsOf(Definition view) {
    Translation it = new Translation(view, new TargetNames(Map.of()), DocumentRules.NONE);
    it.view();
    return it.inputs;
  }

  private void omit(String what, String why) {
    omitted.add("%s of %s: %s".formatted(what, source, why));
  }

  private BsonDocument options() {
    BsonDocument options = new BsonDocument();
    source
        .options()
        .forEach((name, value) -> {
          if (Stream.of(
                  Definition.INITIAL_OPTIONS,
                  Definition.VALIDATION,
                  Definition.CAP,
                  List.of(IndexSpec.TTL))
              .anyMatch(known -> known.contains(name))) {
            options.append(name, value);
          } else if (name.equals("encryptedFields")) {
            problems.add(
                "%s uses Queryable Encryption, which Millrace cannot move. Leave it out with `source.collections`"
                    .formatted(source));
          } else if (!INTERNAL.contains(name)) {
            omit("option " + name, "Millrace does not know this option");
          }
        });
    if (options.get(Definition.VALIDATOR) instanceof BsonDocument validator
        && altered.mayAffect(source.name(), validator)) {
      options.keySet().removeAll(Definition.VALIDATION);
      omit("the validator", ALTERED);
    }
    if (options.get(Definition.TIME_SERIES) instanceof BsonDocument series
        && series.containsKey("granularity")) {
      // The server derives the bucket sizes, and refuses them together with a granularity.
      options.append(
          Definition.TIME_SERIES,
          BsonValues.only(series, List.of("timeField", "metaField", "granularity")));
    }
    return options;
  }

  private List<IndexSpec> indexes() {
    return source.indexes().stream().flatMap(index -> index(index).stream()).toList();
  }

  private Optional<IndexSpec> index(IndexSpec index) {
    Namespace name = source.name();
    String what = "index " + index.name();
    BsonDocument key = index.key();
    BsonDocument filter = index.document().getDocument(IndexSpec.FILTER, new BsonDocument());
    boolean rejects =
        key.entrySet().stream()
                .anyMatch(it ->
                    it.getValue() instanceof BsonString kind
                        && GEOSPATIAL.contains(kind.getValue())
                        && altered.isAltered(name, it.getKey()))
            || (index.document().get("language_override") instanceof BsonString language
                && altered.replacesFieldNamed(name, language.getValue()));
    boolean losesUnique =
        (index.is(IndexSpec.UNIQUE) || index.is(IndexSpec.PREPARE_UNIQUE))
            && !key.keySet().stream().allMatch(path -> altered.staysDistinct(name, path));
    if (rejects
        || altered
            .namesOf(name)
            .anyMatch(it -> altered.mayReveal(it, filter) || altered.testsAlteredField(it, filter))
        || (losesUnique && DefinitionPlan.hasNonUniqueTwin(index, source))) {
      omit(what, ALTERED);
      return Optional.empty();
    }
    IndexSpec kept = index;
    if (losesUnique) {
      omit("`unique` in " + what, ALTERED);
      kept = kept.without(IndexSpec.UNIQUE, IndexSpec.PREPARE_UNIQUE);
    }
    if (index.ttlSeconds().isPresent() && altered.isAltered(name, key.getFirstKey())) {
      omit("the TTL in " + what, ALTERED);
      kept = kept.without(IndexSpec.TTL);
    }
    return Optional.of(kept);
  }

  private Definition.ShardKey shardKey(boolean targetIsSharded) {
    String what = "the shard key";
    switch (source.shardKey()) {
      case Definition.ShardKey.None none -> {}
      case Definition.ShardKey.Unknown unknown ->
          omit(
              what,
              "the source user may not read whether it has one. Grant the role `clusterMonitor`");
      case Definition.ShardKey.By by when !targetIsSharded ->
          omit(what, "the target is not a sharded cluster");
      case Definition.ShardKey.By by -> {
        if (by.key().keySet().stream().noneMatch(path -> altered.isAltered(source.name(), path))) {
          return by;
        }
        omit(what, ALTERED);
      }
    }
    return new Definition.ShardKey.None();
  }

  private Optional<Definition> view() {
    BsonDocument options = BsonValues.only(source.options(), Definition.VIEW_OPTIONS).clone();
    BsonArray pipeline = options.getArray("pipeline", new BsonArray());
    if (altered.mayReveal(pipeline)) {
      omitted.add(source + ": its pipeline may contain values of a private field");
      return Optional.empty();
    }
    rename(options, "viewOn");
    renameIn(pipeline);
    return problems.isEmpty()
        ? Optional.of(source.with(options, List.of(), source.shardKey()))
        : Optional.empty();
  }

  private void renameIn(BsonArray pipeline) {
    for (BsonValue each : pipeline) {
      BsonDocument stage = each.asDocument();
      String operator = stage.getFirstKey();
      String field = READING_STAGES.get(operator);
      if (operator.equals("$facet")) {
        stage.getDocument(operator).values().forEach(facet -> renameIn(facet.asArray()));
      } else if (field != null && stage.get(operator) instanceof BsonDocument arguments) {
        rename(arguments, field);
        renameIn(arguments.getArray("pipeline", new BsonArray()));
      } else if (field != null) {
        rename(stage, operator);
      }
    }
  }

  private void rename(BsonDocument holder, String field) {
    if (holder.get(field) instanceof BsonString collection) {
      Namespace input = new Namespace(source.name().database(), collection.getValue());
      inputs.add(input);
      Namespace read = names.of(input);
      if (!read.database().equals(names.of(source.name()).database())) {
        problems.add(
            "%s reads %s, but a view can only read its own database. Map both to the same database with `sink.namespaces`"
                .formatted(source, read));
      }
      holder.put(field, new BsonString(read.collection()));
    }
  }
}
