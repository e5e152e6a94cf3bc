package dev.millrace.tap;

import dev.millrace.internal.log.Warning;
import dev.millrace.source.Subset;
import dev.millrace.tap.singer.SingerColumns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import tools.jackson.databind.JsonNode;

/**
 * Finds the fields that a catalog deselects. They go into the projection if possible, so that the
 * server does not send them. The tap removes the others itself.
 */
final class FieldSelection {
  /** The entry for an object's unlisted fields. In Meltano, only a wildcard selects it. */
  static final String OTHERS = "*";

  private final Map<List<String>, Set<String>> only = new HashMap<>();
  private final BsonDocument projection;
  private final boolean isExcluding;
  private final List<String> key;
  private final List<List<String>> selected = new ArrayList<>();
  private final List<List<String>> deselected = new ArrayList<>();
  private final List<List<String>> omitted = new ArrayList<>();

  /** Meltano's exclusions that the catalog does not express. */
  private final List<List<String>> unlisted = new ArrayList<>();

  /**
   * @param subset the projection that the catalog specifies
   * @param key the replication key; like {@code _id}, it cannot be deselected
   * @param excluded the paths that Meltano's rules exclude
   */
  FieldSelection(
      String id,
      Subset subset,
      Optional<String> key,
      JsonNode metadata,
      List<List<String>> excluded) {
    this.projection = subset.projection().clone();
    this.isExcluding = subset.isExcluding();
    this.key = List.of(key.orElse("_id").split("\\.", -1));
    List<List<String>> marked = new ArrayList<>();
    for (JsonNode entry : metadata.values()) {
      List<String> path = path(entry.path("breadcrumb"));
      if (!path.isEmpty() && !path.getFirst().equals("_id")) {
        (isSelected(entry.path("metadata")) ? selected : deselected).add(path);
        marked.addAll(entry.path("metadata").hasNonNull("selected") ? List.of(path) : List.of());
      }
    }
    if (!marked.contains(List.of(OTHERS))
        && !deselected.isEmpty()
        && !Collections.disjoint(marked, selected)) {
      Warning.of(
              "MR-TAP-FIELDS",
              "{stream}: fields that the catalog does not list stay out, because it selects some and deselects others",
              id)
          .advice("To get them, run the discovery again and select the field *")
          .log(FieldSelection.class);
      deselected.add(List.of(OTHERS));
    }
    selected.addAll(List.of(this.key, List.of("_id")));
    // Discovery does not list the fields that a projection computes, so only a name deselects them.
    projection.forEach((field, value) -> {
      if (TapProjection.isComputed(value)) {
        selected.add(List.of(field.split("\\.", -1)));
      }
    });
    deselected.forEach(path -> deselect(id, path));
    excluded.stream().filter(it -> !deselected.contains(it)).forEach(unlisted::add);
    projection.forEach((field, value) -> {
      if (value.equals(new BsonString("$$ROOT"))) {
        repeatWithin(List.of(field.split("\\.", -1)));
      }
    });
  }

  /** Keeps the deselected fields out of a copy of the whole document too. */
  private void repeatWithin(List<String> copy) {
    UnaryOperator<List<String>> within =
        path -> Stream.concat(copy.stream(), path.stream()).toList();
    omitted.addAll(omitted.stream().map(within).toList());
    unlisted.addAll(unlisted.stream().map(within).toList());
    Map<List<String>, Set<String>> nested = new HashMap<>(only);
    // If the user has selected nothing but the copy, the list does not describe the copy's fields.
    nested.remove(List.<String>of(), Set.copyOf(List.of("_id", key.getFirst(), copy.getFirst())));
    nested.forEach((path, names) -> only.putIfAbsent(within.apply(path), names));
  }

  private void deselect(String id, List<String> path) {
    List<String> object = path.subList(0, path.size() - 1);
    if (startsWith(key, path) || startsWith(path, key)) {
      // If an object around a nested replication key is deselected, keep only the key.
      for (int i = path.size(); i < key.size(); i++) {
        only.put(key.subList(0, i), Set.of(key.get(i)));
      }
    } else if (!path.getLast().equals(OTHERS)) {
      leaveOut(path);
    } else if (!deselected.contains(object)) {
      Set<String> names =
          selected.stream()
              .filter(it -> it.size() > object.size() && startsWith(it, object))
              .map(it -> it.get(object.size()))
              .collect(Collectors.toSet());
      if (only.putIfAbsent(object, names) == null && names.isEmpty()) {
        String all = id + "." + String.join(".", path);
        Warning.of(
                "MR-TAP-FIELDS",
                "{stream}: an object arrives empty, because no field of it is selected: select {}",
                id,
                all)
            .log(FieldSelection.class);
      }
    }
  }

  private static boolean startsWith(List<String> path, List<String> start) {
    return Collections.indexOfSubList(path, start) == 0;
  }

  /** {@code ["properties", "a", "items", "properties", "b"]} is {@code a.b}. */
  private static List<String> path(JsonNode breadcrumb) {
    List<String> path = new ArrayList<>();
    for (int i = 0; i < breadcrumb.size(); i++) {
      if (breadcrumb.path(i).asString("").equals("properties") && i + 1 < breadcrumb.size()) {
        i++;
        path.add(breadcrumb.path(i).asString(""));
      }
    }
    return path;
  }

  /** Follows Singer's specification. A field without metadata is selected. */
  private static boolean isSelected(JsonNode metadata) {
    return switch (metadata.path("inclusion").asString("")) {
      case "unsupported" -> false;
      case "automatic" -> true;
      default ->
          booleanOr(
              metadata.path("selected"), booleanOr(metadata.path("selected-by-default"), true));
    };
  }

  /** Reads a boolean. Orchestrators write null for a value that is not set. */
  static boolean booleanOr(JsonNode node, boolean otherwise) {
    return (node.isNull() || node.isMissingNode()) ? otherwise : node.asBoolean(otherwise);
  }

  private void leaveOut(List<String> path) {
    String dotted = String.join(".", path);
    if (TapProjection.hasExpressions(projection)
        || path.stream().anyMatch(name -> name.isEmpty() || name.matches("\\$.*|.*\\..*"))) {
      omitted.add(List.copyOf(path));
    } else if (isExcluding) {
      boolean isOut = projection.keySet().stream().anyMatch(out -> isWithin(dotted, out));
      if (!isOut) {
        projection.keySet().removeIf(out -> isWithin(out, dotted));
        projection.append(dotted, new BsonInt32(0));
      }
    } else {
      projection.keySet().removeIf(in -> isWithin(in, dotted));
      if (projection.keySet().stream().anyMatch(in -> isWithin(dotted, in))) {
        omitted.add(List.copyOf(path));
      }
    }
  }

  private static boolean isWithin(String path, String outer) {
    return path.equals(outer) || path.startsWith(outer + ".");
  }

  Subset subset() {
    if (projection.isEmpty() && !isExcluding) {
      // An empty projection would select all fields, not only _id.
      return new Subset(new BsonDocument(), new BsonDocument("_id", new BsonInt32(1)));
    }
    return new Subset(new BsonDocument(), projection);
  }

  TapStream.Fields fields(
      boolean described, Map<String, SingerColumns.Type> declared, JsonNode schema) {
    ExcludedFields excluded = new ExcludedFields(unlisted, List.of(key, List.of("_id")), selected);
    return new TapStream.Fields(described, declared, omitted, only, excluded, schema);
  }
}
