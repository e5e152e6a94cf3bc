package dev.millrace.config;

import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Generates the JSON Schema of the configuration file, for editors. It learns the keys by observing
 * the code that reads them ({@link ReaderProbe}), so a new key or plugin needs no change here. The
 * schema has no rules that involve several keys.
 */
public final class ConfigSchema {
  private static final String FRAME =
      """
      {
        "$schema": "http://json-schema.org/draft-07/schema#",
        "title": "Millrace configuration",
        "definitions": {
          "variable": {"type": "string", "pattern": "[$][{][A-Za-z_][A-Za-z0-9_]*(:[^}]*)?[}]"},
          "file": {
            "type": "object",
            "properties": {"file": {"type": "string", "description": "A file that contains the value."}},
            "required": ["file"],
            "additionalProperties": false
          }
        }
      }
      """;

  private static final Pattern LINK = Pattern.compile("\\[([^]]+)]\\([^)]*\\)");

  private ConfigSchema() {}

  /** Generates the schema, including the settings of all installed targets. */
  public static JsonNode generate() {
    ObjectNode schema = (ObjectNode) JsonMapper.shared().readTree(FRAME);
    schema.setAll(mapping(ReaderProbe.ofFile()));
    ((ObjectNode) schema.at("/properties/pipelines/items/properties")).set("sink", sink());
    return schema;
  }

  private static ObjectNode sink() {
    ObjectNode sink = object().put("type", "object");
    sink.putArray("required").add("type");
    ObjectNode name = object().put("type", "string").put("pattern", namePattern(TargetTypes.all()));
    sink.putObject("properties")
        .set(
            "type",
            anyOf(scalarForms(TargetTypes.all().stream().map(TargetType::name).toList(), name))
                .put("description", "The target: " + TargetTypes.titles() + "."));
    ArrayNode byType = sink.putArray("allOf");
    for (TargetType type : TargetTypes.all()) {
      ObjectNode condition = object();
      condition.putArray("required").add("type");
      condition
          .putObject("properties")
          .putObject("type")
          .put("type", "string")
          .put("pattern", namePattern(List.of(type)));
      ObjectNode settings = mapping(ReaderProbe.of(type));
      settings.withObjectProperty("properties").putObject("type");
      byType.addObject().set("if", condition).set("then", settings);
    }
    return sink;
  }

  private static String namePattern(List<TargetType> types) {
    return ValueRule.anyCase(
        types.stream()
            .flatMap(type -> Stream.concat(Stream.of(type.name()), type.otherNames().stream()))
            .toList());
  }

  /**
   * Returns the schema of one key's value.
   *
   * @param outline the forms that the value can have: a mapping, a list or a scalar
   */
  private static ObjectNode schemaOfKey(Outline outline, boolean isRequired) {
    List<ObjectNode> forms = new ArrayList<>();
    if (outline.isMapping) {
      forms.add(mapping(outline));
      if (!isRequired) {
        // A key without a value counts as absent.
        forms.getFirst().putArray("type").add("object").add("null");
      }
    }
    if (outline.isAnyList) {
      forms.add(listOf(object()));
    }
    if (outline.element != null && !outline.isListOfValues) {
      forms.add(listOf(mapping(outline.element)).put("minItems", isRequired ? 1 : 0));
    }
    if (outline.value != null) {
      List<ObjectNode> scalars = scalarForms(outline.value.words(), outline.value.schema());
      if (outline.isListOfValues) {
        List<ObjectNode> elements = new ArrayList<>(scalars);
        if (outline.element != null) {
          elements.add(mapping(outline.element));
        }
        forms.add(listOf(anyOf(elements)).put("minItems", 1));
        // A list can also be written as one comma-separated string.
        forms.add(object().put("type", "string").put("pattern", ","));
      }
      forms.addAll(scalars);
    }
    ObjectNode schema = anyOf(forms);
    String description = description(outline);
    return description.isEmpty() ? schema : schema.put("description", description);
  }

  private static ObjectNode mapping(Outline outline) {
    ObjectNode schema = object().put("type", "object");
    outline.keys.forEach((key, inner) -> {
      if (!key.equals(ReaderProbe.ANY_KEY)) {
        schema.withObjectProperty("properties").set(key, schemaOfKey(inner, outline.requires(key)));
      }
      if (outline.requires(key)) {
        schema.withArrayProperty("required").add(key);
      }
    });
    if (outline.takesAnyKey) {
      schema.set("additionalProperties", schemaOfKey(outline.key(ReaderProbe.ANY_KEY), false));
    } else if (outline.refusesOtherKeys()) {
      schema.put("additionalProperties", false);
    }
    return schema;
  }

  /**
   * Returns the schemas of the ways to write a scalar value: literally, as a reference to an
   * environment variable, or as a reference to a file.
   *
   * @param words the values that an editor suggests
   */
  private static List<ObjectNode> scalarForms(List<String> words, ObjectNode literalSchema) {
    List<ObjectNode> forms = new ArrayList<>();
    if (!words.isEmpty()) {
      forms.add(object());
      ArrayNode offered = forms.getFirst().putArray("enum");
      for (String word : words) {
        switch (word) {
          case "true", "false" -> offered.add(Boolean.parseBoolean(word));
          default -> offered.add(word);
        }
      }
    }
    forms.add(literalSchema);
    forms.add(object().put("$ref", "#/definitions/variable"));
    forms.add(object().put("$ref", "#/definitions/file"));
    return forms;
  }

  private static String description(Outline outline) {
    List<String> lines = new ArrayList<>();
    if (outline.setting != null) {
      lines.add(outline.setting.description());
      if (!outline.setting.defaultText().isEmpty()) {
        lines.add("Default: " + outline.setting.defaultText());
      }
    }
    if (outline.value != null) {
      lines.add("Expected: " + outline.value.expected());
    }
    // Remove the links of a description: they are relative, and work only in the manual.
    return LINK.matcher(String.join("\n", lines)).replaceAll("$1").strip();
  }

  /** Combines alternative schemas. Without any, the result accepts every value. */
  private static ObjectNode anyOf(List<ObjectNode> forms) {
    return switch (forms.size()) {
      case 0 -> object();
      case 1 -> forms.getFirst();
      default -> object().set("anyOf", JsonNodeFactory.instance.arrayNode().addAll(forms));
    };
  }

  private static ObjectNode listOf(ObjectNode element) {
    return object().put("type", "array").set("items", element);
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
