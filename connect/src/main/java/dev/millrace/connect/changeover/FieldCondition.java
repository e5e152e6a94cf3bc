package dev.millrace.connect.changeover;

import dev.millrace.source.Subset;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Evaluates a query condition locally, on a known value such as a collection name. */
final class FieldCondition {
  private FieldCondition() {}

  /**
   * Whether the value meets the condition.
   *
   * @param value null if the field is missing; never an array or a number
   * @throws IllegalArgumentException if the condition is unsupported. That depends only on the
   *     condition and on whether the field is missing
   */
  static boolean isMet(BsonValue condition, @Nullable BsonValue value) {
    if (!(condition instanceof BsonDocument operators)
        || operators.isEmpty()
        || !operators.getFirstKey().startsWith("$")) {
      return matches(condition, value);
    }
    boolean all = true;
    for (Map.Entry<String, BsonValue> each : operators.entrySet()) {
      BsonValue operand = each.getValue();
      all &=
          switch (each.getKey()) {
            case "$eq" -> isEqual(operand, value);
            case "$ne" -> !isEqual(operand, value);
            case "$in" -> isIn(operand, value);
            case "$nin" -> !isIn(operand, value);
            case "$not" -> !isMet(operand, value);
            case "$exists" -> Subset.isTrue(operand) == (value != null);
            case "$regex" -> matches(regex(operand, operators), value);
            case "$options" -> true;
            default -> ofMissingField(each.getKey(), operand, value);
          };
    }
    return all;
  }

  private static boolean ofMissingField(
      String operator, BsonValue operand, @Nullable BsonValue value) {
    if (value != null
        || !Set.of("$gt", "$gte", "$lt", "$lte", "$type", "$size", "$elemMatch")
            .contains(operator)) {
      throw new IllegalArgumentException(operator + " is not supported there");
    }
    return operand.isNull() && (operator.equals("$gte") || operator.equals("$lte"));
  }

  private static boolean isEqual(BsonValue operand, @Nullable BsonValue value) {
    if (operand instanceof BsonDocument one && value instanceof BsonDocument other) {
      // Compare the JSON texts, because the order of fields matters to MongoDB, and
      // BsonDocument.equals ignores it.
      return one.toJson().equals(other.toJson());
    }
    return value == null ? operand.isNull() : operand.equals(value);
  }

  private static boolean isIn(BsonValue list, @Nullable BsonValue value) {
    boolean any = false;
    for (BsonValue each : list.asArray()) {
      any |= matches(each, value);
    }
    return any;
  }

  private static boolean matches(BsonValue operand, @Nullable BsonValue value) {
    if (operand instanceof BsonRegularExpression regex) {
      Pattern pattern = compile(regex);
      return value instanceof BsonString text && pattern.matcher(text.getValue()).find();
    }
    return isEqual(operand, value);
  }

  private static BsonValue regex(BsonValue operand, BsonDocument operators) {
    String options = operators.getString("$options", new BsonString("")).getValue();
    return operand instanceof BsonRegularExpression regex
        ? new BsonRegularExpression(regex.getPattern(), regex.getOptions() + options)
        : new BsonRegularExpression(operand.asString().getValue(), options);
  }

  private static Pattern compile(BsonRegularExpression regex) {
    // Java and MongoDB interpret "[:" and "&&" differently.
    if (regex.getPattern().contains("[:") || regex.getPattern().contains("&&")) {
      throw new IllegalArgumentException("write the regular expression without [: and &&");
    }
    return Pattern.compile("(?du" + regex.getOptions() + ")" + regex.getPattern());
  }
}
