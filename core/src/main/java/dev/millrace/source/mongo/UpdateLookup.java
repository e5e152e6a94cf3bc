package dev.millrace.source.mongo;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the current documents of updates, with one {@code find} for the updates of a collection
 * that were read ahead. A server that does it by itself ({@code updateLookup}) needs one query for
 * each event, and reads no further events meanwhile.
 *
 * <p>Belongs to the thread that delivers, but for {@link #wasRead}. No document is older than an
 * event that gets it.
 */
final class UpdateLookup {
  private static final Logger LOG = LoggerFactory.getLogger(UpdateLookup.class);

  /** Few, so that the first document need not wait long for the others. */
  private static final int MOST_OF_COLLECTION = 1_000;

  /** Many, because each collection of them needs a query. */
  private static final int MOST_KEYS = 10_000;

  /** While so much is held, nothing more is looked up ahead; the last reply may go beyond it. */
  private static final long MOST_BYTES = 16 << 20;

  private final CollectionReader reader;

  /** Whether an event has no {@code fullDocument} if that is gone; otherwise it has null. */
  private final boolean omitsNull;

  private final ReadAhead ahead = new ReadAhead();

  /** The updates last looked ahead at, by their collections. */
  private Map<Collection, DocumentGroup> groups = Map.of();

  /** The cluster time of the newest of them: events after it need newer documents. */
  private long through = ClusterTime.NONE;

  /** How many documents of them are held, and the bytes of their replies. */
  private long documents;

  private long bytes;

  /** Which collection an event names; the UUID is null if the event has none. */
  private record Collection(Namespace namespace, @Nullable UUID uuid) {}

  private UpdateLookup(CollectionReader reader, boolean omitsNull) {
    this.reader = reader;
    this.omitsNull = omitsNull;
  }

  /**
   * Null if the server has to add the documents: because it tests them, or because it does not let
   * this user read them otherwise.
   */
  static @Nullable UpdateLookup of(MongoClient client, MongoSourceOptions options) {
    if (options.fullDocument() != FullDocument.LOOKUP
        || options.subset().isFiltering()
        || !options.rules().events().isEmpty()) {
      return null;
    }
    CollectionReader reader = new CollectionReader(client, SubsetStages.fields(options.subset()));
    String database = options.scope().database();
    try {
      reader.find(
          new Namespace(database == null ? "admin" : database, "millrace_lookup"),
          new UUID(0, 0),
          new BsonDocument("_id", new BsonInt32(0)),
          1,
          ClusterTime.NONE);
      // A projection that names what it takes finds none of that in null.
      return new UpdateLookup(
          reader, options.subset().isProjecting() && !options.subset().isExcluding());
    } catch (MongoCommandException e) {
      MongoFailures.throwIfWorthRetrying(e);
      LOG.info(
          "MongoDB adds the documents of updates to the change stream, which is slower, because it does not let Millrace look them up: {}",
          MongoFailures.of(e, "looking up documents").failure().message());
      return null;
    }
  }

  /** The events of this reply will be delivered, after those of the earlier ones. */
  void wasRead(RawReply reply) {
    ahead.add(reply);
  }

  /** All events of this reply were delivered. */
  void passed(RawReply reply) {
    ahead.passed(reply);
    if (ahead.isEmpty()) {
      groups = Map.of();
    }
  }

  /** The update with its document, in the form that the server gives it. */
  EventFields complete(EventFields update, Namespace namespace) {
    RawValue document = find(update, namespace);
    return document == null && omitsNull ? update : update.with(document);
  }

  /** Null if it is gone. */
  private @Nullable RawValue find(EventFields update, Namespace namespace) {
    Collection collection = new Collection(namespace, update.collection());
    String id = CanonicalKey.of(update.id());
    DocumentGroup group = groupOf(collection, id, update.clusterTime());
    if (group == null) {
      lookAhead(update);
      group = groupOf(collection, id, update.clusterTime());
    }
    if (group != null && !group.isRead() && bytes < MOST_BYTES) {
      RawReply reply =
          reader.find(namespace, collection.uuid(), group.filter(), group.size(), through);
      documents += group.read(reply);
      bytes += reply.bytes.length;
    }
    return group != null && group.isCertain(id, update.key())
        ? group.document(id)
        : alone(update, collection);
  }

  private @Nullable DocumentGroup groupOf(Collection collection, String id, long time) {
    DocumentGroup group = ClusterTime.isAfter(time, through) ? null : groups.get(collection);
    return group != null && group.includes(id) ? group : null;
  }

  /** Notes the keys of this update and of those that follow it. */
  private void lookAhead(EventFields update) {
    long fitting = documents == 0 ? MOST_KEYS : MOST_BYTES / 2 * documents / bytes;
    long most = Math.clamp(fitting, 1, MOST_KEYS);
    groups = new HashMap<>();
    documents = 0;
    bytes = 0;
    int[] keys = {0};
    ahead.lookFrom(
        update,
        event -> {
          if (!event.isUpdateAlone()) {
            return true;
          }
          DocumentGroup group =
              groups.computeIfAbsent(
                  new Collection(event.namespace(event.nsAt), event.collection()),
                  any -> new DocumentGroup());
          group.add(event.id());
          through = event.clusterTime();
          return ++keys[0] < most && group.size() < MOST_OF_COLLECTION;
        });
  }

  /** As the server does it: by the whole key, and with the collation of the collection. */
  private @Nullable RawValue alone(EventFields update, Collection collection) {
    RawReply reply =
        reader.find(
            collection.namespace(),
            collection.uuid(),
            update.key().toDocument(),
            1,
            update.clusterTime());
    return reply.hasDocuments()
        ? CopiedRows.row(reply.bytes, new ReplyOffsets(reply).next()).document()
        : null;
  }
}
