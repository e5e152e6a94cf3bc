package dev.millrace.source.mongo.protocol;

import static dev.millrace.source.mongo.protocol.Expressions.all;
import static dev.millrace.source.mongo.protocol.Expressions.any;
import static dev.millrace.source.mongo.protocol.Expressions.anyElement;
import static dev.millrace.source.mongo.protocol.Expressions.bind;
import static dev.millrace.source.mongo.protocol.Expressions.isType;
import static dev.millrace.source.mongo.protocol.Expressions.not;
import static dev.millrace.source.mongo.protocol.Expressions.when;
import static dev.millrace.source.mongo.protocol.SubsetStages.operator;

import dev.millrace.source.Subset;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Translates a query into an expression that is true for the documents that {@code find} returns
 * from a collection without a collation. A change stream needs that: {@code $match} could only skip
 * the event of a document that no longer matches, and the target would keep its row.
 */
public final class QueryExpression {
  private static final BsonString DOCUMENT = new BsonString("$$CURRENT");
  private static final Set<String> ON_DOCUMENTS =
      Set.of("$and", "$or", "$nor", "$expr", "$comment");

  /**
   * The operators that the search for text comparisons skips. A collation does not affect them,
   * except {@code $expr}, which is checked separately.
   */
  private static final Set<String> WITHOUT_COLLATION =
      Set.of("$type", "$regex", "$options", "$comment", "$expr");

  private static final String SUPPORTED =
      "operators that Millrace can evaluate in a change stream: $and, $or, $nor, $expr; and for a field $eq, $ne, $gt, $gte, $lt, $lte, $in, $nin, $exists, $type, $regex, $size, $all, $elemMatch, $not";

  /** An expression that converts an array to a document, with the indexes as field names. */
  private static final BsonValue BY_INDEX =
      BsonDocument.parse(
          """
          {$arrayToObject: {$map: {input: {$range: [0, {$size: '$$this'}]}, as: 'i',
            in: {k: {$toString: '$$i'}, v: {$arrayElemAt: ['$$this', '$$i']}}}}}
          """);

  private final ValueConditions values;
  private final boolean nullMatchesInArrays;

  /**
   * @param nullMatchesUndefined true before MongoDB 8.0
   * @param nullMatchesInArrays whether {@code {"a.b": null}} finds {@code {a: [1]}} and {@code {a:
   *     []}}
   */
  public QueryExpression(boolean nullMatchesUndefined, boolean nullMatchesInArrays) {
    this.values = new ValueConditions(nullMatchesUndefined);
    this.nullMatchesInArrays = nullMatchesInArrays;
  }

  /**
   * Returns the expression, whose paths begin at {@code $$CURRENT}.
   *
   * @throws UnsupportedQueryException if there is none
   */
  public BsonValue of(BsonDocument query) {
    return matches(DOCUMENT, query);
  }

  /** Whether a collation could change what a query finds, apart from its {@code $expr}. */
  public static boolean comparesText(BsonValue query) {
    return switch (query) {
      case BsonArray list -> list.stream().anyMatch(QueryExpression::comparesText);
      case BsonDocument parts ->
          parts.entrySet().stream()
              .anyMatch(
                  it -> !WITHOUT_COLLATION.contains(it.getKey()) && comparesText(it.getValue()));
      default -> query.isString() || query.isSymbol();
    };
  }

  private BsonValue matches(BsonString document, BsonDocument query) {
    return all(query.entrySet().stream().map(it -> clause(document, it.getKey(), it.getValue())));
  }

  private BsonValue clause(BsonString document, String key, BsonValue operand) {
    if (!key.startsWith("$")) {
      return condition(QueryPath.Field.of(document, key), operand);
    }
    return switch (key) {
      case "$and" -> all(branches(document, key, operand));
      case "$or" -> any(branches(document, key, operand));
      case "$nor" -> not(any(branches(document, key, operand)));
      case "$comment" -> BsonBoolean.TRUE;
      case "$expr" -> {
        require(document.equals(DOCUMENT), key, "$expr outside of $elemMatch");
        yield operand;
      }
      default -> throw new UnsupportedQueryException(key, SUPPORTED);
    };
  }

  private Stream<BsonValue> branches(BsonString document, String key, BsonValue operand) {
    require(
        operand instanceof BsonArray list
            && !list.isEmpty()
            && list.stream().allMatch(BsonValue::isDocument),
        key,
        "a list of queries");
    return operand.asArray().stream().map(it -> matches(document, it.asDocument()));
  }

