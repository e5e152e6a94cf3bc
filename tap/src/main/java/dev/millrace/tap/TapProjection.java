package dev.millrace.tap;

import dev.millrace.source.Subset;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import tools.jackson.databind.JsonNode;

/**
 * Reads {@code tap-mongodb.projection}, which may be any projection of {@code find} that keeps the
 * keys.
 */
final class TapProjection {
  static final String EXPECTED =
      "a JSON object as MongoDB's find accepts it, such as {\"status\": 1, \"city\": \"$address.city\"}. It cannot have both 1 and 0, remove _id, or compute _id or the replication key";

  private TapProjection() {}

  /**
   * Finds the projection in a stream's metadata. Meltano cannot set a key with a dot, so it has a
   * second name.
   */
  static JsonNode in(JsonNode metadata) {
    return metadata.path(
        metadata.has("tap-mongodb-projection")
            ? "tap-mongodb-projection"
            : "tap-mongodb.projection");
  }

  /** Returns the projection to send to MongoDB; empty if the given one is invalid. */
  static Optional<BsonDocument> of(BsonDocument given, Optional<String> replicationKey) {
    BsonDocument others = given.clone();
    BsonValue id = others.remove("_id");
    boolean changesKey =
        (id != null && !Subset.isTrue(id))
            || others.keySet().stream().anyMatch(it -> it.startsWith("_id."))
            || replicationKey.map(others::get).filter(it -> !isFlag(it)).isPresent();
    boolean isMixed =
        others.values().stream()
                .filter(TapProjection::isFlag)
                .map(Subset::isTrue)
                .distinct()
                .count()
            > 1;
    if (changesKey
        || isMixed
        || others.keySet().stream().anyMatch(it -> it.isEmpty() || it.contains("$"))) {
      return Optional.empty();
    }
    // With only paths, `_id: 1` has no effect, but would make an excluding projection look like an
    // including one.
    return Optional.of(others.isEmpty() || hasExpressions(others) ? given : others);
  }

  static boolean hasExpressions(BsonDocument projection) {
    return !projection.values().stream().allMatch(TapProjection::isFlag);
  }

  /** Whether the value makes a new field, which {@code find} can do since MongoDB 4.4. */
  static boolean isComputed(BsonValue value) {
    return !isFlag(value)
        && !(value instanceof BsonDocument it
            && (it.containsKey("$slice") || it.containsKey("$elemMatch")));
  }

  private static boolean isFlag(BsonValue value) {
    return value.isBoolean() || value.isNumber();
  }
}
