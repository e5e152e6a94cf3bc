package dev.millrace.targets.mongodb.definitions;

import dev.millrace.targets.mongodb.client.BsonValues;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Compares a target collection with its wanted definition (indexes, shard key and options), and
 * plans the changes. It sends no requests.
 */
public final class DefinitionPlan {
  /**
   * When the plan is applied: {@code FINAL} in the last step of the cut-over, and {@code
   * REPLICATING} at any time before. Only {@code FINAL} adds unique constraints, validators, TTLs
   * and the limits of capped collections, because these could reject or delete replicated
   * documents.
   */
  public enum Phase {
    REPLICATING,
    FINAL
  }

  /** One of the {@link #needingRebuild} differences. */
  static final String COLLATION = "the collation";

  /** Before MongoDB 6.2, the size of a capped collection is rounded up to a multiple of this. */
  private static final int CAP_UNIT = 256;

  private static final BsonDocument DEFAULT_VALIDATION =
      BsonDocument.parse("{validator: {}, validationLevel: 'strict', validationAction: 'error'}");

  private final Definition wanted;
  private final Definition present;
  private final Phase phase;
  private final boolean ownsValidator;
  private final List<DefinitionStep> steps = new ArrayList<>();
  private final List<String> conflicts = new ArrayList<>();
  private final List<String> needingRebuild = new ArrayList<>();
  private final List<String> extras = new ArrayList<>();

  /**
   * Computes the plan.
   *
   * @param wanted the definition that the target collection should have
   * @param present the definition that the target collection has now
   * @param isCreatedByMillrace tests whether Millrace has evidence that it created an index of the
   *     target
   * @param ownsValidator whether Millrace may remove the target's validator
   */
  DefinitionPlan(
      Definition wanted,
      Definition present,
      Predicate<IndexSpec> isCreatedByMillrace,
      boolean ownsValidator,
      Phase phase) {
    this.wanted = wanted;
    this.present = present;
    this.phase = phase;
    this.ownsValidator = ownsValidator;
    planIndexes(isCreatedByMillrace);
    planShardKey();
    planOptions();
  }

  /** The changes, in the order in which the server accepts them. */
  public List<DefinitionStep> steps() {
    return steps;
  }

  /** Differences that the user must resolve. */
  public List<String> conflicts() {
    return conflicts;
  }

  /** Differences that need a new collection, because MongoDB cannot change them in place. */
  public List<String> needingRebuild() {
    return needingRebuild;
  }

  /** Definitions that only the target has. Millrace keeps them. */
  public List<String> extras() {
    return extras;
  }

  /**
   * Whether the index is unique, and the collection also has a non-unique index that is otherwise
   * the same.
   */
  public static boolean hasNonUniqueTwin(IndexSpec index, Definition collection) {
    return index.is(IndexSpec.UNIQUE)
        && collection.indexes().stream()
            .anyMatch(it -> !it.is(IndexSpec.UNIQUE) && it.hasStructureOf(index));
  }

  private void planIndexes(Predicate<IndexSpec> isCreatedByMillrace) {
    Set<String> namesInUse = new HashSet<>();
    for (IndexSpec existing : present.indexes()) {
      Optional<IndexSpec> withSameName = wanted.index(existing.name());
      if (withSameName.isPresent() && canBecome(existing, withSameName.get())) {
        namesInUse.add(existing.name());
        modify(existing, withSameName.get());
      } else if (isCreatedByMillrace.test(existing)) {
        steps.addFirst(new DefinitionStep.DropIndex(existing));
      } else if (withSameName.isPresent()) {
        namesInUse.add(existing.name());
        conflicts.add(
            "index %s of target %s differs from the source's, and Millrace did not create it. Drop it in the target"
                .formatted(existing.name(), present));
      } else {
        extras.add("index %s of %s".formatted(existing.name(), present));
      }
    }
    // Indexes of a time series get their TTL at once, because collMod cannot add it later. That is
    // safe, because no changes are replicated to a time series.
    boolean withConstraints = phase == Phase.FINAL || wanted.kind() == Definition.Kind.TIME_SERIES;
    for (IndexSpec index : wanted.indexes()) {
      // During replication, indexes are created without `unique`. Postpone one that would then
      // equal another index, because the server refuses duplicates.
      if (!namesInUse.contains(index.name())
          && (withConstraints || !hasNonUniqueTwin(index, wanted))) {
        steps.add(
            new DefinitionStep.CreateIndex(withConstraints ? index : index.withoutConstraints()));
      }
    }
  }

