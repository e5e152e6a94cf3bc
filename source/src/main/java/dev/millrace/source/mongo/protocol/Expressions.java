package dev.millrace.source.mongo.protocol;

import static dev.millrace.source.mongo.protocol.SubsetStages.operator;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Builds aggregation expressions. */
final class Expressions {
  private Expressions() {}

  static BsonValue all(Stream<BsonValue> conditions) {
    return joined("$and", conditions.toList());
  }

  static BsonValue any(Stream<BsonValue> conditions) {
    return joined("$or", conditions.toList());
  }

  private static BsonValue joined(String name, List<BsonValue> conditions) {
    return conditions.size() == 1
        ? conditions.getFirst()
        : new BsonDocument(name, new BsonArray(conditions));
  }

  static BsonValue not(BsonValue condition) {
    return operator("$not", condition);
  }

  /**
   * Evaluates the condition only if the guard is true. {@code $and} does not promise to
   * short-circuit.
   */
  static BsonValue when(BsonValue guard, BsonValue condition) {
    return operator("$cond", guard, condition, BsonBoolean.FALSE);
  }

  static BsonValue isType(BsonValue value, String... names) {
    return operator(
        "$in",
        operator("$type", value),
        new BsonArray(Stream.of(names).map(BsonString::new).toList()));
  }

  static BsonValue literal(BsonValue value) {
    return new BsonDocument("$literal", value);
  }

  /**
   * Binds a value to a variable, so that the body can access its fields. It shadows the variable of
   * an outer call.
   */
  static BsonValue bind(BsonValue value, Function<BsonString, BsonValue> body) {
    return new BsonDocument(
        "$let",
        new BsonDocument("vars", new BsonDocument("bound", value))
            .append("in", body.apply(new BsonString("$$bound"))));
  }

  /** Whether the value is an array in which an element meets the condition. */
  static BsonValue anyElement(BsonValue value, Function<BsonString, BsonValue> condition) {
    BsonDocument each =
        new BsonDocument("input", value).append("in", condition.apply(new BsonString("$$this")));
    return when(
        operator("$isArray", value), operator("$anyElementTrue", new BsonDocument("$map", each)));
  }
}
