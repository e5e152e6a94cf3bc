package dev.millrace.targets.opensearch.index;

import dev.millrace.model.Failure;
import dev.millrace.targets.opensearch.client.Json;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The settings and mappings of a new index, from layers of which the later ones win. */
final class IndexDefinition {
  private static final Set<String> PARTS = Set.of("settings", "mappings");

  private final ObjectNode settings = Json.of("{}");
  private final ObjectNode mappings = Json.of("{}");

  /**
   * Accepts the body of {@code PUT index} or {@code PUT index/_mapping}, or the answer to a GET.
   */
  static JsonNode parse(String text) {
    JsonNode json;
    try {
      json = Json.MAPPER.reader().with(JsonReadFeature.ALLOW_JAVA_COMMENTS).readTree(text);
    } catch (JacksonException e) {
      throw Failure.fatal(
          IndexRebuild.FAILED,
          "the file is not valid JSON: correct line "
              + (e.getLocation() == null ? 1 : e.getLocation().getLineNr()),
          e);
    }
    if (Stream.of("properties", "dynamic", "dynamic_templates").anyMatch(json::has)) {
      return Json.of("{'mappings': %s}", json);
    }
    if (json.isObject() && json.size() == 1 && json.iterator().next().path("mappings").isObject()) {
      IndexDefinition described = new IndexDefinition();
      described.add(json.iterator().next());
      Index index = Index.of("", described.toJson());
      return Json.of(
          "{'settings': %s, 'mappings': %s}", index.userSettings(), index.userMappings());
    }
    if (!json.isObject()
        || !PARTS.containsAll(json.propertyNames())
        || !json.valueStream().allMatch(JsonNode::isObject)) {
      throw Failure.fatal(
          IndexRebuild.FAILED,
          "the file must be a JSON object with the objects \"settings\" and \"mappings\", or one of them. The aliases of the live index move by themselves");
    }
    return json;
  }

  void add(JsonNode layer) {
    layer
        .path("settings")
        .forEachEntry(
            (name, value) -> set(name.matches("index(\\..*)?") ? name : "index." + name, value));
    merge(mappings, layer.path("mappings"));
  }

  void unset(String setting) {
    settings.remove(setting);
  }

  private void set(String name, JsonNode value) {
    if (value.isObject()) {
      value.forEachEntry((inner, it) -> set(name + "." + inner, it));
    } else {
      settings.set(name, value);
    }
  }

  /** An object keeps its other fields. Any other field is replaced as a whole. */
  private static void merge(ObjectNode object, JsonNode layer) {
    layer.forEachEntry((key, value) -> {
      if (!key.equals("properties") || !value.isObject()) {
        object.set(key, value);
        return;
      }
      ObjectNode fields = object.withObjectProperty(key);
      value.forEachEntry((name, field) -> mergeField(fields, name, field));
    });
  }

  private static void mergeField(ObjectNode fields, String name, JsonNode field) {
    String[] steps = name.split("\\.", 2);
    if (!(fields.path(steps[0]).get("properties") instanceof ObjectNode inner)) {
      fields.set(name, field);
    } else if (steps.length > 1) {
      mergeField(inner, steps[1], field);
    } else if (field.has("properties") || field.path("type").asString("").equals("nested")) {
      merge(fields.withObjectProperty(name), field);
    } else {
      fields.set(name, field);
    }
  }

  ObjectNode toJson() {
    return Json.of("{'settings': %s, 'mappings': %s}", settings, mappings);
  }
}
