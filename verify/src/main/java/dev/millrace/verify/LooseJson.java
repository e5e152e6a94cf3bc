package dev.millrace.verify;

import dev.millrace.source.Leeway;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** Compares two rows of a view, and accepts the differences that its {@link Leeway} allows. */
final class LooseJson {

  /** A decimal with fewer digits was not rounded. */
  private static final int DECIMAL_DIGITS = 34;

  private final Leeway leeway;

  /**
   * A value, with its numbers apart.
   *
   * @param shape the normalized text, with a placeholder for each number
   */
  private record Value(String shape, List<BigDecimal> numbers) {
    int compareTo(Value other) {
      int order = shape.compareTo(other.shape);
      for (int i = 0; order == 0 && i < numbers.size(); i++) {
        order = numbers.get(i).compareTo(other.numbers.get(i));
      }
      return order;
    }
  }

  LooseJson(Leeway leeway) {
    this.leeway = leeway;
  }

  boolean areEqual(byte[] one, byte[] other) {
    Value a = JsonValue.read(one, one.length, this::value);
    Value b = JsonValue.read(other, other.length, this::value);
    return a != null
        && b != null
        && a.shape().equals(b.shape())
        && IntStream.range(0, a.numbers().size())
            .allMatch(i -> leeway.areClose(a.numbers().get(i), b.numbers().get(i)));
  }

  private Value value(JsonParser json) {
    return switch (json.currentToken()) {
      case START_OBJECT -> object(json);
      case START_ARRAY -> array(json);
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new Value("#", List.of(json.getDecimalValue()));
      case VALUE_STRING -> string(json);
      default -> new Value(JsonValue.value(json), List.of());
    };
  }

  /** Canonical JSON has doubles as text, and some targets have JSON columns as text. */
  private Value string(JsonParser json) {
    String text = json.getString();
    boolean mayBeJson =
        text.startsWith("[")
            || text.startsWith("{")
            || "$numberDouble".equals(json.currentName())
            || ("$numberDecimal".equals(json.currentName()) && text.length() > DECIMAL_DIGITS);
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    Value inside = mayBeJson ? JsonValue.read(bytes, bytes.length, this::value) : null;
    return inside == null
        ? new Value(text.length() + ":" + text, List.of())
        : joined("text", List.of(inside));
  }

  private Value object(JsonParser json) {
    Map<String, Value> fields = new TreeMap<>();
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      json.nextToken();
      fields.put(name.length() + ":" + name, value(json));
    }
    return joined(fields.keySet().toString(), fields.values());
  }

  private Value array(JsonParser json) {
    List<Value> elements = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      elements.add(value(json));
    }
    if (leeway.order()) {
      elements.sort(Value::compareTo);
    }
    return joined("", elements);
  }

  private static Value joined(String names, Collection<Value> parts) {
    return new Value(
        parts.stream().map(Value::shape).collect(Collectors.joining(",", names + "(", ")")),
        parts.stream().flatMap(it -> it.numbers().stream()).toList());
  }
}
