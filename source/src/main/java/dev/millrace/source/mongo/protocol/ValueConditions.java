package dev.millrace.source.mongo.protocol;

import static dev.millrace.source.mongo.protocol.Expressions.any;
import static dev.millrace.source.mongo.protocol.Expressions.isType;
import static dev.millrace.source.mongo.protocol.Expressions.literal;
import static dev.millrace.source.mongo.protocol.Expressions.when;
import static dev.millrace.source.mongo.protocol.SubsetStages.operator;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonNumber;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;

/**
 * Translates query operators into aggregation expressions on one value. They raise no error,
 * whatever the value is.
 */
final class ValueConditions {
  private static final String[] NUMBERS = {"int", "long", "double", "decimal"};
  private static final String[] TEXTS = {"string", "symbol"};
  private static final BsonValue NAN = new BsonDouble(Double.NaN);

  /** MongoDB's names of the BSON types 1 to 19. */
  private static final List<String> TYPES =
      List.of(
          "double",
          "string",
          "object",
          "array",
          "binData",
          "undefined",
          "objectId",
          "bool",
          "date",
          "null",
          "regex",
          "dbPointer",
          "javascript",
          "symbol",
          "javascriptWithScope",
          "int",
          "timestamp",
          "long",
          "decimal");

  private static final Map<Long, String> MIN_AND_MAX_KEY_TYPES =
      Map.of(-1L, "minKey", 127L, "maxKey");

  private final boolean nullMatchesUndefined;

  ValueConditions(boolean nullMatchesUndefined) {
    this.nullMatchesUndefined = nullMatchesUndefined;
  }

  BsonValue equal(BsonValue value, BsonValue operand) {
    if (operand.isNull()) {
      return nullMatchesUndefined
          ? isType(value, "null", "missing", "undefined")
          : isType(value, "null", "missing");
    }
    return operator("$eq", value, literal(requireDefined(operand)));
  }

  /** As {@link #equal}, but an operand that is a regular expression is matched against text. */
  BsonValue like(BsonValue value, BsonValue operand) {
    if (!(operand instanceof BsonRegularExpression regex)) {
      return equal(value, operand);
    }
    // This turns a symbol into a string.
    BsonValue text = operator("$substrBytes", value, new BsonInt32(0), new BsonInt32(-1));
    BsonValue found =
        new BsonDocument("$regexMatch", new BsonDocument("input", text).append("regex", regex));
    return operator("$cond", isType(value, TEXTS), found, equal(value, regex));
  }

  BsonValue in(BsonValue value, List<BsonValue> operands) {
    Predicate<BsonValue> isSpecial = it -> it.isNull() || it.isRegularExpression();
    BsonArray plain =
        new BsonArray(
            operands.stream()
                .filter(isSpecial.negate())
                .map(ValueConditions::requireDefined)
                .toList());
    return any(
        Stream.concat(
            Stream.of(operator("$in", value, literal(plain))),
            operands.stream().filter(isSpecial).map(it -> like(value, it))));
  }

  private static BsonValue requireDefined(BsonValue operand) {
    if (operand.getBsonType() == BsonType.UNDEFINED) {
      throw new UnsupportedQueryException("a comparison with undefined", "{$type: undefined}");
    }
    return operand;
  }

  /**
   * Translates {@code $gt}, {@code $gte}, {@code $lt} or {@code $lte}. As in a query, only a value
   * of the operand's kind can match, and NaN is neither less nor greater than any number.
   */
  BsonValue ordered(String comparison, BsonValue value, BsonValue operand) {
    if (operand.isNull() || isNan(operand)) {
      return Set.of("$gte", "$lte").contains(comparison)
          ? equal(value, operand)
          : BsonBoolean.FALSE;
    }
    BsonValue isComparable =
        switch (operand.getBsonType()) {
          case INT32, INT64, DOUBLE, DECIMAL128 ->
              operator("$and", isType(value, NUMBERS), operator("$ne", value, NAN));
          case STRING, SYMBOL -> isType(value, TEXTS);
          case DATE_TIME, TIMESTAMP, OBJECT_ID, BOOLEAN, BINARY, DOCUMENT ->
              isType(value, TYPES.get(operand.getBsonType().getValue() - 1));
          default ->
              throw new UnsupportedQueryException(
                  comparison + " with a value of an unsupported type",
                  "a number, text, date, timestamp, ObjectId, Boolean, binary value or document");
        };
    return when(isComparable, operator(comparison, value, literal(operand)));
  }

  private static boolean isNan(BsonValue operand) {
    return operand instanceof BsonNumber number && Double.isNaN(number.doubleValue());
  }

  static BsonValue ofType(BsonValue value, BsonValue operand) {
    List<BsonValue> types =
        operand instanceof BsonArray list && !list.isEmpty() ? list : List.of(operand);
    return isType(value, types.stream().flatMap(ValueConditions::typeNames).toArray(String[]::new));
  }

  private static Stream<String> typeNames(BsonValue type) {
    String name = type instanceof BsonString text ? text.getValue() : "";
    if (isWhole(type)) {
      long code = type.asNumber().longValue();
      name =
          code >= 1 && code <= TYPES.size()
              ? TYPES.get((int) code - 1)
              : MIN_AND_MAX_KEY_TYPES.getOrDefault(code, "");
    }
    if (name.equals("number")) {
      return Stream.of(NUMBERS);
    }
    if (!TYPES.contains(name) && !MIN_AND_MAX_KEY_TYPES.containsValue(name)) {
      throw new UnsupportedQueryException(
          "$type with an unknown type",
          "the name or number of a BSON type, such as string, number, date or \"null\"");
    }
    return Stream.of(name);
  }

  static BsonValue ofSize(BsonValue value, BsonValue operand) {
    if (!isWhole(operand) || operand.asNumber().longValue() < 0) {
      throw new UnsupportedQueryException("an invalid $size", "a whole number, 0 or more");
    }
    return when(operator("$isArray", value), operator("$eq", operator("$size", value), operand));
  }

  private static boolean isWhole(BsonValue value) {
    return value.isNumber() && value.asNumber().doubleValue() == value.asNumber().intValue();
  }
}
