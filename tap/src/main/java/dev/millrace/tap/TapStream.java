package dev.millrace.tap;

import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import dev.millrace.tap.singer.SingerColumns;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One collection that a catalog selects.
 *
 * @param id its name in catalog and state: {@code database-collection}
 * @param name its name at the target
 * @param replicationKey the field that {@link Method#INCREMENTAL} sorts by
 * @param subset the projection of its documents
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
   * How a stream's fields are described and filtered.
   *
   * @param described whether the schema has one type for every field
   * @param declared the types in the catalog's schema, by field
   * @param omitted paths that the tap removes itself, because no projection can
   * @param only by the path of an object: the only fields that it may keep
   * @param excluded the unlisted fields that Meltano's rules exclude
   * @param schema the catalog's schema
   */
  public record Fields(
      boolean described,
      Map<String, SingerColumns.Type> declared,
      List<List<String>> omitted,
      Map<List<String>, Set<String>> only,
      ExcludedFields excluded,
      JsonNode schema) {
    /** Creates the fields of a stream whose catalog has no schema. */
    public Fields(
        boolean described,
        Map<String, SingerColumns.Type> declared,
        List<List<String>> omitted,
        Map<List<String>, Set<String>> only) {
      this(
          described,
          declared,
          omitted,
          only,
          ExcludedFields.NONE,
          JsonMapper.shared().missingNode());
    }

    public Fields {
      declared = Map.copyOf(declared);
      omitted = List.copyOf(omitted);
      only = Map.copyOf(only);
    }
  }

  TapStream called(String other) {
    return new TapStream(id, namespace, other, method, replicationKey, subset, fields);
  }

  TapStream readWith(Method other) {
    return new TapStream(id, namespace, name, other, replicationKey, subset, fields);
  }

  TapStream undescribed() {
    Fields partial =
        new Fields(
            false,
            fields.declared(),
            fields.omitted(),
            fields.only(),
            fields.excluded(),
            fields.schema());
    return new TapStream(id, namespace, name, method, replicationKey, subset, partial);
  }

  /**
   * Whether the projection has more than paths with 1 or 0, so that only {@code find} can apply it.
   */
  boolean hasExpressions() {
    return TapProjection.hasExpressions(subset.projection());
  }

  /**
   * Uses only the id, because the tap looks a stream up for each record, and its schema can be
   * large.
   */
  @Override
  public int hashCode() {
    return id.hashCode();
  }

  /** Whether records can have this field. */
  boolean delivers(String field) {
    Set<String> only = fields.only().get(List.<String>of());
    if (fields.omitted().contains(List.of(field))
        || fields.excluded().contains(field)
        || (only != null && !only.contains(field))) {
      return false;
    }
    if (!subset.isProjecting() || hasExpressions() || field.equals("_id")) {
      return true;
    }
    return subset.isExcluding()
        ? !subset.projection().containsKey(field)
        : subset.projection().keySet().stream()
            .anyMatch(path -> path.equals(field) || path.startsWith(field + "."));
  }

  /** Singer's replication methods. */
  public enum Method {
    /** Each run reads all documents. */
    FULL_TABLE,
    /** Each run reads the documents whose replication key is at least the bookmarked value. */
    INCREMENTAL,
    /** One snapshot, then the change stream. */
    LOG_BASED
  }
}
