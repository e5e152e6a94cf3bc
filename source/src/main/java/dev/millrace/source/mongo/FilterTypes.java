package dev.millrace.source.mongo;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/**
 * Finds values in a collection's filter whose type the field never has. MongoDB reports no error
 * for them: {@code {opted_out: {$ne: "true"}}} matches every document.
 */
final class FilterTypes {
  /** An array is no evidence of a mistake, because a query compares its elements. */
  private static final List<ValueType> EVIDENCE =
      Stream.of(ValueType.values()).filter(it -> it != ValueType.ARRAY).toList();

  private final Namespace collection;
  private final Predicate<BsonDocument> sampleHas;

  /**
   * @param sampleHas whether a document in a sample of the collection matches a query
   */
  FilterTypes(Namespace collection, Predicate<BsonDocument> sampleHas) {
    this.collection = collection;
    this.sampleHas = sampleHas;
  }

  Stream<Finding> mismatches(BsonDocument filter) {
    return FilterComparison.in(filter).stream()
        .filter(it -> !has(it.path(), List.of(it.type())))
        .flatMap(it -> typeOf(it.path()).map(actual -> warning(it, actual)).stream());
  }

  /** A type that the field has; empty if it is always missing or null. */
  private Optional<ValueType> typeOf(String path) {
    return has(path, EVIDENCE)
        ? EVIDENCE.stream().filter(type -> has(path, List.of(type))).findFirst()
        : Optional.empty();
  }

  private boolean has(String path, List<ValueType> types) {
    return sampleHas.test(ValueType.query(path, types));
  }

  private Finding warning(FilterComparison comparison, ValueType actual) {
    Phrase effect =
        Phrase.of(
            comparison.excludes()
                ? "the target may get documents of {collection} that the filter is meant to leave out"
                : "the target may lack documents of {collection} that the filter is meant to select, and Millrace DELETES those that it has",
            collection);
    ValueType written = comparison.type();
    return Warning.of(
            "MR-FILTER-TYPE",
            "{}, because the filter compares {field} with {}. In a sample, that field has {} and never {}, and different types do not match: {}",
            effect,
            comparison.path(),
            written.noun,
            actual.noun,
            written.noun,
            (written == ValueType.ARRAY ? written : actual).howToWrite)
        .about(collection)
        .risk(comparison.excludes() ? Warning.Risk.EXPOSES : Warning.Risk.DELETES)
        .finding();
  }
}
