package dev.millrace.targets.opensearch.mapping;

import dev.millrace.targets.opensearch.client.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongBiFunction;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Decides which definitions a rebuild drops, and describes those that it has changed. */
public final class MappingChanges {
  private MappingChanges() {}

  /**
   * Removes the definitions that lack values, so that a new sample chooses them again. A wider
   * number type holds the old values too. Any other type gives way only if at least half of its
   * documents do not fit. Otherwise, a short keyword becomes a long one.
   *
   * @param mappings a copy of the live index's, which this changes
   * @param missed the numbers of documents, by the names in {@code _millrace.lacks}
   * @param fitting counts the documents that have a value under a path, and do not lack that name
   */
  public static void removeLacking(
      Mapping live,
      ObjectNode mappings,
      Map<String, Long> missed,
      ToLongBiFunction<String, String> fitting) {
    for (Mapping.Entry entry : live.entries().filter(Mapping.Entry::isReplaceable).toList()) {
      String shown = Mapping.shown(entry.path());
      missed.forEach((name, count) -> {
        if (!live.mappedName(name).equals(shown)) {
          return;
        }
        ObjectNode siblings = siblings(mappings, entry.path());
        if (entry.field().isNumber()
            || count >= fitting.applyAsLong(String.join(".", entry.path()), name)) {
          siblings.remove(entry.path().getLast());
        } else {
          FieldType.withLongKeywords(siblings.path(entry.path().getLast()))
              .ifPresent(it -> siblings.set(entry.path().getLast(), it));
        }
      });
    }
  }

  /** The {@code properties} that define a field; a detached object if its parent was removed. */
  private static ObjectNode siblings(JsonNode object, List<String> path) {
    JsonNode fields = object.path("properties");
    if (path.size() > 1) {
      return siblings(fields.path(path.getFirst()), path.subList(1, path.size()));
    }
    return fields instanceof ObjectNode present ? present : Json.of("{}");
  }

  /**
   * One line for each field of the old mapping that the new one defines differently, or not at all.
   */
  public static List<String> between(Mapping old, Mapping next) {
    Map<List<String>, Field> present =
        next.entries().collect(Collectors.toMap(Mapping.Entry::path, Mapping.Entry::field));
    Set<String> lines = new TreeSet<>();
    for (Mapping.Entry entry : old.entries().toList()) {
      List<String> path = entry.path();
      Field parent = path.size() == 1 ? next.root : present.get(path.subList(0, path.size() - 1));
      String before = describe(entry.field());
      String after =
          Optional.ofNullable(present.get(path))
              .map(MappingChanges::describe)
              .orElse("no definition");
      // The line of a former object covers the fields inside it.
      if (parent != null && parent.isObject() && !before.equals(after)) {
        lines.add("field %s from %s to %s".formatted(Mapping.shown(path), before, after));
      }
    }
    return List.copyOf(lines);
  }

  private static String describe(Field field) {
    return describe(field.definition);
  }

  /** Leaves out the options that only concern values of another type. */
  private static String describe(JsonNode definition) {
    Set<String> details = new TreeSet<>();
    definition.forEachEntry((option, value) -> {
      if (!option.matches("type|properties|fields|meta|ignore_malformed|coerce")) {
        details.add(option + " " + value);
      }
    });
    definition
        .path("fields")
        .forEachEntry((name, it) -> details.add("." + name + " as " + describe(it)));
    return definition.path("type").asString("object")
        + (details.isEmpty() ? "" : " (" + String.join(", ", details) + ")");
  }
}
