package dev.millrace.source.mongo.internal.lookup;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import dev.millrace.source.mongo.internal.protocol.EventFields;
import dev.millrace.source.mongo.internal.protocol.RawReply;
import dev.millrace.source.mongo.internal.protocol.ReplyOffsets;
import dev.millrace.source.mongo.internal.protocol.ReplyRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the documents that events lack, with one query for all queued events of a collection. No
 * document is older than its event.
 *
 * <p>Only this lookup proves that an updated document no longer exists. The server's {@code
 * updateLookup} also finds nothing after a rename or a change of the shard key. On a sharded
 * cluster, deletes need this proof too.
 *
 * <p>The reading thread calls {@link #wasRead}, and the delivering thread all other methods.
 */
public final class DocumentLookup {
  private static final Logger LOG = LoggerFactory.getLogger(DocumentLookup.class);

  /** The limit of ids in one query, so that the first event does not wait long. */
  private static final int MOST_OF_COLLECTION = 1_000;

  /** The limit of ids over all collections. It is higher, because each collection costs a query. */
  private static final int MOST_KEYS = 10_000;

  /** The limit for documents that are looked up ahead. The last reply may exceed it. */
  private static final long MOST_BYTES = 16 << 20;

  private final CollectionReader reader;
  private final FullDocument mode;
  private final boolean keepsUpdates;
  private final boolean confirmsDeletes;

  /** Whether {@code fullDocument} is omitted for a deleted document, instead of being null. */
  private final boolean omitsNull;

  private final ReadAhead ahead = new ReadAhead();
  private final SharedIds sharedIds = new SharedIds();

  /** The ids of the upcoming events, by collection. */
  private Map<CollectionId, DocumentGroup> groups = Map.of();

  /** Caches {@link CollectionReader#hasUniqueIds} until the groups are replaced. */
  private final Map<CollectionId, Boolean> uniqueIds = new HashMap<>();

  /** The time of the newest event in the groups. Later events need a new query. */
  private long through = ClusterTime.NONE;

  /** The number of documents in the groups. */
  private long documents;

  private long bytes;

  public DocumentLookup(CollectionReader reader, MongoSourceOptions options) {
    this.reader = reader;
    this.mode = options.fullDocument();
    this.keepsUpdates = options.rules().keepsUpdates();
    this.confirmsDeletes = reader.isSharded() && !options.rules().keepsDeletes();
    // The server's inclusion projection drops a null document too.
    this.omitsNull = options.subset().isProjecting() && !options.subset().isExcluding();
  }

  /**
   * Whether this class can replace the server's slower lookup, which runs one query for each event.
   * It cannot if the server filters events by their documents, or the user may not run {@code
   * find}.
   */
  public static boolean canReplaceServerLookup(MongoClient client, MongoSourceOptions options) {
    if (options.fullDocument() != FullDocument.LOOKUP
        || options.rules().testsDocuments()
        || (options.subset().isFiltering() && options.rules().keepsUpdates())) {
      return false;
    }
    String database = options.scope().database();
    Namespace none = new Namespace(database == null ? "admin" : database, "millrace_lookup");
    try {
      new CollectionReader(client, options, null)
          .find(
              new CollectionId(none, new UUID(0, 0)),
              ClusterTime.NONE,
              List.of(new BsonInt32(0)),
              ClusterTime.NONE);
      return true;
    } catch (MongoCommandException e) {
      MongoFailures.throwIfWorthRetrying(e);
      LOG.info(
          "MongoDB adds the documents of updates to the change stream, which is slower, because it does not let Millrace look them up: {}",
          MongoFailures.of(e, "looking up documents").failure().message());
      return false;
    }
  }

  /** Registers a reply, in stream order, so that its documents can be looked up ahead. */
  public void wasRead(RawReply reply) {
    ahead.add(reply);
  }

  /** Releases a reply after all its events were delivered. */
  public void passed(RawReply reply) {
    ahead.passed(reply);
    if (ahead.isEmpty()) {
      groups = Map.of();
    }
  }

  /**
   * Adds the document to an update. Turns a delete into a replace if its {@code _id} still exists.
   * Returns other events unchanged.
   */
  public EventFields complete(EventFields event, Namespace namespace) {
    if (!isNeededFor(event)) {
      return event;
    }
    if (event.operation() == Operation.DELETE) {
      RawValue survivor = survivor(event, namespace);
      return survivor == null ? event : event.as(Operation.REPLACE).with(survivor);
    }
    RawValue document = find(event, namespace);
    return document == null && omitsNull ? event : event.with(document);
  }

  private boolean isNeededFor(EventFields event) {
    if (event.fullType == BsonBytes.DOCUMENT || event.splitAt != 0) {
      return false;
    }
    Operation operation = event.operation();
    if (operation == Operation.DELETE) {
      return confirmsDeletes;
    }
    return operation == Operation.UPDATE
        && switch (mode) {
          case LOOKUP -> true;
          case POST_IMAGE -> event.slimmed;
          case POST_IMAGE_WHEN_AVAILABLE -> event.slimmed || !keepsUpdates;
          case DELTA -> false;
        };
  }

  /**
   * Returns the document that still has the deleted {@code _id}, or null if the delete applies. A
   * delete concerns only one shard: the document may have moved, with the insert reported first, or
   * another shard may have the same {@code _id}.
   */
  private @Nullable RawValue survivor(EventFields delete, Namespace namespace) {
    RawValue current = withIdOf(delete, find(delete, namespace));
    if (current == null || wasInsertedAgain(delete, current)) {
      return null;
    }
    if (mode == FullDocument.LOOKUP) {
      return current;
    }
    // Images and deltas of later events expect the document of this time.
    RawReply then =
        reader.findAsOf(CollectionId.of(delete), delete.id().toValue(), delete.clusterTime());
    return then == null ? current : withIdOf(delete, firstOf(then));
  }

  /** With a collation, "a" is found by "A" too; in a target these are two rows. */
  private static @Nullable RawValue withIdOf(EventFields event, @Nullable RawValue document) {
    return document != null
            && CanonicalKey.of(ReplyRows.row(document.bytes(), document.offset()).id())
                .equals(CanonicalKey.of(event.id()))
        ? document
        : null;
  }

  /**
   * Whether the document was inserted again with the same shard key, so that a later event delivers
   * it. Documents move only in transactions. A key with only an {@code _id} is ambiguous, because a
   * document may lack its shard key.
   */
  private boolean wasInsertedAgain(EventFields delete, RawValue document) {
    return delete.key().toDocument().size() > 1
        ? !delete.inTransaction && DocumentGroup.hasShardKey(document, delete.key())
        : uniqueIds.computeIfAbsent(CollectionId.of(delete), reader::hasUniqueIds);
  }

  /** Null if no followed document has the event's {@code _id}. */
  private @Nullable RawValue find(EventFields event, Namespace namespace) {
    CollectionId collection = new CollectionId(namespace, event.collection());
    String id = CanonicalKey.of(event.id());
    long time = event.clusterTime();
    DocumentGroup group = groupOf(collection, id, time);
    if (group == null) {
      lookAhead(event);
      group = groupOf(collection, id, time);
    }
    if (group != null && !group.isRead() && bytes < MOST_BYTES) {
      RawReply reply = reader.find(collection, time, group.ids(), through);
      documents += group.read(reply);
      bytes += reply.bytes.length;
    }
    if (group == null || !group.isCertain(id)) {
      return firstOf(reader.find(collection, time, List.of(event.id().toValue()), time));
    }
    if (group.isShared(id)) {
      sharedIds.found(collection.namespace(), event.id());
    }
    return group.document(id, event.key());
  }

  private static @Nullable RawValue firstOf(RawReply reply) {
    return reply.hasDocuments()
        ? ReplyRows.row(reply.bytes, new ReplyOffsets(reply).next()).document()
        : null;
  }

  private @Nullable DocumentGroup groupOf(CollectionId collection, String id, long time) {
    DocumentGroup group = ClusterTime.isAfter(time, through) ? null : groups.get(collection);
    return group != null && group.includes(id) ? group : null;
  }

  /** Groups the ids of this event and of the following ones. */
  private void lookAhead(EventFields first) {
    long fitting = documents == 0 ? MOST_KEYS : MOST_BYTES / 2 * documents / bytes;
    long most = Math.clamp(fitting, 1, MOST_KEYS);
    groups = new HashMap<>();
    uniqueIds.clear();
    documents = 0;
    bytes = 0;
    int[] keys = {0};
    ahead.lookFrom(
        first,
        event -> {
          if (!isNeededFor(event)) {
            return true;
          }
          DocumentGroup group =
              groups.computeIfAbsent(CollectionId.of(event), any -> new DocumentGroup());
          group.add(event.id());
          through = event.clusterTime();
          return ++keys[0] < most && group.size() < MOST_OF_COLLECTION;
        });
  }
}
