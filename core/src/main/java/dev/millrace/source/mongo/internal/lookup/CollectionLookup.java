package dev.millrace.source.mongo.internal.lookup;

import com.mongodb.MongoCommandException;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.internal.protocol.EventFields;
import dev.millrace.source.mongo.internal.protocol.IdQuery;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The queries of one {@link LookupWindow} for one collection, and their results. One thread at a
 * time uses it, except for {@link #readAsOf}.
 */
final class CollectionLookup {
  final CollectionId collection;
  final DocumentGroup documents = new DocumentGroup();

  private final CollectionReader reader;

  /** The cluster time of the first event, at which the collection had this name and UUID. */
  private final long namedAt;

  /** The documents as they were at the time of a delete; empty if there was none. */
  private final Map<AsOf, Optional<RawValue>> earlier = new ConcurrentHashMap<>();

  private @Nullable MongoCommandException refusal;
  private @Nullable Boolean uniqueIds;

  /** Whether the collection stores resume positions; null if this window has not checked. */
  @Nullable Boolean storesPositions;

  private record AsOf(String id, long time) {}

  CollectionLookup(CollectionReader reader, CollectionId collection, long namedAt) {
    this.reader = reader;
    this.collection = collection;
    this.namedAt = namedAt;
  }

  /**
   * Reads documents as of a time or later. An error of the server is kept for {@link
   * #throwRefusal}, so that the events before this collection's are delivered.
   *
   * @param maxBytes of a larger document only the size is read; or {@link IdQuery#ANY_SIZE}
   */
  void read(List<String> ids, long time, int maxBytes) {
    if (ids.isEmpty() || refusal != null) {
      return;
    }
    RawReply reply;
    try {
      reply = reader.find(collection, namedAt, documents.values(ids), time, maxBytes);
    } catch (MongoCommandException e) {
      refusal = e;
      return;
    }
    List<String> doubtful = documents.read(ids, reply, maxBytes != IdQuery.ANY_SIZE);
    // Ask again in two halves. That soon separates the deleted ids from the few that a collation
    // has matched in another spelling.
    int half = doubtful.size() / 2;
    read(doubtful.subList(0, half), time, maxBytes);
    read(doubtful.subList(half, doubtful.size()), time, maxBytes);
  }

  /** Whether the lookup of this document has a result or has failed. */
  boolean answers(String id) {
    return refusal != null || documents.isCertain(id);
  }

  boolean isRefused() {
    return refusal != null;
  }

  void throwRefusal() {
    if (refusal != null) {
      throw refusal;
    }
  }

  /** As {@link CollectionReader#hasUniqueIds}, which it asks once. */
  boolean hasUniqueIds() {
    if (uniqueIds == null) {
      uniqueIds = reader.hasUniqueIds(collection);
    }
    return uniqueIds;
  }

  /**
   * Reads ahead for {@link #asOf}, unless the document was larger than the limit. Thread-safe.
   *
   * @return the bytes that the result holds
   */
  long readAsOf(EventFields delete, String id, RawValue current, int maxBytes) {
    DocumentGroup then = new DocumentGroup();
    then.add(id, delete.id());
    List<String> ids = List.of(id);
    RawReply reply =
        reader.findAsOf(collection, ExactBson.value(delete.id()), delete.clusterTime(), maxBytes);
    AsOf key = new AsOf(id, delete.clusterTime());
    if (reply == null) {
      earlier.put(key, Optional.of(current));
      return 0;
    }
    then.read(ids, reply, maxBytes != IdQuery.ANY_SIZE);
    if (then.isCertain(id)) {
      earlier.put(
          key, Optional.ofNullable(LookupRules.withIdOf(delete, then.document(id, delete.key()))));
    }
    return reply.bytes.length;
  }

  /** The document at the time of the delete; {@code current} if the server no longer has that. */
  @Nullable RawValue asOf(EventFields delete, String id, RawValue current) {
    AsOf key = new AsOf(id, delete.clusterTime());
    if (!earlier.containsKey(key)) {
      readAsOf(delete, id, current, IdQuery.ANY_SIZE);
    }
    Optional<RawValue> document = earlier.remove(key);
    return document == null ? current : document.orElse(null);
  }
}
