package dev.millrace.targets.mongodb.client;

import dev.millrace.checkpoint.internal.scope.FormerNames;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Finds the fields that masking or a projection changes or removes. An index, validator or view on
 * such a field can reveal its original values, or reject the altered documents.
 *
 * @param deployment whether the pipeline follows several databases, so that the rules name
 *     collections as {@code database.collection}
 * @param formerNames the names under which a renamed collection had more hidden fields
 */
public record DocumentRules(
    PrivateFields privateFields, Subset subset, boolean deployment, FormerNames formerNames) {

  public static final DocumentRules NONE = new DocumentRules(PrivateFields.NONE, Subset.ALL, false);

  /** Operators whose JavaScript can read any field. */
  private static final Set<String> SCRIPTS = Set.of("$function", "$accumulator", "$where");

  /** Keywords with which an expression can test a field without naming it. */
  private static final Set<String> ANY_FIELD_KEYWORDS =
      Set.of("ROOT", "CURRENT", "patternProperties", "minProperties");

  public DocumentRules(PrivateFields privateFields, Subset subset, boolean deployment) {
    this(privateFields, subset, deployment, FormerNames.NONE);
  }

  public DocumentRules with(FormerNames names) {
    return new DocumentRules(privateFields, subset, deployment, names);
  }

  /** The names whose rules protect the values in a collection's definitions. */
  public Stream<Namespace> namesOf(Namespace collection) {
    return Stream.concat(Stream.of(collection), formerNames.of(collection).stream());
  }

  /** Whether the target has exactly the documents of the source. */
  public boolean altersNothing() {
    return privateFields.isNone() && subset.isAll();
  }

  /** Describes the documents, fields and values that the target does not receive. */
  public List<String> leftBehind() {
    List<String> parts = new ArrayList<>();
    if (subset.filtersAny()) {
      parts.add("documents that do not match " + setting("filter"));
    }
    if (subset.projectsAny()) {
      parts.add("fields that " + setting("projection") + " leaves out");
    }
    if (!privateFields.isNone()) {
      parts.add("the original values of private fields");
    }
    return parts;
  }

  private String setting(String key) {
    return (subset.rules().isEmpty() ? "`source.%s`" : "their collection's `%s`").formatted(key);
  }

  public boolean isAltered(Namespace collection, String path) {
    return isProjectedAway(subset.of(collection), path)
        || treatments(collection, path).findAny().isPresent();
  }

  /**
   * Whether two different values of this field are still different after masking and projection.
   */
  public boolean staysDistinct(Namespace collection, String path) {
    return !isProjectedAway(subset.of(collection), path)
        && treatments(collection, path).allMatch(PrivateFields.Treatment.HASH::equals);
  }

  /** Whether a field of this name, at any depth, gets a mask or a hash in place of its value. */
  public boolean replacesFieldNamed(Namespace collection, String name) {
    return privateFields.of(collection, deployment).stream()
        .filter(it -> it.treatment() != PrivateFields.Treatment.EXCLUDE)
        .anyMatch(it -> ("." + it.path()).endsWith("." + name));
  }

  /** Whether the filter of a partial index has a condition on an altered field. */
  public boolean testsAlteredField(Namespace collection, BsonDocument filter) {
    return filter.entrySet().stream()
        .anyMatch(it ->
            (it.getKey().startsWith("$") && it.getValue() instanceof BsonArray clauses)
                ? clauses.stream().anyMatch(one -> testsAlteredField(collection, one.asDocument()))
                : isAltered(collection, it.getKey()));
  }

  private Stream<PrivateFields.Treatment> treatments(Namespace collection, String path) {
    return privateFields.of(collection, deployment).stream()
        .filter(field -> overlap(field.path(), path))
        .map(PrivateFields.Field::treatment);
  }

  private static boolean isProjectedAway(Subset subset, String path) {
    if (!subset.isProjecting() || overlap("_id", path)) {
      return false;
    }
    Stream<String> named = subset.projection().keySet().stream();
    return subset.isExcluding()
        ? named.anyMatch(it -> overlap(it, path))
        : named.noneMatch(it -> (path + ".").startsWith(it + "."));
  }

  /** Whether one path is the other, or lies inside it. Array indexes in the paths are ignored. */
  private static boolean overlap(String one, String other) {
    List<String> first = names(one);
    List<String> second = names(other);
    int common = Math.min(first.size(), second.size());
    return first.subList(0, common).equals(second.subList(0, common));
  }

  private static List<String> names(String path) {
    return Stream.of(path.split("\\."))
        .filter(name -> !name.matches("\\d+") && !name.equals(PrivateFields.EVERY))
        .toList();
  }

  /** Whether a filter may contain the value of one of the collection's private fields. */
  public boolean mayReveal(Namespace collection, BsonValue filter) {
    return mayName(
        filter, privateFields.of(collection, deployment).stream().map(PrivateFields.Field::path));
  }

  /**
   * Like {@link #mayReveal(Namespace, BsonValue)}, for an aggregation pipeline, which can read any
   * collection.
   */
  public boolean mayReveal(BsonValue pipeline) {
    return mayName(pipeline, privateFields.fields().stream().map(PrivateFields.Field::path));
  }

  /** Whether masking or a projection may change which documents this validator accepts. */
  public boolean mayAffect(Namespace collection, BsonValue validator) {
    Subset own = subset.of(collection);
    return mayReveal(collection, validator)
        || (own.isProjecting()
            && (!own.isExcluding() || mayName(validator, own.projection().keySet().stream())));
  }

  /**
   * Whether an expression may refer to one of the paths. Queries and schemas spell paths in many
   * ways, so this errs on the side of privacy: it is true if any key or string has the first
   * segment of a path.
   */
  private static boolean mayName(BsonValue expression, Stream<String> paths) {
    Set<String> names = paths.map(path -> path.split("\\.")[0]).collect(Collectors.toSet());
    return !names.isEmpty()
        && words(expression)
            .flatMap(word -> Stream.of(word.split("[.$]")))
            .anyMatch(part -> names.contains(part) || ANY_FIELD_KEYWORDS.contains(part));
  }

  private static Stream<String> words(BsonValue value) {
    return switch (value) {
      case BsonString text -> Stream.of(text.getValue());
      case BsonArray array -> array.stream().flatMap(DocumentRules::words);
      case BsonDocument document
          when document.isDocument("additionalProperties")
              || SCRIPTS.stream().anyMatch(document::containsKey) ->
          ANY_FIELD_KEYWORDS.stream();
      case BsonDocument document ->
          Stream.concat(
              document.keySet().stream(), document.values().stream().flatMap(DocumentRules::words));
      default -> Stream.empty();
    };
  }
}
