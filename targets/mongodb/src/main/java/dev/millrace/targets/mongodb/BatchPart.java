package dev.millrace.targets.mongodb;

import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * What one transaction has: documents, of which only the last state is kept, and a commit point.
 * Behind it comes what no transaction takes.
 */
final class BatchPart {
  private final Map<Namespace, Map<String, DocumentEdit>> edits = new LinkedHashMap<>();
  private final Map<Namespace, BsonDocument> created = new HashMap<>();
  private @Nullable CommitPoint commit;
  private @Nullable CollectionStep ending;
  private @Nullable Position through;

  /** Has the collection be there. */
  Map<String, DocumentEdit> in(Namespace namespace) {
    return edits.computeIfAbsent(namespace, any -> new LinkedHashMap<>());
  }

  /**
   * @param change gets what is held of the document, or null
   * @return how many bytes more are held now
   */
  long edit(Namespace namespace, String key, UnaryOperator<@Nullable DocumentEdit> change) {
    Map<String, DocumentEdit> documents = in(namespace);
    DocumentEdit held = documents.get(key);
    long before = held == null ? 0 : held.bytes();
    DocumentEdit next = change.apply(held);
    documents.put(key, next);
    return next.bytes() - before;
  }

  /** The options that collections were created with in the source, if their events have them. */
  Map<Namespace, BsonDocument> created() {
    return created;
  }

  void committed(CommitPoint point) {
    commit = point;
  }

  /**
   * @param at everything up to here is done then; null where that is not known
   */
  void endsWith(CollectionStep last, @Nullable Position at) {
    ending = last;
    through = at;
  }

  boolean isEmpty() {
    return edits.isEmpty() && commit == null && ending == null;
  }

  Map<Namespace, Map<String, DocumentEdit>> edits() {
    return edits;
  }

  Optional<CommitPoint> commit() {
    return Optional.ofNullable(commit);
  }

  Optional<CollectionStep> ending() {
    return Optional.ofNullable(ending);
  }

  Optional<Position> through() {
    return Optional.ofNullable(through);
  }
}