  /**
   * Whether {@code collMod} can turn the existing index into the wanted one. It can add {@code
   * unique} and a TTL, but not remove them.
   */
  private boolean canBecome(IndexSpec existing, IndexSpec index) {
    return existing.hasStructureOf(index)
        && (existing.is(IndexSpec.UNIQUE)
            ? index.is(IndexSpec.UNIQUE)
            : !hasNonUniqueTwin(index, wanted))
        && (existing.ttlSeconds().isEmpty() || index.ttlSeconds().isPresent());
  }

  private void modify(IndexSpec existing, IndexSpec index) {
    String name = index.name();
    boolean hidden = index.is(IndexSpec.HIDDEN);
    if (existing.is(IndexSpec.HIDDEN) != hidden) {
      modify(
          (hidden ? "hide" : "unhide") + " index " + name,
          change(name, IndexSpec.HIDDEN, BsonBoolean.valueOf(hidden)));
    }
    if (phase == Phase.REPLICATING) {
      return;
    }
    boolean prepareUnique = index.is(IndexSpec.PREPARE_UNIQUE);
    if (index.is(IndexSpec.UNIQUE) && !existing.is(IndexSpec.UNIQUE)) {
      modify(
          "make index %s unique".formatted(name),
          change(name, IndexSpec.PREPARE_UNIQUE, BsonBoolean.TRUE),
          change(name, IndexSpec.UNIQUE, BsonBoolean.TRUE));
    } else if (!index.is(IndexSpec.UNIQUE)
        && existing.is(IndexSpec.PREPARE_UNIQUE) != prepareUnique) {
      modify(
          "set prepareUnique of index " + name,
          change(name, IndexSpec.PREPARE_UNIQUE, BsonBoolean.valueOf(prepareUnique)));
    }
    if (!existing.ttlSeconds().equals(index.ttlSeconds())) {
      modify(
          "turn on the TTL of index " + name,
          change(name, IndexSpec.TTL, new BsonInt64(index.ttlSeconds().orElseThrow())));
    }
  }

  /** Returns the part of a {@code collMod} command that sets one option of an index. */
  public static BsonDocument change(String index, String option, BsonValue value) {
    return new BsonDocument(
        "index", new BsonDocument("name", new BsonString(index)).append(option, value));
  }

  private void modify(String what, BsonDocument... changes) {
    steps.add(new DefinitionStep.Modify(what, List.of(changes)));
  }

  private void planShardKey() {
    if (!(wanted.shardKey() instanceof Definition.ShardKey.By(BsonDocument key))) {
      if (present.shardKey() instanceof Definition.ShardKey.By(BsonDocument targetKey)) {
        extras.add("shard key %s of %s".formatted(BsonValues.text(targetKey), present));
        reportShardingConflicts(targetKey);
      }
      return;
    }
    switch (present.shardKey()) {
      case Definition.ShardKey.None none -> steps.add(new DefinitionStep.Shard(key, false));
      case Definition.ShardKey.Unknown unknown ->
          conflicts.add(
              "the target user may not read the shard key of %s. Grant the role `clusterManager` (on Atlas: `atlasAdmin`)"
                  .formatted(present));
      case Definition.ShardKey.By(BsonDocument existing)
          when BsonValues.areSame(existing, key) -> {}
      case Definition.ShardKey.By(BsonDocument existing) -> {
        if (BsonValues.areSame(existing, BsonValues.only(key, firstFields(key, existing.size())))) {
          // The existing shard key is a prefix of the wanted key, so MongoDB can refine it.
          steps.add(new DefinitionStep.Shard(key, true));
        } else {
          needingRebuild.add("the shard key");
        }
      }
    }
  }

