package dev.millrace.source.mongo.lookup;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import dev.millrace.internal.advice.Mongosh;
import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.internal.time.Activity;
import dev.millrace.internal.time.ActivityClock;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.protocol.RawReply;
import java.util.List;
import java.util.UUID;
import java.util.function.DoubleSupplier;
import org.bson.BsonInt32;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the documents that change events lack, with one query for all queued events of a
 * collection. The queries run for all collections at once, while the events still wait for their
 * <em>delivery</em> to the target. A lookup returns the state of a document at the time of its
 * event or later.
 *
 * <p>Only this lookup proves that an updated document no longer exists. The server's {@code
 * updateLookup} also finds nothing after a rename or a change of the shard key. On a sharded
 * cluster, a delete needs a lookup too, because another shard may still have a document with that
 * {@code _id}.
 *
 * <p>The thread that reads the change stream calls {@link #wasRead}. Any thread may call {@code
 * close}. The thread that delivers the events calls all other methods.
 */
public final class DocumentLookup implements AutoCloseable {
  private final CollectionReader reader;
  private final LookupRules rules;

  /** Whether {@code fullDocument} is omitted for a deleted document, instead of being null. */
  private final boolean omitsNull;

  private final LookupQueue windows;

  /** Warns if documents on different shards have the same {@code _id}. */
  private final SharedIds sharedIds = new SharedIds();

  private final WarnOnce warnings = new WarnOnce(DocumentLookup.class);

  private long newest = ClusterTime.NONE;

  /** The time of the last update in the newest window that the delivery has used. */
  private long windowEnd = ClusterTime.NONE;

