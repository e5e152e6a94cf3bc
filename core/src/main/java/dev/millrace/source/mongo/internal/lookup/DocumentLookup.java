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
 * Looks up the documents that events lack, with one query for the events of a collection that were
 * read ahead. It is the only evidence that the document of an update no longer exists: the server's
 * own lookup ({@code updateLookup}) also finds nothing after a rename or a change of the shard key.
 * On a sharded cluster, deletes need that evidence too.
 *
 * <p>Belongs to the thread that delivers, but for {@link #wasRead}. No document is older than an
 * event that gets it.
 */
public final class DocumentLookup {
  private static final Logger LOG = LoggerFactory.getLogger(DocumentLookup.class);

  /** Few, so that the first document need not wait long for the others. */
  private static final int MOST_OF_COLLECTION = 1_000;

  /** Many, because each collection of them needs a query. */
  private static final int MOST_KEYS = 10_000;

  /** While so much is held, nothing more is looked up ahead; the last reply may go beyond it. */
  private static final long MOST_BYTES = 16 << 20;

  private final CollectionReader reader;
  private final FullDocument mode;
  private final boolean keepsUpdates;
  private final boolean confirmsDeletes;

  /** Whether an event has no {@code fullDocument} if that is gone; otherwise it has null. */
  private final boolean omitsNull;

  private final ReadAhead ahead = new ReadAhead();
  private final SharedIds sharedIds = new SharedIds();

  /** The events last looked ahead at, by their collections. */
  private Map<CollectionId, DocumentGroup> groups = Map.of();

  /** As {@link CollectionReader#hasUniqueIds}, for as long as the groups. */
  private final Map<CollectionId, Boolean> uniqueIds = new HashMap<>();

  /** The cluster time of the newest of them: events after it need newer documents. */
  private long through = ClusterTime.NONE;

  /** How many documents of them are held, and the bytes of their replies. */
  private long documents;

  private long bytes;

  public DocumentLookup(CollectionReader reader, MongoSourceOptions options) {
    this.reader = reader;
    this.mode = options.fullDocument();
    this.keepsUpdates = options.rules().keepsUpdates();
    this.confirmsDeletes = reader.isSharded() && !options.rules().keepsDeletes();
    // A projection that names what it takes finds none of that in null.
    this.omitsNull = options.subset().isProjecting() && !options.subset().isExcluding();
  }

  /**
   * Whether the stream can do without the server's lookup, which needs one query for each event and
   * reads no further events meanwhile. Not if the server tests the events with their documents, or
   * does not let this user read documents otherwise.
   */
  public static boolean replacesThatOfServer(MongoClient client, MongoSourceOptions options) {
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

  /** The events of this reply will be delivered, after those of the earlier ones. */
  public void wasRead(RawReply reply) {
    ahead.add(reply);
  }

  /** All events of this reply were delivered. */
  public void passed(RawReply reply) {
    ahead.passed(reply);
    if (ahead.isEmpty()) {
      groups = Map.of();
    }
  }

  /**
   * An update with its document, in the form that the server gives it. A delete as a replace, if
   * its {@code _id} lives on. Any other event as it is.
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
   * The document that has the {@code _id} of a delete; null if the target is to delete it. A delete
   * is one shard's. If the document has moved, the other shard's insert may have come first. And
   * another shard may have had a document with the same {@code _id} all along.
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
   * Whether the document stands just where the deleted one stood, so that a later event brings it.
   * Documents move in transactions only. A key without further fields may be that of a document
   * that lacks its shard key.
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

  /** Notes the keys of this event and of those that follow it. */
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
