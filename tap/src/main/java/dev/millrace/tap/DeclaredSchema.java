package dev.millrace.tap;

import java.util.function.Predicate;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Applies the schema that the user has written into the catalog. A target stores only the fields in
 * a schema.
 */
final class DeclaredSchema {
  private static final String PROPERTIES = "properties";

  private DeclaredSchema() {}

  /** Whether the catalog has more than the {@code {"type": "object"}} that discovery writes. */
  static boolean exists(TapStream stream) {
    return !stream.fields().described()
        && stream.fields().schema().propertyNames().stream().anyMatch(it -> !it.equals("type"));
  }

  /**
   * Returns the catalog's schema without its deselected fields, and with the other fields that the
   * tap has found.
   *
   * @param found the schema that the tap has derived from the records so far
   */
  static byte[] merge(TapStream stream, byte[] found) {
    ObjectNode schema = (ObjectNode) stream.fields().schema().deepCopy();
    schema.putIfAbsent("type", schema.stringNode("object"));
    ObjectNode fields =
        schema.path(PROPERTIES) instanceof ObjectNode it ? it : schema.putObject(PROPERTIES);
    Predicate<String> arrives =
        name -> stream.delivers(name) || name.equals(MessageWriter.DELETED_AT);
    fields.retain(fields.propertyNames().stream().filter(arrives).toList());
    if (schema.path("required") instanceof ArrayNode required) {
      // The record of a delete has only the key.
      Predicate<String> isInEachRecord =
          stream.method() == TapStream.Method.LOG_BASED ? "_id"::equals : arrives;
      required.removeIf(name -> !isInEachRecord.test(name.asString("")));
    }
    JsonMapper.shared()
        .readTree(found)
        .path(PROPERTIES)
        .forEachEntry((name, derived) -> {
          // Discovery lists a field with nothing but the names of its own fields, which declares no
          // type.
          if (fields.path(name).propertyNames().stream().allMatch(PROPERTIES::equals)) {
            fields.set(name, derived);
          }
        });
    return JsonMapper.shared().writeValueAsBytes(schema);
  }
}
