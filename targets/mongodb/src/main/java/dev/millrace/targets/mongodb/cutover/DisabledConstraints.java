package dev.millrace.targets.mongodb.cutover;

import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.DefinitionPlan;
import dev.millrace.targets.mongodb.definitions.DefinitionStep;
import dev.millrace.targets.mongodb.definitions.IndexSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Plans how to turn off the unique constraints, TTLs and validator of an existing collection.
 * Indexes and validators stay if possible, so that they need no rebuild. It talks to no server.
 */
final class DisabledConstraints {
  /** The largest allowed TTL (68 years). It means "off": {@code collMod} cannot remove a TTL. */
  private static final int LONGEST_TTL = Integer.MAX_VALUE;

  private static final BsonString OFF = new BsonString("off");

  /**
   * @param otherwise the fallback if the server refuses the change
   */
  record Step(DefinitionStep change, Optional<DefinitionStep> otherwise) {}

  private DisabledConstraints() {}

  /**
   * Returns the fingerprints of a collection's validator and indexes, for {@code OwnDefinitions}. A
   * unique index has a second one, which matches while its constraint is off.
   */
  static Set<String> marks(Definition it) {

    Set<String> marks = new HashSet<>();
    it.validatorFingerprint().ifPresent(marks::add);
    for (IndexSpec index : it.indexes()) {
      marks.add(index.fingerprint());
      marks.add(index.without(IndexSpec.UNIQUE).fingerprint());
    }
    return marks;
  }

  /** Plans the steps. Skips indexes and validators whose fingerprint is not in {@code marks}. */
  static List<Step> steps(Definition present, Set<String> marks) {
    List<Step> steps = new ArrayList<>();
    present.indexes().stream()
        .filter(it -> marks.contains(it.fingerprint()))
        .forEach(it -> steps.addAll(steps(it, present)));
    present
        .ttlSeconds()
        .ifPresent(
            seconds -> steps.add(turnOff("the TTL of %d s".formatted(seconds), IndexSpec.TTL)));
    if (present.validatorFingerprint().filter(marks::contains).isPresent()) {
      steps.add(turnOff("the validator", "validationLevel"));
    }
    return steps;
  }

  private static List<Step> steps(IndexSpec index, Definition present) {
    if (DefinitionPlan.hasNonUniqueTwin(index, present)) {
      return List.of(new Step(new DefinitionStep.DropIndex(index), Optional.empty()));
    }
    List<Step> steps = new ArrayList<>();
    index
        .ttlSeconds()
        .filter(it -> it < LONGEST_TTL)
        .ifPresent(seconds ->
            steps.add(
                turnOff(
                    "the TTL of %d s".formatted(seconds),
                    index,
                    IndexSpec.TTL,
                    new BsonInt32(LONGEST_TTL))));
    if (index.is(IndexSpec.UNIQUE)) {
      steps.add(turnOff("`unique`", index, "forceNonUnique", BsonBoolean.TRUE));
    }
    if (index.is(IndexSpec.PREPARE_UNIQUE)) {
      steps.add(turnOff("`prepareUnique`", index, IndexSpec.PREPARE_UNIQUE, BsonBoolean.FALSE));
    }
    return steps;
  }

  private static Step turnOff(String what, String option) {
    return new Step(
        new DefinitionStep.Modify("turn off " + what, List.of(new BsonDocument(option, OFF))),
        Optional.empty());
  }

  /**
   * Turns off an index option. The fallback drops the index, and {@code DefinitionFollower} then
   * builds it again without the option.
   */
  private static Step turnOff(String what, IndexSpec index, String option, BsonValue value) {
    return new Step(
        new DefinitionStep.Modify(
            "turn off %s in index %s".formatted(what, index.name()),
            List.of(DefinitionPlan.change(index.name(), option, value))),
        Optional.of(new DefinitionStep.DropIndex(index)));
  }
}
