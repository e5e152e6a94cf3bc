package dev.millrace.tap;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Applies Meltano's exclusions, such as {@code !users.*_token}, to the fields that the catalog does
 * not list. Meltano itself deselects only listed ones.
 */
public final class ExcludedFields {
  static final ExcludedFields NONE = new ExcludedFields(List.of(), List.of(), List.of());

  /** Meltano matches whole breadcrumbs, so a wildcard also reaches into nested objects. */
  private static final String STEP = ".properties.";

  private final List<Pattern> patterns;
  private final Set<String> keys = new HashSet<>();
  private final Set<String> kept = new HashSet<>();

  /**
   * @param rules the excluded paths, whose names may have wildcards
   * @param keys the paths that arrive whole, whatever is excluded
   * @param selected the paths that the catalog selects
   */
  ExcludedFields(List<List<String>> rules, List<List<String>> keys, List<List<String>> selected) {
    patterns = rules.stream().map(it -> ShellPattern.of(String.join(STEP, it))).toList();
    keys.forEach(it -> this.keys.add(String.join(STEP, it)));
    List<List<String>> paths = new ArrayList<>(keys);
    paths.addAll(selected);
    for (List<String> path : paths) {
      for (int length = 1; length <= path.size(); length++) {
        kept.add(String.join(STEP, path.subList(0, length)));
      }
    }
  }

  boolean isEmpty() {
    return patterns.isEmpty();
  }

  /**
   * @param breadcrumb the name of a top-level field, or the joined path of a nested one
   */
  boolean contains(String breadcrumb) {
    return !kept.contains(breadcrumb)
        && patterns.stream().anyMatch(it -> it.matcher(breadcrumb).matches());
  }

  void removeFrom(BsonDocument document) {
    if (!isEmpty()) {
      removeFrom("", document);
    }
  }

  private void removeFrom(String prefix, BsonValue value) {
    if (value.isArray()) {
      value.asArray().forEach(element -> removeFrom(prefix, element));
    } else if (value instanceof BsonDocument object) {
      object.keySet().removeIf(name -> contains(prefix + name));
      object.forEach((name, inner) -> {
        if (!keys.contains(prefix + name)) {
          removeFrom(prefix + name + STEP, inner);
        }
      });
    }
  }
}
