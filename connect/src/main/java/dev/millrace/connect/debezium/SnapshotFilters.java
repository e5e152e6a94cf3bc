package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.InvalidKeyException;
import dev.millrace.connect.changeover.SnapshotSelection;
import dev.millrace.connect.changeover.Values;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.NameExpressions;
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

  static SnapshotSelection selection(Values values) {
    List<String> included =
        values.parsed(INCLUDED, list -> CollectionLists.expressions(list, false, true));
    return new SnapshotSelection(
        INCLUDED, new NameExpressions(List.of(), List.of(), included, List.of())::includes);
  }

  /**
   * Reads the query of each collection.
   *
   * @param collections the collections that have a query
   * @throws ConfigException if a query is missing or is not a JSON object
   */
  static Function<Namespace, BsonDocument> of(
      List<String> collections, Map<String, String> config) {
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
    return name -> queries.getOrDefault(name.toString(), new BsonDocument());
  }
}
