package dev.millrace.tap;

import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import tools.jackson.databind.JsonNode;

/**
 * Finds the fields that a catalog deselects. They go into the projection if possible, so that the
 * server does not send them. The tap removes the others itself.
 */
final class FieldSelection {
  private final BsonDocument projection;
  private final boolean isExcluding;
  private final List<List<String>> omitted = new ArrayList<>();

  /**
   * @param subset the projection that the catalog specifies
   * @param key the replication key; like {@code _id}, it cannot be deselected
   */
  FieldSelection(Subset subset, Optional<String> key, JsonNode metadata) {
    this.projection = subset.projection().clone();
    this.isExcluding = subset.isExcluding();
    for (JsonNode entry : metadata.values()) {
      List<String> path = path(entry.path("breadcrumb"));
      if (!path.isEmpty()
          && !path.getFirst().equals("_id")
          && !key.equals(Optional.of(path.getFirst()))
          && !isSelected(entry.path("metadata"))) {
        leaveOut(path);
      }
    }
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
    if (path.stream().anyMatch(name -> name.isEmpty() || name.matches("\\$.*|.*\\..*"))) {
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

  List<List<String>> omitted() {
    return omitted;
  }
}
