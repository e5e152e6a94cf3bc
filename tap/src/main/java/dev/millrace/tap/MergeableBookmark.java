package dev.millrace.tap;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The written form of a bookmark, which means the same after it is merged into an older one. In a
 * full refresh, Meltano merges objects key by key at every depth, so a missing key keeps its old
 * value. It replaces only nulls, plain values and arrays.
 *
 * @param values the keys with plain values; they are written as null if they have none
 * @param objects the keys with objects. Meltano fails to merge an object into null, so {@value
 *     #VALID_KEYS} lists the keys of each object instead, or has null if there is no object.
 */
record MergeableBookmark(List<String> values, List<String> objects) {
  private static final String VALID_KEYS = "valid_keys";

  /** Returns a copy of the bookmark that overwrites everything in an older one. */
  ObjectNode written(ObjectNode bookmark) {
    ObjectNode written = bookmark.objectNode().setAll(bookmark);
    values.stream().filter(key -> !bookmark.has(key)).forEach(written::putNull);
    ObjectNode valid = written.putObject(VALID_KEYS);
    for (String key : objects) {
      if (bookmark.path(key).isObject()) {
        bookmark.path(key).propertyNames().forEach(valid.putArray(key)::add);
      } else {
        valid.putNull(key);
      }
    }
    return written;
  }

  /** Reverses {@link #written}, and removes what a merge has kept of an older bookmark. */
  void restore(ObjectNode bookmark) {
    values.stream().filter(key -> bookmark.path(key).isNull()).forEach(bookmark::remove);
    for (String key : objects) {
      JsonNode valid = bookmark.path(VALID_KEYS).path(key);
      if (valid.isNull()) {
        bookmark.remove(key);
      } else if (valid.isArray() && bookmark.path(key) instanceof ObjectNode object) {
        object.retain(valid.valueStream().map(name -> name.asString("")).toList());
      }
    }
    bookmark.remove(VALID_KEYS);
  }
}
