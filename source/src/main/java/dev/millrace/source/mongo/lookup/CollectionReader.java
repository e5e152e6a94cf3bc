package dev.millrace.source.mongo.lookup;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Namespace;
import dev.millrace.source.LastStates;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import dev.millrace.source.mongo.protocol.CollectionEvent;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.source.mongo.protocol.SubsetStages;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads documents of the collection that a change event names: as of a given time if {@link
 * PastReads} allows it, and otherwise the current ones.
 *
 * <p>It finds the collection by UUID, because after a rename the old name would make the documents
 * look deleted. On a sharded cluster the UUID can change too, which later events show. After a drop
 * it reads by name. That may return documents of a newer collection with the same name. The target
 * still ends up correct, because the drop and the new collection's inserts follow in the stream.
 * Thread-safe.
 */
public final class CollectionReader {
  private static final int COLLECTION_UUID_MISMATCH = 361;
  private static final int IS_A_VIEW = 166;

  /** Limits the cache, because an application may create new collections endlessly. */
  private static final int MAX_REMEMBERED = 20_000;

  final PastReads past = new PastReads();

  private final MongoClient client;
  private final DocumentReads reads;
  private final MongoSourceOptions options;
  private final @Nullable CollectionLookahead lookahead;
  private final @Nullable PrivateFieldRewriter privateFields;
  private final Map<CollectionId, Boolean> readsOneByOne = new ConcurrentHashMap<>();
  private final Set<CollectionId> dropped = ConcurrentHashMap.newKeySet();

  /**
   * @param lookahead null unless the source is a sharded cluster
   */
  public CollectionReader(
      MongoClient client, MongoSourceOptions options, @Nullable CollectionLookahead lookahead) {
    this.client = client;
    this.reads = DocumentReads.ofStream(client, options);
    this.options = options;
    this.lookahead = lookahead;
    this.privateFields = options.newRewriter();
  }

  boolean isSharded() {
    return lookahead != null;
  }

  LastStates lastStates() {
    return options.rules().lastStates();
  }

  /** The filter and projection for the name in the event, which apply even after a rename. */
  Subset subsetOf(CollectionId collection) {
    return options.subset().of(collection.namespace());
  }

  /** Whether {@link #find} has not found the collection by its UUID. */
  boolean isDropped(CollectionId collection) {
    return dropped.contains(collection);
  }

  /**
   * Reads the documents with these ids that match the filter, as many as fit into one reply.
   *
   * @param namedAt the time of the event that names the collection
   * @param time the documents are read at this time or later
   * @param maxBytes for a larger document, the reply has only its size; 0 for no limit
   */
  RawReply find(
      CollectionId collection,
      Subset subset,
      long namedAt,
      List<BsonValue> ids,
      long time,
      int maxBytes) {
    long at = past.timeFor(time);
    MongoCommandException failure = null;
    // Without a UUID, a collection that was dropped since would read as empty.
    if (past.arePossible() && collection.uuid() != null) {
      try {
        RawReply reply = read(collection, subset, ids, ReadCommands.concern(at, true), maxBytes);
        if (reply.atClusterTime == at) {
          return reply;
        }
      } catch (MongoCommandException e) {
        if (!isMovedOrDropped(e)) {
          if (!MongoFailures.isNotAtThatTime(e)) {
            MongoFailures.throwIfWorthRetrying(options.redacted(e));
          }
          failure = e;
        }
      }
    }
    RawReply reply = findCurrent(collection, subset, namedAt, ids, at, maxBytes);
    past.presentWasRead(reply.readAt());
    // Only this success shows that the error was about the time, and not about the query.
    if (failure != null) {
      past.failed(collection.namespace(), failure);
    }
    return reply;
  }