  public DocumentLookup(
      CollectionReader reader,
      ConcurrentRequests requests,
      PositionCollections positions,
      MongoSourceOptions options) {
    this.reader = reader;
    this.rules =
        new LookupRules(
            options.fullDocument(),
            options.rules().keepsUpdates(),
            reader.isSharded() && !options.rules().keepsDeletes(),
            options.rules().prefersImages(),
            reader.past);
    this.windows = new LookupQueue(new WindowReader(reader, requests, positions, rules, options));
    // Imitate the server's own lookup: with a projection that lists the fields to include, it omits
    // a fullDocument that is null.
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
        || (options.subset().filtersAny() && options.rules().keepsUpdates())) {
      return false;
    }
    // Send a trial query for a made-up collection, to see whether the server permits lookups.
    String database = options.scope().database();
    Namespace probe = new Namespace(database == null ? "admin" : database, "millrace_lookup");
    try {
      new CollectionReader(client, options, null)
          .find(
              new CollectionId(probe, new UUID(0, 0)),
              options.subset().of(probe),
              ClusterTime.NONE,
              List.of(new BsonInt32(0)),
              ClusterTime.NONE,
              IdQuery.ANY_SIZE);
      return true;
    } catch (MongoCommandException e) {
      MongoRefusals.doWithout(
          e, "lookups of documents", "the change stream looks them up, which is slower");
      return false;
    }
  }

  /**
   * From now on, reads each document as it was at the last update of its window, instead of as it
   * is at present. No document is read as of a time before {@code time}.
   */
  public void readPastFrom(long time) {
    reader.past.allowFrom(time);
    windows.discard();
    newest = ClusterTime.later(newest, time);
  }

  /**
   * Returns the latest cluster time at which a document was read for the events so far. No
   * looked-up document is newer than that.
   */
  public long newest() {
    return newest;
  }

  /**
   * Whether {@code newest()} is the end of the current window. The events up to that time are then
   * already read from the stream, and few enough to join the current batch for the target. After
   * those events, no looked-up document is newer than the stream's position.
   */
  public boolean isNewestNear() {
    return newest == windowEnd && reader.past.arePossible();
  }

  /**
   * Limits the memory for documents that are looked up ahead.
   *
   * @param fraction supplies the part of the normal limit that applies now: above 0, at most 1
   */
  public void limitMemory(DoubleSupplier fraction) {
    windows.limitMemory(fraction);
  }

  /**
   * Sets a callback that runs before the lookup of a document that alone exceeds the memory limit.
   * The callback blocks until there is room for that document.
   */
  public void beforeLargeDocument(Runnable awaitRoom) {
    windows.beforeLargeDocument(awaitRoom);
  }

  /**
   * Registers a reply of the change stream, in stream order, so that its documents can be looked up
   * ahead.
   */
  public void wasRead(RawReply reply) {
    windows.add(reply);
  }

  /** Whether the first events of a reply need not wait for queries that are under way. */
  public boolean isReady(RawReply reply) {
    return windows.isReady(reply);
  }

  /** Releases a reply after all its events were delivered. */
  public void release(RawReply reply) {
    windows.release(reply);
  }

  /**
   * Whether the event's collection stores resume positions, and so must not be replicated. The
   * answer comes from the queries that run ahead, which also check the collections of later events.
   *
   * @return null if those queries have not checked it; the caller then asks {@link
   *     PositionCollections}
   */
  public @Nullable Boolean storesPositions(EventFields event, Namespace namespace) {
    CollectionLookup lookup = queuedLookup(event, new CollectionId(namespace, event.collection()));
    return lookup == null ? null : lookup.storesPositions;
  }

  /**
   * Adds the document to an update. Turns a delete into a replace if its {@code _id} still exists.
   * Returns other events unchanged.
   *
   * @return null if the update must be skipped. That happens when MongoDB no longer has the
   *     document while the target is configured to keep the rows of deleted or dropped documents,
   *     so there is nothing to write into that row
   */
  public @Nullable EventFields complete(EventFields event, Namespace namespace) {
    if (!rules.needsDocument(event)) {
      return event;
    }
    String id = CanonicalKey.of(event.id());
    CollectionLookup lookup = lookUp(event, new CollectionId(namespace, event.collection()), id);
    lookup.throwRefusal();
    newest = ClusterTime.later(newest, lookup.readAt);
    if (lookup.documents.isShared(id)) {
      sharedIds.found(namespace, event.id());
    }
    RawValue document = lookup.documents.document(id, event.key());
    if (event.operation() != Operation.DELETE) {
      if (lookup.survivesInTarget(id)) {
        return withLastState(event, lookup, id);
      }
      boolean hasPostImage = event.fullType == BsonBytes.DOCUMENT;
      return document == null && omitsNull && !hasPostImage ? event : event.with(document);
    }
    // A survivor is a document that still has the deleted _id, for example on another shard.
    RawValue survivor = LookupRules.survivor(event, document, lookup::hasUniqueIds);
    if (survivor != null && rules.needsEarlierSurvivor()) {
      // Later events build on the state that the survivor had at the time of the delete.
      survivor = lookup.asOf(event, id, survivor);
    }
    return survivor == null ? event : event.as(Operation.REPLACE).with(survivor);
  }

  /**
   * Completes an update whose document no longer exists, but keeps its row in the target. Unless
   * the event has the document, it is read as it was at the time of the update. Returns null if
   * that finds nothing.
   */
  private @Nullable EventFields withLastState(
      EventFields update, CollectionLookup lookup, String id) {
    if (update.fullType == BsonBytes.DOCUMENT) {
      return update;
    }
    RawValue document = lookup.asOf(update, id, null);
    if (document != null) {
      return update.with(document);
    }
    // The update is lost if MongoDB cannot read that time, or if it was in a transaction, whose
    // intermediate states no read can see. Otherwise the document just did not match the filter,
    // which needs no warning.
    Namespace name = lookup.collection.namespace();
    if (update.inTransaction || lookup.isUnreadableAt(update)) {
      warnings.warn(
          name,
          () ->
              Warning.of(
                      "MR-SOURCE-LAST-STATE",
                      "kept rows of {collection} can lack their last updates, the first at {}: the documents were deleted or dropped before Millrace could read them, and have no post-images",
                      name,
                      ClusterTime.text(update.clusterTime()))
                  .advice(
                      "To prevent that, run in mongosh: {}{}",
                      Mongosh.enablingImages(name),
                      rules.mode() == FullDocument.LOOKUP && !rules.prefersImages()
                          ? ", and set `full_document: post_image_when_available`"
                          : ""));
    }
    return null;
  }

  private CollectionLookup lookUp(EventFields event, CollectionId collection, String id) {
    CollectionLookup ahead = queuedLookup(event, collection);
    if (ahead != null && ahead.hasOutcomeFor(id)) {
      return ahead;
    }
    // The document was not looked up ahead, for example because the event was joined from the
    // fragments of a split event. Query it now. First discard the results for later events, which
    // could otherwise deliver an older state after this newer one.
    windows.discard();
    CollectionLookup alone = new CollectionLookup(reader, collection, event.clusterTime());
    alone.documents.add(id, event.id());
    ActivityClock.during(
        Activity.LOOKING_UP, () -> alone.read(List.of(id), event.clusterTime(), IdQuery.ANY_SIZE));
    return alone;
  }

  private @Nullable CollectionLookup queuedLookup(EventFields event, CollectionId collection) {
    LookupWindow window = windows.of(event);
    if (window == null) {
      return null;
    }
    windowEnd = window.lastTime();
    return window.collections().get(collection);
  }

  @Override
  public void close() {
    windows.close();
  }
}
