package dev.millrace.cli;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Applies the keywords of JSON Schema that {@code millrace schema} uses; any other is an error. */
record SchemaValidator(JsonNode root) {
  boolean accepts(JsonNode value) {
    return accepts(root, value);
  }

  private boolean accepts(JsonNode schema, JsonNode value) {
    return schema.isBoolean()
        ? schema.asBoolean()
        : schema.propertyNames().stream().allMatch(keyword -> holds(schema, keyword, value));
  }

  private boolean holds(JsonNode schema, String keyword, JsonNode value) {
    JsonNode rule = schema.get(keyword);
    Stream<JsonNode> each = rule.isArray() ? rule.values().stream() : Stream.of(rule);
    return switch (keyword) {
      case "$schema", "title", "description", "definitions", "then" -> true;
      case "$ref" -> accepts(root.requiredAt(rule.asString().substring(1)), value);
      case "anyOf" -> each.anyMatch(it -> accepts(it, value));
      case "allOf" -> each.allMatch(it -> accepts(it, value));
      case "if" -> !accepts(rule, value) || accepts(schema.get("then"), value);
      case "enum" -> each.anyMatch(value::equals);
      case "type" -> each.anyMatch(it -> hasType(value, it.asString()));
      case "pattern" ->
          !value.isString() || Pattern.compile(rule.asString()).matcher(value.asString()).find();
      case "minimum" -> !value.isNumber() || value.asDouble() >= rule.asDouble();
      case "maximum" -> !value.isNumber() || value.asDouble() <= rule.asDouble();
      case "minItems" -> !value.isArray() || value.size() >= rule.asInt();
      case "items" -> !value.isArray() || value.values().stream().allMatch(it -> accepts(rule, it));
      case "required" -> !value.isObject() || each.allMatch(it -> value.has(it.asString()));
      case "properties" ->
          value.propertyNames().stream()
              .allMatch(key -> !rule.has(key) || accepts(rule.get(key), value.get(key)));
      case "additionalProperties" ->
          value.propertyNames().stream()
              .allMatch(key -> schema.path("properties").has(key) || accepts(rule, value.get(key)));
      default -> throw new AssertionError("unknown keyword " + keyword);
    };
  }

  private static boolean hasType(JsonNode value, String type) {
    return type.equals("integer")
        ? value.isIntegralNumber()
        : value.getNodeType().name().equalsIgnoreCase(type);
  }
}
