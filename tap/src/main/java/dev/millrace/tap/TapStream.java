package dev.millrace.tap;

import dev.millrace.json.SingerColumns;
import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One collection that a catalog selects.
 *
 * @param id its name in catalog and state: {@code database-collection}
 * @param name its name at the target
 * @param replicationKey the field that {@link Method#INCREMENTAL} goes by
 * @param subset what of each document
 * @param fields how its fields are described
 */
public record TapStream(
    String id,
    Namespace namespace,
    String name,
    Method method,
    Optional<String> replicationKey,
    Subset subset,
    Fields fields) {
  /**
   * What is said of a stream's fields.
   *
   * @param described whether the schema has one type for every field
   * @param declared types that the catalog's schema has, by field
   * @param omitted the paths of fields that are left out here, since no projection can do it
   */
  public record Fields(
      boolean described, Map<String, SingerColumns.Type> declared, List<List<String>> omitted) {
    /** As tap-mongodb describes them. */
    public static final Fields PLAIN = new Fields(false, Map.of(), List.of());

    /** With one type for each. */
    public static final Fields DESCRIBED = new Fields(true, Map.of(), List.of());

    public Fields {
      declared = Map.copyOf(declared);
      omitted = List.copyOf(omitted);
    }
  }

  TapStream called(String other) {
    return new TapStream(id, namespace, other, method, replicationKey, subset, fields);
  }

  /** Whether records can have this field. */
  boolean delivers(String field) {
    if (fields.omitted().contains(List.of(field))) {
      return false;
    }
    if (!subset.isProjecting() || field.equals("_id")) {
      return true;
    }
    return subset.isExcluding()
        ? !subset.projection().containsKey(field)
        : subset.projection().keySet().stream()
            .anyMatch(path -> path.equals(field) || path.startsWith(field + "."));
  }

  /** How it is replicated. */
  public enum Method {
    /** Everything, each time. */
    FULL_TABLE,
    /** What has a replication key of at least the last one. */
    INCREMENTAL,
    /** Everything once, and then every change. */
    LOG_BASED
  }
}
