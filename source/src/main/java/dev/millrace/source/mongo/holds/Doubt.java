package dev.millrace.source.mongo.holds;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.internal.holds.Holds;
import dev.millrace.table.MissingValues;
import java.util.List;
import java.util.Optional;

/**
 * A sign in the settings that some values of a collection should be hidden, although no rule hides
 * them. The collection is held back once such a value appears.
 */
sealed interface Doubt {
  /** The field that the settings name; empty for whole documents. */
  List<String> path();

  /** The rule that may be misspelt. The doubt ends if that rule hides anything. */
  default Optional<Rule> rule() {
    return Optional.empty();
  }

  /**
   * @param collection the collection that has the value
   * @param field the path of the field that the settings seem to mean
   */
  Explanation explain(String collection, List<String> field);

  /** A name in the settings that says what to hide. */
  sealed interface Rule {
    /** The name, as {@code as_written} lists it. */
    String written();
  }

  record FieldRule(NamedField field) implements Rule {
    @Override
    public String written() {
      return String.join(".", field.path());
    }
  }

  /**
   * @param written a name or a pattern of collections
   */
  record CollectionRule(String setting, String written) implements Rule {}

  /**
   * @param consent the entry of {@code as_written} with which the user accepts the values
   */
  record Explanation(String cause, String cure, String consent) {
    Warning about(Namespace held) {
      return Warning.of(
              Holds.CODE,
              "Millrace holds back {collection}, so that values which seem private do not reach the target: {}",
              held,
              cause)
          .advice(
              "To hide them, {}. To deliver them readable, add {} to `source.private.as_written`",
              cure,
              consent)
          .risk(Warning.Risk.EXPOSES);
    }
  }

  /** A rule names a field, and the collection may have one with a similar name. */
  record MisspeltField(FieldRule misspelt) implements Doubt {
    @Override
    public List<String> path() {
      return misspelt.field().path();
    }

    @Override
    public Optional<Rule> rule() {
      return Optional.of(misspelt);
    }

    @Override
    public Explanation explain(String collection, List<String> field) {
      String meant = MissingValues.shown(String.join(".", field)).replaceAll("\\p{C}", "?");
      return new Explanation(
          "`%s` names the field %s, which hides nothing, and %s has the field %s"
              .formatted(misspelt.field().setting(), misspelt.written(), collection, meant),
          "write %s instead of %s".formatted(meant, misspelt.written()),
          misspelt.written());
    }
  }

  /** A rule is for a collection with a similar name. */
  record MisspeltCollection(CollectionRule misspelt, List<String> path) implements Doubt {
    @Override
    public Optional<Rule> rule() {
      return Optional.of(misspelt);
    }

    @Override
    public Explanation explain(String collection, List<String> field) {
      return new Explanation(
          "%s in `%s` matches no collection, and %s has a similar name"
              .formatted(misspelt.written(), misspelt.setting(), collection),
          "correct %s so that it matches %s".formatted(misspelt.written(), collection),
          misspelt.written());
    }
  }

  /** The field was hidden while the collection had another name. */
  record FormerName(String former, String setting, List<String> path) implements Doubt {
    @Override
    public Explanation explain(String collection, List<String> field) {
      return new Explanation(
          "the collection had the name %s, for which `%s` hides the field %s"
              .formatted(former, setting, String.join(".", path)),
          "give %s the rules of %s, or add it to `source.exclude`".formatted(collection, former),
          collection);
    }
  }

  /**
   * A hidden field is part of the shard key, so the resume token of each event contains its value.
   */
  record InShardKey(List<String> path) implements Doubt {
    @Override
    public Explanation explain(String collection, List<String> field) {
      return new Explanation(
          "the hidden field %s is part of its shard key, which is readable in the resume token of each change event"
              .formatted(String.join(".", path)),
          "add %s to `source.exclude`, or shard it by another key".formatted(collection),
          collection);
    }
  }

  /** A scanned view reads a collection whose projection leaves the field out. */
  record LeftOutOfInput(String input, List<String> path) implements Doubt {
    @Override
    public Explanation explain(String collection, List<String> field) {
      String shown = MissingValues.shown(String.join(".", field)).replaceAll("\\p{C}", "?");
      return new Explanation(
          "the view shows the field %s, although the projection of %s leaves out %s"
              .formatted(shown, input, String.join(".", path)),
          "add `%s: 0` to the projection of %s in `source.per_collection`"
              .formatted(shown, collection),
          collection);
    }
  }

  /** The collection's own projection replaces a wider one, which leaves the field out. */
  record CancelledProjection(List<String> path) implements Doubt {
    @Override
    public Explanation explain(String collection, List<String> field) {
      String dotted = String.join(".", path);
      return new Explanation(
          "its projection in `source.per_collection` replaces the one that leaves out the field "
              + dotted,
          "add `%s: 0` to the projection of %s".formatted(dotted, collection),
          collection);
    }
  }
}
