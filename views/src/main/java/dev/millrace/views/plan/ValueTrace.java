package dev.millrace.views.plan;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Finds the fields whose values can appear in the result of an expression. An operator that only
 * moves values, such as {@code $first}, passes on just the wanted parts of them. Any other operator
 * may reveal all that it reads.
 */
final class ValueTrace {
  /** The result has some of the arguments, or of their elements or fields. */
  private static final Set<String> MOVES_ALL =
      Bson.operators("ifNull mergeObjects concatArrays setUnion push addToSet reverseArray");

  /** As above, for the first argument. The others choose from it. */
  private static final Set<String> MOVES_FIRST = Bson.operators("first last arrayElemAt slice");

  /** The result has elements of {@code input} or {@code output}, as after a $match or a $sort. */
  private static final Set<String> SELECTS =
      Bson.operators("filter sortArray firstN lastN top topN bottom bottomN");

  /** For each variable of a {@code $map}, traces the wanted parts of its value. */
  private final Map<String, UnaryOperator<Fields>> variables;

  private ValueTrace(Map<String, UnaryOperator<Fields>> variables) {
    this.variables = variables;
  }

  /**
   * @param wanted the parts of the result that matter
   */
  static Fields of(BsonValue expression, Fields wanted) {
    return new ValueTrace(Map.of()).trace(expression, wanted);
  }

  private Fields trace(BsonValue expression, Fields wanted) {
    if (wanted.isNone()) {
      return Fields.NONE;
    }
    return switch (expression) {
      case BsonString text -> ofText(text, wanted);
      case BsonArray array -> all(array, wanted);
      case BsonDocument object when Bson.isObject(object) ->
          object.entrySet().stream()
              .map(it -> trace(it.getValue(), wanted.at(FieldPath.of(it.getKey()))))
              .reduce(Fields.NONE, Fields::and);
      case BsonDocument call -> ofOperator(call, wanted);
      default -> Fields.NONE;
    };
  }

  private Fields all(Collection<BsonValue> expressions, Fields wanted) {
    return expressions.stream().map(it -> trace(it, wanted)).reduce(Fields.NONE, Fields::and);
  }

  private Fields ofText(BsonString text, Fields wanted) {
    FieldPath path = FieldPath.of(text.getValue());
    UnaryOperator<Fields> variable = variables.get(path.first());
    return variable != null
        ? variable.apply(Fields.NONE.with(path.rest(), wanted))
        : References.field(text).map(it -> Fields.NONE.with(it, wanted)).orElse(Fields.NONE);
  }

  private Fields ofOperator(BsonDocument call, Fields wanted) {
    String operator = Bson.operator(call);
    List<BsonValue> arguments = Bson.arguments(call);
    BsonDocument options = Bson.body(call) instanceof BsonDocument it ? it : new BsonDocument();
    if (References.CONSTANT.contains(operator)) {
      return Fields.NONE;
    } else if (References.readsWholeDocument(operator, Bson.body(call))) {
      return Fields.ALL;
    } else if (operator.equals("$size") || operator.equals("$isArray")) {
      return all(arguments, Fields.COUNT);
    } else if (MOVES_ALL.contains(operator)) {
      return all(arguments, wanted.asElement());
    } else if (MOVES_FIRST.contains(operator) && !arguments.isEmpty()) {
      return trace(arguments.getFirst(), wanted.asElement())
          .and(all(arguments.subList(1, arguments.size()), Fields.ALL));
    } else if (SELECTS.contains(operator)) {
      return all(named(options, "input", "output"), wanted.asElement())
          .and(all(named(options, "n", "limit"), Fields.ALL))
          .and(wanted.overlaps(Fields.ALL) ? comparedByFilter(options) : Fields.NONE);
    } else if (operator.equals("$cond")) {
      List<BsonValue> three =
          arguments.size() == 3 ? arguments : named(options, "if", "then", "else");
      return trace(three.getFirst(), Fields.ALL).and(all(three.subList(1, 3), wanted));
    } else if (operator.equals("$map") && !new BsonString("CURRENT").equals(options.get("as"))) {
      return ofMap(options, wanted);
    }
    return all(call.values(), Fields.ALL);
  }

  /** An element that a {@code $filter} keeps can equal the value that it was compared with. */
  private Fields comparedByFilter(BsonDocument options) {
    Map<String, UnaryOperator<Fields>> outer = new HashMap<>(variables);
    outer.remove(elementVariable(options));
    return new ValueTrace(outer).all(named(options, "cond"), Fields.ALL);
  }

  private static String elementVariable(BsonDocument options) {
    return "$$" + (options.get("as") instanceof BsonString name ? name.getValue() : "this");
  }

  private Fields ofMap(BsonDocument options, Fields wanted) {
    BsonValue input = options.get("input", BsonNull.VALUE);
    Map<String, UnaryOperator<Fields>> inner = new HashMap<>(variables);
    inner.put(elementVariable(options), ofElement -> trace(input, ofElement.asElement()));
    return trace(input, Fields.COUNT)
        .and(new ValueTrace(inner).trace(options.get("in", BsonNull.VALUE), wanted));
  }

  private static List<BsonValue> named(BsonDocument options, String... names) {
    return Stream.of(names).map(it -> options.get(it, BsonNull.VALUE)).toList();
  }
}
