package dev.millrace.source.mongo;

import dev.millrace.source.mongo.protocol.QueryExpression;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * A filter's comparison of a field with a value. It holds only the value's type, because the value
 * may be private.
 *
 * @param path dotted, also for a field inside {@code $elemMatch}
 * @param excludes whether the filter leaves out the documents for which the comparison holds
 */
record FilterComparison(String path, ValueType type, boolean excludes) {
  /** The comparisons of a valid filter, except those in {@code $expr}, which work across types. */
  static List<FilterComparison> in(BsonDocument filter) {
    return ofParts("", filter, false).distinct().toList();
  }

  private static Stream<FilterComparison> ofParts(String path, BsonValue parts, boolean excludes) {
    return parts instanceof BsonDocument document
        ? document.entrySet().stream()
            .flatMap(it -> ofPart(path, it.getKey(), it.getValue(), excludes))
        : Stream.empty();
  }

  private static Stream<FilterComparison> ofPart(
      String path, String key, BsonValue operand, boolean excludes) {
    return switch (key) {
      case "$and", "$or" -> elements(operand).flatMap(it -> ofParts(path, it, excludes));
      case "$nor" -> elements(operand).flatMap(it -> ofParts(path, it, !excludes));
      case "$elemMatch" -> ofParts(path, operand, excludes);
      case "$not" -> ofCondition(path, operand, !excludes);
      case "$eq", "$gt", "$gte", "$lt", "$lte", "$regex" -> ofValue(path, operand, excludes);
      case "$ne" -> ofValue(path, operand, !excludes);
      case "$in", "$all" -> elements(operand).flatMap(it -> ofCondition(path, it, excludes));
      case "$nin" -> elements(operand).flatMap(it -> ofValue(path, it, !excludes));
      default ->
          key.startsWith("$")
              ? Stream.empty()
              : ofCondition(path.isEmpty() ? key : path + "." + key, operand, excludes);
    };
  }

  private static Stream<FilterComparison> ofCondition(
      String path, BsonValue condition, boolean excludes) {
    return QueryExpression.hasOperators(condition)
        ? ofParts(path, condition, excludes)
        : ofValue(path, condition, excludes);
  }

  private static Stream<FilterComparison> ofValue(String path, BsonValue value, boolean excludes) {
    // Like a null, an empty text or list stands for a missing value of any type: $nin: [null, ""].
    boolean isEmpty =
        (value.isString() && value.asString().getValue().isEmpty())
            || (value.isArray() && value.asArray().isEmpty());
    return isEmpty
        ? Stream.empty()
        : ValueType.of(value).map(type -> new FilterComparison(path, type, excludes)).stream();
  }

  private static Stream<BsonValue> elements(BsonValue list) {
    return list.isArray() ? list.asArray().stream() : Stream.empty();
  }
}