  private static List<String> firstFields(BsonDocument key, int count) {
    return key.keySet().stream().limit(count).toList();
  }

  /**
   * Reports as conflicts what the cut-over could not add to a sharded target: a unique index that
   * does not begin with the shard key, and the limits of a capped collection.
   */
  private void reportShardingConflicts(BsonDocument shardKey) {
    for (IndexSpec index : wanted.indexes()) {
      if (index.is(IndexSpec.UNIQUE)
          && !firstFields(index.key(), shardKey.size()).equals(List.copyOf(shardKey.keySet()))) {
        conflicts.add(
            "index %s cannot be unique in target %s, because it does not begin with the shard key. Drop the target collection, and shard it by another key or not at all"
                .formatted(index.name(), present));
      }
    }
    if (wanted.isCapped()) {
      conflicts.add(
          "target %s is sharded, so it cannot be capped. Drop it, and do not shard it"
              .formatted(present));
    }
  }

  private void planOptions() {
    BsonDocument options = wanted.options();
    BsonDocument existing = present.options();
    if (!IndexSpec.collation(options).equals(IndexSpec.collation(existing))) {
      needingRebuild.add(COLLATION);
    }
    if (options.containsKey(Definition.CLUSTERED) != existing.containsKey(Definition.CLUSTERED)) {
      needingRebuild.add("the clustered index");
    }
    if (hasPreAndPostImages(options) != hasPreAndPostImages(existing)) {
      BsonDocument images =
          new BsonDocument("enabled", BsonBoolean.valueOf(hasPreAndPostImages(options)));
      modify("set " + Definition.IMAGES, new BsonDocument(Definition.IMAGES, images));
    }
    if (phase == Phase.REPLICATING) {
      return;
    }
    if (!cap(wanted).equals(cap(present))) {
      needingRebuild.add("the capped size");
    }
    planValidation(validation(options), validation(existing));
    if (!wanted.ttlSeconds().equals(present.ttlSeconds())) {
      BsonValue seconds =
          wanted.ttlSeconds().<BsonValue>map(BsonInt64::new).orElse(new BsonString("off"));
      modify("set the TTL", new BsonDocument(IndexSpec.TTL, seconds));
    }
  }

  private void planValidation(BsonDocument validation, BsonDocument existing) {
    if (BsonValues.areSame(validation, existing)) {
      return;
    }
    if (wanted.validatorFingerprint().isPresent() || present.validatorFingerprint().isEmpty()) {
      modify("turn on the validator", validation);
    } else if (ownsValidator) {
      modify("remove the validator", validation);
    } else {
      extras.add("the validator of " + present);
    }
  }

  private static BsonDocument validation(BsonDocument options) {
    BsonDocument validation = DEFAULT_VALIDATION.clone();
    validation.putAll(BsonValues.only(options, Definition.VALIDATION));
    return validation;
  }

  static boolean hasPreAndPostImages(BsonDocument options) {
    return options
        .getDocument(Definition.IMAGES, new BsonDocument())
        .getBoolean("enabled", BsonBoolean.FALSE)
        .getValue();
  }

  /** Returns the limits of a capped collection, rounded to compare equal across server versions. */
  private static List<Long> cap(Definition collection) {
    if (!collection.isCapped()) {
      return List.of();
    }
    long size = BsonValues.number(collection.options(), "size").orElse(0L);
    long max =
        BsonValues.number(collection.options(), "max")
            .filter(it -> it > 0 && it < Integer.MAX_VALUE)
            .orElse(0L);
    return List.of(Math.ceilDiv(size, CAP_UNIT), max);
  }
}
