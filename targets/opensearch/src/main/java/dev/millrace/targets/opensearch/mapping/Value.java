package dev.millrace.targets.opensearch.mapping;

import dev.millrace.json.JsonBuffer;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A JSON value whose numbers keep their exact text. Objects and arrays can be changed. */
public sealed interface Value {

  record Fields(Map<String, Value> byName) implements Value {
    public Fields() {
      this(new LinkedHashMap<>());
    }
  }

  record Items(List<Value> all) implements Value {}

  record Text(String text) implements Value {}

  /** {@code true}, {@code false} or {@code null}. */
  record Literal(String word) implements Value {
    public static final Value NULL = new Literal("null");
  }

  record Numeral(String digits) implements Value {
    /** A double keeps any number with this many digits. */
    private static final int SAFE_DIGITS = 15;

    private boolean isShort(int length) {
      return digits.length() <= length && digits.indexOf('E') < 0;
    }

    /** Whether the nearest double is this number, or is written like it. */
    boolean fitsDouble() {
      if (isShort(SAFE_DIGITS)) {
        return true;
      }
      double near = Double.parseDouble(digits);
      return Double.isFinite(near)
          && (Double.toString(near).equals(digits)
              || is(BigDecimal.valueOf(near))
              || is(new BigDecimal(near)));
    }

    boolean fitsFloat() {
      float near = Float.parseFloat(digits);
      return Float.isFinite(near) && is(new BigDecimal(Float.toString(near)));
    }

    private boolean is(BigDecimal other) {
      return new BigDecimal(digits).compareTo(other) == 0;
    }

    boolean isWhole() {
      return (digits.indexOf('.') < 0 && digits.indexOf('E') < 0)
          || new BigDecimal(digits).stripTrailingZeros().scale() <= 0;
    }

    /** Whether a signed integer with this many bits has the range for it. */
    boolean isWithin(int bits) {
      return isShort(bits / 4) || new BigDecimal(digits).toBigInteger().bitLength() < bits;
    }
  }

  /** The field with this name; {@link Literal#NULL} if it is missing, or this is no object. */
  default Value get(String name) {
    return this instanceof Fields it ? it.byName().getOrDefault(name, Literal.NULL) : Literal.NULL;
  }

  /** Empty unless this is an array. */
  default List<Value> items() {
    return this instanceof Items it ? it.all() : List.of();
  }

  default Optional<String> asText() {
    return this instanceof Text it ? Optional.of(it.text()) : Optional.empty();
  }

  /** Whether it has nothing to index: only nulls, empty arrays and perhaps empty objects. */
  default boolean isEmpty(boolean objectsToo) {
    return switch (this) {
      case Items(List<Value> all) -> all.stream().allMatch(it -> it.isEmpty(objectsToo));
      case Fields(Map<String, Value> byName) -> objectsToo && byName.isEmpty();
      default -> equals(Literal.NULL);
    };
  }

  /** Of two fields with one name the last counts, because the servers reject duplicates. */
  static Value parse(byte[] json) {
    return new ParsedJson(json).value();
  }

  default byte[] toJson() {
    JsonBuffer out = new JsonBuffer(256);
    writeTo(out);
    return out.toByteArray();
  }

  /** Has the spaces of Millrace's plain JSON, so that most comparisons find equal bytes. */
  default void writeTo(JsonBuffer out) {
    String separator = "";
    switch (this) {
      case Text(String text) -> out.quoted(text);
      case Numeral(String digits) -> out.ascii(digits);
      case Literal(String word) -> out.ascii(word);
      case Fields(Map<String, Value> byName) -> {
        out.ascii('{');
        for (Map.Entry<String, Value> field : byName.entrySet()) {
          field.getValue().writeTo(out.ascii(separator).quoted(field.getKey()).ascii(": "));
          separator = ", ";
        }
        out.ascii('}');
      }
      case Items(List<Value> all) -> {
        out.ascii('[');
        for (Value item : all) {
          item.writeTo(out.ascii(separator));
          separator = ", ";
        }
        out.ascii(']');
      }
    }
  }
}
