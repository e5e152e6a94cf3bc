package dev.millrace.tap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies the schema that the user has written into the catalog. A target stores only the fields in
 * a schema.
 */
final class DeclaredSchema {
  private static final String PROPERTIES = "properties";
  private static final String ANY_OF = "anyOf";

  private DeclaredSchema() {}

  /** Whether the catalog has more than the {@code {"type": "object"}} that discovery writes. */
  static boolean exists(TapStream stream) {
    return stream.fields().schema().propertyNames().stream().anyMatch(it -> !it.equals("type"));
  }

  /** Discovery lists a field with nothing but the names of its own fields, which is no type. */
  static boolean lacksType(TapStream stream, String field) {
    JsonNode declared = stream.fields().schema().path(PROPERTIES).path(field);
    return declared.propertyNames().stream().allMatch(PROPERTIES::equals);
  }

  /** Whether a record of the stream can have this field. */
  static boolean arrives(TapStream stream, String field) {
    return stream.delivers(field) || field.equals(MessageWriter.DELETED_AT);
  }

  /**
   * Returns the catalog's schema without its deselected fields, and with the other fields that the
   * tap has found.
   *
   * @param derived the schema that the tap has derived from the records of this run
   */
  static byte[] merge(TapStream stream, FoundFields found, byte[] derived) {
    ObjectNode schema = (ObjectNode) stream.fields().schema().deepCopy();
    schema.putIfAbsent("type", schema.stringNode("object"));
    ObjectNode fields =
        schema.path(PROPERTIES) instanceof ObjectNode it ? it : schema.putObject(PROPERTIES);
    Predicate<String> arrives = name -> arrives(stream, name);
    fields.retain(fields.propertyNames().stream().filter(arrives).toList());
    if (schema.path("required") instanceof ArrayNode required) {
      // The record of a delete has only the key.
      Predicate<String> isInEachRecord =
          stream.method() == TapStream.Method.LOG_BASED ? "_id"::equals : arrives;
      required.removeIf(name -> !isInEachRecord.test(name.asString("")));
    }
    JsonNode details = JsonMapper.shared().readTree(derived).path(PROPERTIES);
    found.kinds().forEach((name, kind) -> fields.set(name, describe(kind, details.path(name))));
    fields.remove(found.kinds().keySet().stream().filter(found::isWithheld).toList());
    return JsonMapper.shared().writeValueAsBytes(schema);
  }

  /**
   * Both loaders for PostgreSQL choose a column by the first alternative, so that one must have a
   * type, and the same in every run. The last alternative accepts any value.
   *
   * @param derived what this run has seen of the field; may be missing
   */
  private static JsonNode describe(FoundFields.Kind kind, JsonNode derived) {
    List<JsonNode> others =
        new ArrayList<>(derived.path(ANY_OF).valueStream().filter(it -> !it.isEmpty()).toList());
    JsonNode plain = kind.schema();
    JsonNode first =
        others.stream()
            .filter(it -> it.path("type").equals(plain.path("type")))
            .filter(it -> it.has("items") == plain.has("items"))
            .findFirst()
            .orElse(plain);
    others.remove(first);
    ObjectNode field = JsonMapper.shared().createObjectNode();
    field.putArray(ANY_OF).add(first).addAll(others).addObject();
    return field;
  }
}
