package dev.millrace.embedded;

import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * What a program makes of the changes: all documents as they are, and the position, stored together
 * or not at all. Any thread.
 */
final class DocumentStore {
  private Map<Namespace, Map<String, BsonDocument>> documents = new HashMap<>();
  private @Nullable String position;
  private final List<ChangeEvent> events = new ArrayList<>();

  synchronized void store(ChangeBatch batch) {
    Map<Namespace, Map<String, BsonDocument>> next = new HashMap<>();
    documents.forEach((name, each) -> next.put(name, new HashMap<>(each)));
    batch.forEach(change -> apply(change, next));
    documents = next;
    position = batch.position();
    batch.forEach(events::add);
    notifyAll();
  }

  private static void apply(ChangeEvent change, Map<Namespace, Map<String, BsonDocument>> all) {
    Namespace in = change.namespace();
    switch (change.operation()) {
      case SNAPSHOT_START, DROP -> all.remove(in);
      case READ, INSERT, UPDATE, REPLACE ->
          all.computeIfAbsent(in, any -> new HashMap<>())
              .put(change.key(), Objects.requireNonNull(change.document()));
      case DELETE -> all.getOrDefault(in, new HashMap<>()).remove(change.key());
      case RENAME -> {
        Map<String, BsonDocument> moved = all.remove(in);
        all.put(
            Objects.requireNonNull(change.renamedTo()), moved == null ? new HashMap<>() : moved);
      }
      case DROP_DATABASE -> all.keySet().removeIf(it -> it.database().equals(in.database()));
      case SNAPSHOT_END -> {}
    }
  }

  synchronized @Nullable String position() {
    return position;
  }

  synchronized Map<String, BsonDocument> documents(Namespace namespace) {
    return documents.getOrDefault(namespace, Map.of());
  }

  /** All that was ever stored, in order. */
  synchronized List<ChangeEvent> events() {
    return List.copyOf(events);
  }

  synchronized void loseAll() {
    documents = new HashMap<>();
    position = null;
    events.clear();
  }
}
