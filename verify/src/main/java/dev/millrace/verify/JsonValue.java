package dev.millrace.verify;

import dev.millrace.table.RowKey;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Normalizes JSON, so that equal values have equal text however a database reformats them. Fields
 * are sorted, and the last of duplicate names wins. Numbers count by value: {@code 1}, {@code 1.0}
 * and {@code 1E0} are equal. A string stored as {@code {"$escaped": "…"}} equals the original
 * string.
 *
 * <p>A DBPointer equals a reference with the same content, because Millrace 0.1.0 wrote it so in
 * relaxed JSON.
 */
final class JsonValue {
  private static final String ESCAPED = "$escaped";
  private static final String POINTER = "$dbPointer";

  /** Numbers with more digits get an exponent. */
  private static final int PLAIN_DIGITS = 40;

  private static final int MOST_DEPTH = 2_000;

  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(MOST_DEPTH)
                          .maxNameLength(Integer.MAX_VALUE)
                          .maxStringLength(Integer.MAX_VALUE)
                          .maxNumberLength(10_000)
                          .build())
                  .build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  private JsonValue() {}

  /** Returns the normalized text of JSON in UTF-8. Invalid JSON equals only the same text. */
  static String text(byte[] json) {
    JsonNode node = parse(json);
    if (node == null) {
      // No normalized JSON begins with this character.
      return "!" + new String(json, StandardCharsets.UTF_8);
    }
    StringBuilder out = new StringBuilder(json.length);
    append(node, out);
    return out.toString();
  }

  /** Returns a hash of the normalized text. */
  static String hash(byte[] json) {
    return RowKey.sha256(text(json));
  }

  /** Returns a hash of the normalized text of a value. */
  static String hash(JsonNode node) {
    StringBuilder out = new StringBuilder();
    append(node, out);
    return RowKey.sha256(out.toString());
  }

  /** Returns null for invalid JSON. */
  static @Nullable JsonNode parse(byte[] json) {
    try {
      JsonNode node = MAPPER.readTree(json);
      return node.isMissingNode() ? null : node;
    } catch (JacksonException e) {
      return null;
    }
  }

  private static void append(JsonNode node, StringBuilder out) {
    switch (node.getNodeType()) {
      case OBJECT -> object(node, out);
      case ARRAY -> {
        out.append('[');
        for (JsonNode element : node.values()) {
          append(element, out);
          out.append(',');
        }
        out.append(']');
      }
      case NUMBER -> number(node, out);
      case STRING -> string(node.asString(), out);
      default -> out.append(node.asString());
    }
  }

  private static void object(JsonNode node, StringBuilder out) {
    String unescaped = unescaped(node);
    if (unescaped != null) {
      string(unescaped, out);
      return;
    }
    if (node.size() == 1 && node.path(POINTER).isObject()) {
      object(node.path(POINTER), out);
      return;
    }
    Map<String, JsonNode> fields = new TreeMap<>();
    node.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
    out.append('{');
    fields.forEach((name, value) -> {
      string(name, out);
      out.append(':');
      append(value, out);
      out.append(',');
    });
    out.append('}');
  }

  private static @Nullable String unescaped(JsonNode node) {
    if (node.size() != 1 || !node.path(ESCAPED).isString()) {
      return null;
    }
    JsonNode spelled =
        parse(("\"" + node.path(ESCAPED).asString() + "\"").getBytes(StandardCharsets.UTF_8));
    return spelled != null && spelled.isString() ? spelled.asString() : null;
  }

  private static void number(JsonNode node, StringBuilder out) {
    if (node.isInt() || node.isLong()) {
      out.append(node.asLong());
      return;
    }
    BigDecimal value = node.decimalValue().stripTrailingZeros();
    boolean plain = value.scale() <= 0 && value.precision() - value.scale() <= PLAIN_DIGITS;
    out.append(plain ? value.toBigIntegerExact() : value);
  }

  private static void string(String text, StringBuilder out) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\');
      }
      out.append(c);
    }
    out.append('"');
  }
}
