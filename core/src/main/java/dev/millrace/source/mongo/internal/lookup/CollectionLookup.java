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
 * Looks up the documents of one collection for a series of consecutive change events (a {@link
 * LookupWindow}), and holds the results. One thread at a time uses it, except for {@link
 * #readAsOf}.
 */
final class CollectionLookup {
  final CollectionId collection;
  final DocumentGroup documents = new DocumentGroup();

  private final CollectionReader reader;

  /** The cluster time of the first event, at which the collection had this name and UUID. */
  private final long namedAt;

  /**
   * The documents as they were at the time of a delete event. A value is empty if no document had
   * the {@code _id} at that time.
   */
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
   * @param maxBytes the size limit of a document: for a larger one, the server returns only its
   *     size. {@link IdQuery#ANY_SIZE} means no limit.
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
    // A collation can return "a" for the id "A", so ids without an exact match may still exist. Ask
    // for them again in two halves, until it is clear which of them were deleted.
    int half = doubtful.size() / 2;
    read(doubtful.subList(0, half), time, maxBytes);
    read(doubtful.subList(half, doubtful.size()), time, maxBytes);
  }

  /** Whether the lookup of this document has a result or has failed. */
  boolean hasOutcomeFor(String id) {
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

  /**
   * Whether it is certain that no two shards have the same {@code _id}. Caches the result of {@link
   * CollectionReader#hasUniqueIds}.
   */
  boolean hasUniqueIds() {
    if (uniqueIds == null) {
      uniqueIds = reader.hasUniqueIds(collection);
    }
    return uniqueIds;
  }

  /**
   * Reads the document as it was at the time of the delete, and caches it for {@link #asOf}. A
   * document larger than {@code maxBytes} is not cached. Thread-safe.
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

  /**
   * Returns the document that still had this {@code _id} at the time of the delete, as on another
   * shard; null if there was none. Returns {@code current} if the server can no longer read at that
   * time.
   */
  @Nullable RawValue asOf(EventFields delete, String id, RawValue current) {
    AsOf key = new AsOf(id, delete.clusterTime());
    if (!earlier.containsKey(key)) {
      readAsOf(delete, id, current, IdQuery.ANY_SIZE);
    }
    Optional<RawValue> document = earlier.remove(key);
    return document == null ? current : document.orElse(null);
  }
}