  private BsonValue condition(QueryPath path, BsonValue condition) {
    if (!hasOperators(condition)) {
      return comparedWith(path, condition).anyValueOrElement(it -> values.like(it, condition));
    }
    BsonDocument operators = condition.asDocument();
    return all(
        operators.entrySet().stream()
            .map(it -> operation(path, it.getKey(), it.getValue(), operators)));
  }

  /**
   * Whether a condition consists of query operators. A DBRef does not, although its field names
   * begin with a dollar sign.
   */
  public static boolean hasOperators(BsonValue value) {
    return value instanceof BsonDocument it
        && !it.isEmpty()
        && it.getFirstKey().startsWith("$")
        && !(it.containsKey("$ref") && it.containsKey("$id"));
  }

  private BsonValue operation(
      QueryPath path, String name, BsonValue operand, BsonDocument siblings) {
    return switch (name) {
      case "$eq" -> comparedWith(path, operand).anyValueOrElement(it -> values.equal(it, operand));
      case "$ne" -> {
        require(!operand.isRegularExpression(), name, "$not for a regular expression");
        yield not(operation(path, "$eq", operand, siblings));
      }
      case "$gt", "$gte", "$lt", "$lte" ->
          comparedWith(path, operand).anyValueOrElement(it -> values.ordered(name, it, operand));
      case "$in", "$nin" -> {
        List<BsonValue> list = listOfValues(name, operand);
        QueryPath compared =
            list.contains(BsonNull.VALUE) ? comparedWith(path, BsonNull.VALUE) : path;
        BsonValue isIn = compared.anyValueOrElement(it -> values.in(it, list));
        yield name.equals("$in") ? isIn : not(isIn);
      }
      case "$exists" -> {
        require(operand.isBoolean() || operand.isNumber(), name, "true or false");
        BsonValue exists = path.anyValue(it -> not(isType(it, "missing")));
        yield Subset.isTrue(operand) ? exists : not(exists);
      }
      case "$type" -> path.anyValueOrElement(it -> ValueConditions.ofType(it, operand));
      case "$size" -> path.anyValue(it -> ValueConditions.ofSize(it, operand));
      case "$regex" -> condition(path, regex(operand, siblings.get("$options")));
      case "$options" -> {
        require(siblings.containsKey("$regex"), name, "$regex beside it");
        yield BsonBoolean.TRUE;
      }
      case "$all" -> hasAll(path, operand);
      case "$elemMatch" -> {
        require(operand.isDocument(), name, "a query");
        yield path.anyValue(
            array -> anyElement(array, it -> elementMatches(it, operand.asDocument())));
      }
      case "$not" -> {
        require(
            hasOperators(operand) || operand.isRegularExpression(),
            name,
            "operators or a regular expression; for a value, use $ne");
        yield not(condition(path, operand));
      }
      default -> throw new UnsupportedQueryException(name, SUPPORTED);
    };
  }

  private QueryPath comparedWith(QueryPath path, BsonValue operand) {
    return nullMatchesInArrays && operand.isNull() ? path.withMissingInArrays() : path;
  }

  private static List<BsonValue> listOfValues(String name, BsonValue operand) {
    require(
        operand instanceof BsonArray list && list.stream().noneMatch(QueryExpression::hasOperators),
        name,
        "a list of values");
    return operand.asArray();
  }

  private static BsonValue regex(BsonValue pattern, @Nullable BsonValue options) {
    if (pattern.isRegularExpression() && options == null) {
      return pattern;
    }
    require(
        pattern.isString() && (options == null || options.isString()),
        "$regex",
        "text in $regex and in $options");
    return new BsonRegularExpression(
        pattern.asString().getValue(), options == null ? "" : options.asString().getValue());
  }

  private BsonValue hasAll(QueryPath path, BsonValue operand) {
    List<BsonValue> conditions =
        operand instanceof BsonArray list
                && list.stream()
                    .allMatch(it ->
                        it.isDocument() && it.asDocument().keySet().equals(Set.of("$elemMatch")))
            ? list
            : listOfValues("$all", operand);
    return conditions.isEmpty()
        ? BsonBoolean.FALSE
        : all(conditions.stream().map(it -> condition(path, it)));
  }

  private BsonValue elementMatches(BsonString element, BsonDocument query) {
    if (hasOperators(query) && !ON_DOCUMENTS.contains(query.getFirstKey())) {
      return condition(new QueryPath.Element(element), query);
    }
    BsonValue document = operator("$cond", operator("$isArray", element), BY_INDEX, element);
    return when(isType(element, "object", "array"), bind(document, it -> matches(it, query)));
  }

  private static void require(boolean holds, String operator, String expected) {
    if (!holds) {
      throw new UnsupportedQueryException("an invalid " + operator, expected);
    }
  }
}
