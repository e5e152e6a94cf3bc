package dev.millrace.views.plan;

import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Finds the fields that an expression or a query reads. */
public final class References {

  private static final Set<String> SORTING = Bson.operators("top topN bottom bottomN");
  static final Set<String> CONSTANT = Bson.operators("literal const");
  private static final Set<String> LOGICAL = Bson.operators("and or nor");
  private static final Set<String> DOCUMENT_VARIABLES = Set.of("$$ROOT", "$$CURRENT");

  private References() {}

  /** The field, if the expression is nothing but a reference to one. */
  static Optional<FieldPath> field(BsonValue expression) {
    if (!(expression instanceof BsonString text) || !text.getValue().startsWith("$")) {
      return Optional.empty();
    }
    if (!text.getValue().startsWith("$$")) {
      return Optional.of(FieldPath.of(text.getValue().substring(1)));
    }
    FieldPath variable = FieldPath.of(text.getValue());
    return DOCUMENT_VARIABLES.contains(variable.first())
        ? Optional.of(variable.rest())
        : Optional.empty();
  }

  public static Fields ofExpression(BsonValue expression) {
    return switch (expression) {
      case BsonString text ->
          field(text).map(it -> Fields.NONE.with(it, Fields.ALL)).orElse(Fields.NONE);
      case BsonArray array ->
          array.stream().map(References::ofExpression).reduce(Fields.NONE, Fields::and);
      case BsonDocument document ->
          document.entrySet().stream()
              .map(it -> ofOperand(it.getKey(), it.getValue()))
              .reduce(Fields.NONE, Fields::and);
      default -> Fields.NONE;
    };
  }

  private static Fields ofOperand(String name, BsonValue operand) {
    if (CONSTANT.contains(name)) {
      return Fields.NONE;
    }
    Fields read = ofExpression(operand);
    BsonDocument arguments = operand instanceof BsonDocument it ? it : new BsonDocument();
    if (readsWholeDocument(name, operand)) {
      return Fields.ALL;
    }
    return SORTING.contains(name) && arguments.get("sortBy") instanceof BsonDocument order
        ? read.and(ofOrder(order))
        : read;
  }

  /** Whether an operator can read any field without naming it in a reference. */
  static boolean readsWholeDocument(String operator, BsonValue operand) {
    return operator.equals("$meta")
        || (operator.equals("$getField")
            && !(operand instanceof BsonDocument it && it.containsKey("input")));
  }

  static boolean hasVariable(BsonValue stages, String name) {
    return switch (stages) {
      case BsonString text -> FieldPath.of(text.getValue()).first().equals("$$" + name);
      case BsonArray array -> array.stream().anyMatch(it -> hasVariable(it, name));
      case BsonDocument document ->
          document.values().stream().anyMatch(it -> hasVariable(it, name));
      default -> false;
    };
  }

  public static Fields ofOrder(BsonDocument order) {
    Fields read = ofExpression(order);
    for (String field : order.keySet()) {
      read = read.with(FieldPath.of(field), Fields.ALL);
    }
    return read;
  }

  public static Fields ofQuery(BsonDocument query) {
    return query.entrySet().stream()
        .map(it -> ofCondition(it.getKey(), it.getValue()))
        .reduce(Fields.NONE, Fields::and);
  }

  private static Fields ofCondition(String name, BsonValue condition) {
    if (LOGICAL.contains(name)) {
      return condition.asArray().stream()
          .map(it -> ofQuery(it.asDocument()))
          .reduce(Fields.NONE, Fields::and);
    }
    return switch (name) {
      case "$expr" -> ofExpression(condition);

      case "$comment" -> Fields.NONE;
      default ->
          name.startsWith("$") ? Fields.ALL : Fields.NONE.with(FieldPath.of(name), Fields.ALL);
    };
  }

  /** Replaces each text of an expression that could be a reference to a field or a variable. */
  static BsonValue replacing(BsonValue expression, Function<BsonString, BsonValue> replacement) {
    return switch (expression) {
      case BsonString text -> replacement.apply(text);
      case BsonArray array ->
          new BsonArray(array.stream().map(it -> replacing(it, replacement)).toList());
      case BsonDocument document when !CONSTANT.contains(Bson.operator(document)) ->
          withValues(document, (name, it) -> replacing(it, replacement));
      default -> expression;
    };
  }

  /**
   * Returns the body of a stage, with each expression changed that reads the arriving documents. In
   * a query, only {@code $expr} is one. Stages inside the stage stay as they are.
   */
  static BsonValue inExpressions(BsonDocument stage, UnaryOperator<BsonValue> change) {
    BsonValue body = Bson.body(stage);
    return switch (stage.getFirstKey()) {
      case "$match" -> inQuery(body, change);
      case "$facet", "$unionWith" -> body;
      case "$lookup", "$graphLookup", "$geoNear" ->
          withValues(
              body.asDocument(),
              (name, it) ->
                  switch (name) {
                    case "let", "startWith", "near" -> change.apply(it);
                    case "query", "restrictSearchWithMatch" -> inQuery(it, change);
                    default -> it;
                  });
      default -> change.apply(body);
    };
  }

  private static BsonValue inQuery(BsonValue query, UnaryOperator<BsonValue> change) {
    return withValues(
        query.asDocument(),
        (name, it) -> {
          if (LOGICAL.contains(name)) {
            return new BsonArray(it.asArray().stream().map(part -> inQuery(part, change)).toList());
          }
          return name.equals("$expr") ? change.apply(it) : it;
        });
  }

  private static BsonDocument withValues(
      BsonDocument document, BiFunction<String, BsonValue, BsonValue> change) {
    BsonDocument copy = Bson.copy(document);
    copy.replaceAll(change);
    return copy;
  }
}
