package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.InvalidKeyException;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.NameExpressions;
import dev.millrace.source.mongo.EventRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.json.JsonParseException;

/** Debezium's queries for the snapshots of single collections. */
final class SnapshotFilters {
  static final String KEY = "snapshot.collection.filter.overrides";
  static final String INCLUDED = "snapshot.include.collection.list";

  private SnapshotFilters() {}

  /**
   * Reads the query of each collection.
   *
   * @param included regular expressions for the collections that get a snapshot; empty for all
   * @param collections the collections that have a query
   * @throws ConfigException if a query is missing or is not a JSON object
   */
  static Function<Namespace, BsonDocument> of(
      List<String> included, List<String> collections, Map<String, String> config) {
    Map<String, BsonDocument> queries = new HashMap<>();
    for (String name : collections) {
      String key = KEY + "." + name;
      try {
        queries.put(name, BsonDocument.parse(config.getOrDefault(key, "")));
      } catch (JsonParseException | BsonInvalidOperationException e) {
        throw new InvalidKeyException(
            KEY, "`%s` has %s, so `%s` must be a query in JSON.".formatted(KEY, name, key));
      }
    }
    NameExpressions names = new NameExpressions(List.of(), List.of(), included, List.of());
    return name ->
        names.includes(name)
            ? queries.getOrDefault(name.toString(), new BsonDocument())
            : EventRules.NO_DOCUMENT;
  }
}