  private RawReply findCurrent(
      CollectionId collection,
      Subset subset,
      long namedAt,
      List<BsonValue> ids,
      long time,
      int maxBytes) {
    CollectionId current = collection;
    CollectionId traced = collection;
    long tracedAt = namedAt;
    while (true) {
      if (privateFields != null
          && !privateFields.hidesAllOf(collection.namespace(), current.namespace())) {
        // The collection was renamed to a name with more private fields, which this read would
        // reveal. So read by the previous name, as after a drop. A snapshot delivers the documents
        // under the new name.
        current = new CollectionId(collection.namespace(), null);
      }
      if (current.uuid() == null && lastStates() == LastStates.OF_DROPPED) {
        if (dropped.size() >= MAX_REMEMBERED) {
          dropped.clear();
        }
        dropped.add(collection);
      }
      try {
        return readCurrent(current, subset, ids, time, maxBytes);
      } catch (MongoCommandException e) {
        if (current.uuid() == null || !isMovedOrDropped(e)) {
          throw options.redacted(e);
        }
        String database = current.namespace().database();
        if (e.getResponse().get("actualCollection") instanceof BsonString name) {
          current = new CollectionId(new Namespace(database, name.getValue()), current.uuid());
          continue;
        }
        Optional<CollectionEvent> next =
            lookahead == null
                ? Optional.empty()
                : lookahead.first(database, tracedAt, traced::isChangedBy);
        traced = next.map(traced::after).orElse(new CollectionId(traced.namespace(), null));
        tracedAt = next.map(CollectionEvent::time).orElse(tracedAt);
        current = traced;
      }
    }
  }

  /** The document as it was at a time; null if the server can no longer read that. */
  @Nullable RawReply findAsOf(CollectionId collection, BsonValue id, long time, int maxBytes) {
    try {
      return read(
          collection,
          subsetOf(collection),
          List.of(id),
          ReadCommands.concern(time, true),
          maxBytes);
    } catch (MongoCommandException e) {
      if (isMovedOrDropped(e) || MongoFailures.isNotAtThatTime(e)) {
        return null;
      }
      throw options.redacted(e);
    }
  }

  private static boolean isMovedOrDropped(MongoCommandException e) {
    return e.getErrorCode() == COLLECTION_UUID_MISMATCH || e.getErrorCode() == IS_A_VIEW;
  }

  /** Whether the collection is known to be unsharded, or sharded by {@code _id} alone. */
  boolean hasUniqueIds(CollectionId collection) {

    try {
      BsonDocument sharding =
          client
              .getDatabase("config")
              .getCollection("collections", BsonDocument.class)
              .find(Filters.eq(collection.namespace().toString()))
              .first();

      return (sharding == null || sharding.getDocument("key").keySet().equals(Set.of("_id")))
          && collection.isListed(client);
    } catch (MongoCommandException notAllowed) {
      MongoRefusals.doWithout(
          notAllowed, "reads of config.collections", "lookups of changed documents are slower");
      return false;
    }
  }

  /**
   * Reads the documents at {@code time} or later. On a sharded cluster it reads all shards at the
   * same cluster time, or a document that moves between them could be missed. If the server cannot
   * do that, it falls back to a majority read.
   */
  private RawReply readCurrent(
      CollectionId collection, Subset subset, List<BsonValue> ids, long time, int maxBytes) {
    if (isSharded()) {
      try {
        return read(collection, subset, ids, ReadCommands.after("snapshot", time), maxBytes);
      } catch (MongoCommandException e) {
        if (!MongoFailures.isNotAtThatTime(e)) {
          throw e;
        }
      }
    }
    return read(collection, subset, ids, ReadCommands.after("majority", time), maxBytes);
  }

  private RawReply read(
      CollectionId collection,
      Subset subset,
      List<BsonValue> ids,
      BsonDocument concern,
      int maxBytes) {
    Namespace namespace = collection.namespace();
    boolean oneByOne = ids.size() > 1 && shouldReadOneByOne(collection);
    BsonDocument command =
        new IdQuery(namespace, ids, subset.filter(), SubsetStages.fields(subset), maxBytes)
            .command(oneByOne)
            .append("readConcern", concern);
    UUID uuid = collection.uuid();
    if (uuid != null) {
      command.append("collectionUUID", new BsonBinary(uuid));
    }
    RawReply reply = reads.run(namespace.database(), null, command);
    if (reply.cursorId != 0) {
      reads.close(namespace, null, reply.cursorId);
    }
    if (oneByOne) {
      // The query above used $lookup, which finds the collection by name and would miss a rename.
      // So read one id again with a check of the UUID, which fails if the collection was renamed
      // meanwhile.
      read(collection, subset, ids.subList(0, 1), concern, 1);
    }
    return reply;
  }

  private boolean shouldReadOneByOne(CollectionId collection) {
    if (readsOneByOne.size() >= MAX_REMEMBERED) {
      readsOneByOne.clear();
    }
    // Not computeIfAbsent, which would make other collections wait for this request.
    Boolean known = readsOneByOne.get(collection);
    if (known == null) {
      known = IdQuery.shouldReadOneByOne(client, collection.namespace());
      readsOneByOne.put(collection, known);
    }
    return known;
  }
}
