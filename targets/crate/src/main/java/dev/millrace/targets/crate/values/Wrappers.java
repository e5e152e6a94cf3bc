package dev.millrace.targets.crate.values;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Converts between Extended JSON and the values without wrappers that native tables store. */
public final class Wrappers {
  private static final Pattern OBJECT_ID = Pattern.compile("[0-9a-f]{24}");
  private static final Pattern UUID_IN_BASE64 = Pattern.compile("[A-Za-z0-9+/]{22}==");
  private static final Set<String> NOT_FINITE = Set.of("NaN", "-NaN", "Infinity", "-Infinity");

  private Wrappers() {}

  /**
   * Removes one wrapper, with the result of plain JSON. Numbers and dates keep theirs, because
   * their form depends on their column. So does a user's own field that only has a wrapper's name.
   */
  static Value opened(Value value) {
    if (!(value instanceof Value.Fields(var fields))) {
      return value;
    }
    if (fields.size() == 2
        && fields.get("$code") instanceof Value.Text code
        && fields.get("$scope") instanceof Value.Fields scope) {
      return object("code", code, "scope", scope);
    }
    if (fields.size() != 1) {
      return value;
    }
    Value inner = fields.values().iterator().next();
    return switch (fields.keySet().iterator().next()) {
      case "$oid", "$binary" ->
          id(value).or(() -> base64(value)).<Value>map(Value.Text::new).orElse(value);
      case "$code", "$symbol" -> inner instanceof Value.Text ? inner : value;
      case "$timestamp", "$regularExpression" -> inner instanceof Value.Fields ? inner : value;
      case "$dbPointer" ->
          inner instanceof Value.Fields(var parts)
                  && parts.size() == 2
                  && parts.get("$ref") instanceof Value.Text ref
                  && parts.get("$id") instanceof Value.Fields id
              ? object("ref", ref, "id", id)
              : value;
      case "$undefined" -> inner.equals(new Value.Bool(true)) ? new Value.Null() : value;
      case "$minKey" -> inner instanceof Value.Numeral ? new Value.Text("MinKey") : value;
      case "$maxKey" -> inner instanceof Value.Numeral ? new Value.Text("MaxKey") : value;
      default -> value;
    };
  }

  private static Value object(String name, Value value, String otherName, Value other) {
    return new Value.Fields(new TreeMap<>(Map.of(name, value, otherName, other)));
  }

  /** Returns the usual text of an ObjectId or a UUID. */
  static Optional<String> id(Value value) {
    if (value instanceof Value.Fields
        && value.unwrapped("$oid") instanceof Value.Text(String digits)) {
      return Optional.of(digits).filter(OBJECT_ID.asMatchPredicate());
    }
    boolean isUuid =
        value.unwrapped("$binary") instanceof Value.Fields(var parts)
            && new Value.Text("04").equals(parts.get("subType"));
    return base64(value)
        .filter(it -> isUuid && UUID_IN_BASE64.matcher(it).matches())
        .map(it -> ByteBuffer.wrap(Base64.getDecoder().decode(it)))
        .map(it -> new UUID(it.getLong(), it.getLong()).toString());
  }

  private static Optional<String> base64(Value value) {
    return has(value, "$binary")
            && value.unwrapped("$binary") instanceof Value.Fields(var parts)
            && parts.size() == 2
            && parts.containsKey("subType")
            && parts.get("base64") instanceof Value.Text(String text)
        ? Optional.of(text)
        : Optional.empty();
  }

  static boolean has(Value value, String wrapper) {
    return value instanceof Value.Fields(var fields)
        && fields.size() == 1
        && fields.containsKey(wrapper);
  }

  /** Returns the text of NaN or of an infinity. */
  public static Optional<String> notFinite(Value value) {
    return value instanceof Value.Fields
            && value.unwrapped(Numerals.DOUBLE).unwrapped(Numerals.DECIMAL)
                instanceof Value.Text(String text)
            && NOT_FINITE.contains(text)
        ? Optional.of(text)
        : Optional.empty();
  }

  /** Whether a value that was {@link #opened} is an object, and neither a number nor a date. */
  static boolean isObject(Value value) {
    return value instanceof Value.Fields
        && Numerals.of(value).isEmpty()
        && Dates.of(value).isEmpty()
        && notFinite(value).isEmpty();
  }

  /** Removes the wrappers at every depth. Dates become milliseconds. */
  public static Value removedFrom(Value value) {
    return removedFrom(value, Value.Numeral::new);
  }

  /**
   * @param number converts the digits of each number
   */
  static Value removedFrom(Value wrapped, Function<String, Value> number) {
    Value value = opened(wrapped);
    return Numerals.of(value)
        .or(() -> Dates.of(value).map(String::valueOf))
        .map(number)
        .or(() -> notFinite(value).map(Value.Text::new))
        .orElseGet(() -> value.mapParts(it -> removedFrom(it, number)));
  }

  /**
   * Wraps the dates and decimals of a stored value, so that they keep their types in other columns.
   */
  public static Value restoredIn(Value stored, Column column) {
    return switch (stored) {
      case Value.Numeral(String digits) when column.type() == Column.Type.TIMESTAMP ->
          new Value.Text(Dates.text(Long.parseLong(digits))).wrappedIn(Dates.DATE);
      case Value.Numeral(String digits) when column.type() == Column.Type.NUMERIC ->
          new Value.Text(new BigDecimal(digits).stripTrailingZeros().toPlainString())
              .wrappedIn(Numerals.DECIMAL);
      case Value.Fields(var fields) -> {
        Map<String, Value> restored = new LinkedHashMap<>(fields);
        restored.replaceAll((name, it) ->
            Names.isWrapper(name)
                ? it
                : restoredIn(it, column.children().getOrDefault(name, Column.NEW)));
        yield new Value.Fields(restored);
      }
      default -> stored.mapParts(it -> restoredIn(it, column));
    };
  }
}
