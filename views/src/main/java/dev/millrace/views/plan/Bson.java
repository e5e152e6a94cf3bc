package dev.millrace.views.plan;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Builds the small documents that stages and queries consist of. */
public final class Bson {
  public static final BsonInt32 ONE = new BsonInt32(1);

  private Bson() {}

  public static BsonDocument of(String name, BsonValue value) {
    return new BsonDocument(name, value);
  }

  public static BsonArray array(BsonValue... elements) {
    return new BsonArray(List.of(elements));
  }

  /** The expression that reads a field. */
  public static BsonString reference(String field) {
    return new BsonString("$" + field);
  }

  /** The value of a document's first field, such as the body of a stage or an operand. */
  public static BsonValue body(BsonDocument stage) {
    return stage.values().iterator().next();
  }

  public static BsonValue id(BsonDocument document) {
    return document.get("_id", BsonNull.VALUE);
  }

  /** The operator that an expression applies; empty for a field, a constant or an object. */
  public static String operator(BsonValue expression) {
    return expression instanceof BsonDocument it
            && it.size() == 1
            && it.getFirstKey().startsWith("$")
        ? it.getFirstKey()
        : "";
  }

  /** Whether the expression is an object with fields of its own, such as {@code {a: "$b"}}. */
  public static boolean isObject(BsonValue expression) {
    return expression instanceof BsonDocument it
        && it.keySet().stream().noneMatch(name -> name.startsWith("$"));
  }

  /** The arguments of an operator. MongoDB allows a single one without the array around it. */
  public static List<BsonValue> arguments(BsonValue expression) {
    BsonValue operand = body(expression.asDocument());
    return operand.isArray() ? operand.asArray() : List.of(operand);
  }

  public static List<BsonDocument> stages(@Nullable BsonValue pipeline) {
    return pipeline == null
        ? List.of()
        : pipeline.asArray().stream().map(BsonValue::asDocument).toList();
  }

  /** A changeable copy of the top level. */
  public static BsonDocument copy(BsonDocument document) {
    BsonDocument copy = new BsonDocument();
    copy.putAll(document);
    return copy;
  }

  /** Whether a field or an operator at any depth has one of these names. */
  public static boolean mentions(BsonValue value, Set<String> names) {
    return switch (value) {
      case BsonArray array -> array.stream().anyMatch(it -> mentions(it, names));
      case BsonDocument document ->
          document.entrySet().stream()
              .anyMatch(it -> names.contains(it.getKey()) || mentions(it.getValue(), names));
      default -> false;
    };
  }

  /** Puts a dollar sign before each word. */
  public static Set<String> operators(String words) {
    return Stream.of(words.strip().split("\\s+"))
        .map(it -> "$" + it)
        .collect(Collectors.toUnmodifiableSet());
  }
}
