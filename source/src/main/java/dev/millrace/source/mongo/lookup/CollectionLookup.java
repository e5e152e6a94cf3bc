package dev.millrace.source.mongo.lookup;

import com.mongodb.MongoCommandException;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.LastStates;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.protocol.RawReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the documents of one collection for a series of consecutive change events (a {@link
 * LookupWindow}), and holds the results. Several threads may call {@link #readAsOf} at once, or
 * {@link #read} with different ids. One thread at a time uses the other methods.
 */
final class CollectionLookup {
  final CollectionId collection;
  final DocumentGroup documents = new DocumentGroup();

  private final CollectionReader reader;
  private final Subset subset;

  /** Tells deleted documents from those that do not match the filter. Has only their sizes. */
  private final DocumentGroup unfiltered = new DocumentGroup();

  /** The latest second of cluster time at which the server could not read the collection. */
  private final AtomicLong unreadableSecond = new AtomicLong();

  /** The cluster time of the first event, at which the collection had this name and UUID. */
  private final long namedAt;

  /**
   * The documents as they were at the time of an event. A value is empty if no document had the
   * {@code _id} at that time.
   */
  private final Map<AsOf, Optional<RawValue>> earlier = new ConcurrentHashMap<>();

  private volatile @Nullable MongoCommandException refusal;
  private @Nullable Boolean uniqueIds;

  /** Whether the collection stores resume positions; null if this window has not checked. */
  @Nullable Boolean storesPositions;

  /** No document in {@link #documents} is newer than this cluster time. */
  long readAt = ClusterTime.NONE;

  private record AsOf(String id, long time) {}

  CollectionLookup(CollectionReader reader, CollectionId collection, long namedAt) {
    this.reader = reader;
    this.collection = collection;
    this.subset = reader.subsetOf(collection);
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
    read(documents, subset, ids, time, maxBytes);
    if (subset.isFiltering() && reader.lastStates() == LastStates.OF_DELETED) {
      read(unfiltered, Subset.ALL, absentAmong(ids), time, 1);
    }
  }

  private synchronized List<String> absentAmong(List<String> ids) {
    return ids.stream().filter(documents::isAbsent).toList();
  }

  private void read(DocumentGroup into, Subset wanted, List<String> ids, long time, int maxBytes) {
    if (ids.isEmpty() || refusal != null) {
      return;
    }
    RawReply reply;
    try {
      reply = reader.find(collection, wanted, namedAt, documents.values(ids), time, maxBytes);
    } catch (MongoCommandException e) {
      refusal = e;
      return;
    }
    List<String> doubtful = store(into, ids, reply, maxBytes);
    // A collation can return "a" for the id "A", so ids without an exact match may still exist. Ask
    // for them again in two halves, until it is clear which of them were deleted.
    int half = doubtful.size() / 2;
    read(into, wanted, doubtful.subList(0, half), time, maxBytes);
    read(into, wanted, doubtful.subList(half, doubtful.size()), time, maxBytes);
  }

  private synchronized List<String> store(
      DocumentGroup into, List<String> ids, RawReply reply, int maxBytes) {
    readAt =
        ClusterTime.later(
            readAt, reply.atClusterTime == ClusterTime.NONE ? reply.readAt() : reply.atClusterTime);
    return into.read(ids, reply, maxBytes != IdQuery.ANY_SIZE);
  }

  /** Whether the lookup of this document has a result or has failed. */
  boolean hasOutcomeFor(String id) {
    return refusal != null || documents.isCertain(id);
  }

  /** Whether the document has left MongoDB in a way that leaves its row in the target. */
  boolean survivesInTarget(String id) {
    return documents.isAbsent(id)
        && switch (reader.lastStates()) {
          case NONE -> false;
          case OF_DROPPED -> reader.isDropped(collection);
          case OF_DELETED -> !subset.isFiltering() || unfiltered.isAbsent(id);
        };
  }

  /** Whether the server is known to have no state of the collection for the time of this event. */
  boolean isUnreadableAt(EventFields event) {
    return ClusterTime.seconds(event.clusterTime()) <= unreadableSecond.get();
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
   * Reads the document as it was at the time of the event, and caches it for {@link #asOf}. A
   * document larger than {@code maxBytes} is not cached. Thread-safe.
   *
   * @return the bytes that the result holds
   */
  long readAsOf(EventFields event, String id, @Nullable RawValue current, int maxBytes) {
    DocumentGroup then = new DocumentGroup();
    then.add(id, event.id());
    List<String> ids = List.of(id);
    // A backlog that is too old would otherwise cost one failing query for each update.
    RawReply reply =
        current == null && isUnreadableAt(event)
            ? null
            : reader.findAsOf(
                collection, ExactBson.value(event.id()), event.clusterTime(), maxBytes);
    AsOf key = new AsOf(id, event.clusterTime());
    if (reply == null) {
      unreadableSecond.accumulateAndGet(ClusterTime.seconds(event.clusterTime()), Math::max);
      earlier.put(key, Optional.ofNullable(current));
      return 0;
    }
    then.read(ids, reply, maxBytes != IdQuery.ANY_SIZE);
    if (then.isCertain(id)) {
      earlier.put(
          key, Optional.ofNullable(LookupRules.withIdOf(event, then.document(id, event.key()))));
    }
    return reply.bytes.length;
  }

  /**
   * Returns the document that had this {@code _id} right after the event, as on another shard after
   * a delete; null if there was none. Returns {@code current} if the server can no longer read at
   * that time.
   */
  @Nullable RawValue asOf(EventFields event, String id, @Nullable RawValue current) {
    AsOf key = new AsOf(id, event.clusterTime());
    if (!earlier.containsKey(key)) {
      readAsOf(event, id, current, IdQuery.ANY_SIZE);
    }
    Optional<RawValue> document = earlier.remove(key);
    return document == null ? current : document.orElse(null);
  }
}
