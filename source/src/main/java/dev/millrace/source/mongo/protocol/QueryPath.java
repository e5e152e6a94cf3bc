package dev.millrace.source.mongo.protocol;

import static dev.millrace.source.mongo.protocol.Expressions.anyElement;
import static dev.millrace.source.mongo.protocol.Expressions.bind;
import static dev.millrace.source.mongo.protocol.Expressions.isType;
import static dev.millrace.source.mongo.protocol.Expressions.literal;
import static dev.millrace.source.mongo.protocol.Expressions.not;
import static dev.millrace.source.mongo.protocol.Expressions.when;
import static dev.millrace.source.mongo.protocol.SubsetStages.operator;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The values that a condition of a query tests. A path of a query branches at each array, and a
 * condition holds if any branch meets it.
 */
sealed interface QueryPath {
  /** Whether a value meets the test. An array at the end of the path is one value. */
  BsonValue anyValue(UnaryOperator<BsonValue> test);

  /** As {@link #anyValue}, but the elements of an array at the end count too. */
  BsonValue anyValueOrElement(UnaryOperator<BsonValue> test);

  /**
   * This path as MongoDB 9.0 compares it with null: the rest of the path is missing below an empty
   * array, and below each element that is no document.
   */
  default QueryPath withMissingInArrays() {
    return this;
  }

  /** One element in {@code $elemMatch}. If it is an array itself, it is not searched. */
  record Element(BsonValue value) implements QueryPath {
    @Override
    public BsonValue anyValue(UnaryOperator<BsonValue> test) {
      return test.apply(value);
    }

    @Override
    public BsonValue anyValueOrElement(UnaryOperator<BsonValue> test) {
      return test.apply(value);
    }
  }

  /** A dotted path in the document that a variable holds. */
  record Field(BsonString document, List<String> names, boolean isMissingInArrays)
      implements QueryPath {
    private static final Pattern INDEX = Pattern.compile("0|[1-9]\\d{0,8}");

    /**
     * Limits a path, because its expression nests deeper with each name, and doubles in size with
     * each array index.
     */
    private static final int MAX_NAMES = 10;

    static Field of(BsonString document, String path) {
      List<String> names = List.of(path.split("\\.", -1));
      if (names.size() > MAX_NAMES
          || names.stream().anyMatch(it -> it.isEmpty() || it.startsWith("$"))) {
        throw new UnsupportedQueryException(
            "the path " + path,
            "at most %d names, none of which is empty or begins with $".formatted(MAX_NAMES));
      }
      for (int i = 2; i < names.size(); i++) {
        if (isIndex(names.get(i - 1)) && isIndex(names.get(i))) {
          throw new UnsupportedQueryException(
              "the path " + path,
              "no array index directly after another; or $expr with $arrayElemAt");
        }
      }
      return new Field(document, names, false);
    }

    @Override
    public QueryPath withMissingInArrays() {
      // MongoDB's manual does not say which elements count as missing beside the indexed one.
      if (names.stream().skip(1).anyMatch(Field::isIndex)) {
        throw new UnsupportedQueryException(
            "a comparison of %s with null".formatted(String.join(".", names)),
            "no array index in such a path since MongoDB 9.0; use $exists, $type or $expr");
      }
      return new Field(document, names, true);
    }

    private static boolean isIndex(String name) {
      return INDEX.matcher(name).matches();
    }

    @Override
    public BsonValue anyValue(UnaryOperator<BsonValue> test) {
      return inDocument(document, 0, test, false);
    }

    @Override
    public BsonValue anyValueOrElement(UnaryOperator<BsonValue> test) {
      return inDocument(document, 0, test, true);
    }

    private BsonValue inDocument(
        BsonString parent, int depth, UnaryOperator<BsonValue> test, boolean elements) {
      BsonString value = new BsonString(parent.getValue() + "." + names.get(depth));
      if (depth < names.size() - 1) {
        return below(value, depth + 1, test, elements);
      }
      return elements
          ? operator("$or", test.apply(value), anyElement(value, test::apply))
          : test.apply(value);
    }

    /**
     * Tests the rest of the path below a value. Below a scalar the field counts as missing, but
     * scalars in an array are ignored, unless {@link #isMissingInArrays}.
     */
    private BsonValue below(
        BsonString value, int depth, UnaryOperator<BsonValue> test, boolean elements) {
      BsonValue isArray = operator("$isArray", value);
      BsonValue single = new BsonArray(List.of(documentOrEmpty(value)));
      if (isMissingInArrays) {
        BsonValue hasElements = when(isArray, operator("$size", value));
        return anyElement(
            operator("$cond", hasElements, value, single),
            it -> bind(documentOrEmpty(it), parent -> inDocument(parent, depth, test, elements)));
      }
      BsonValue parents = operator("$cond", isArray, value, single);
      BsonValue byName =
          anyElement(
              parents, it -> when(isType(it, "object"), inDocument(it, depth, test, elements)));
      if (!isIndex(names.get(depth))) {
        return byName;
      }
      BsonValue element =
          operator("$arrayElemAt", value, new BsonInt32(Integer.parseInt(names.get(depth))));
      BsonValue byIndex =
          bind(
              element,
              it ->
                  depth == names.size() - 1
                      ? when(not(isType(it, "missing")), test.apply(it))
                      : when(isType(it, "object", "array"), below(it, depth + 1, test, elements)));
      return operator("$or", byName, when(isArray, byIndex));
    }

    private static BsonValue documentOrEmpty(BsonValue value) {
      return operator("$cond", isType(value, "object"), value, literal(new BsonDocument()));
    }
  }
}
