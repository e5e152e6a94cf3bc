package dev.millrace.testing.faults;

import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/** Reads a log of change events as its consumers do. */
public final class LoggedEvents {
  private LoggedEvents() {}

  /** The documents of a collection that a consumer has after these events. */
  public static Collection<BsonDocument> documents(
      List<BsonDocument> events, Namespace collection) {
    Map<String, Map<BsonValue, BsonDocument>> collections = new HashMap<>();
    for (BsonDocument event : events) {
      String name = event.getDocument("ns").getString("coll").getValue();
      Map<BsonValue, BsonDocument> documents =
          collections.computeIfAbsent(name, any -> new HashMap<>());
      switch (event.getString("operationType").getValue()) {
        case "read", "insert", "update", "replace" ->
            documents.put(event.get("documentKey"), event.getDocument("fullDocument"));
        case "delete" -> documents.remove(event.get("documentKey"));
        case "drop", "reset" -> documents.clear();
        case "rename" ->
            collections.put(
                event.getDocument("to").getString("coll").getValue(), collections.remove(name));
        default -> {}
      }
    }
    return collections.getOrDefault(collection.collection(), Map.of()).values();
  }
}
