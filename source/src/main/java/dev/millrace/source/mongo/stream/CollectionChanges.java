package dev.millrace.source.mongo.stream;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Change.Created.Contents;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.lookup.CollectionId;
import dev.millrace.source.mongo.lookup.CollectionLookahead;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.CollectionEvent;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Interprets create, drop and rename events, which can be misleading:
 *
 * <ul>
 *   <li>{@code cloneCollectionAsCapped} reports {@code create}, but no inserts for the documents.
 *   <li>{@code convertToCapped} does the same under a temporary name, then reports a rename.
 *   <li>{@code movePrimary} reports {@code create} for each collection that it moves, and before
 *       MongoDB 8.0 also a {@code drop} of the old shard's copy (SERVER-69933). MongoDB 8.3 reports
 *       neither event.
 *   <li>On 6.0, each shard reports the rename of a sharded collection.
 * </ul>
 *
 * <p>Each stream has one instance, which one thread calls with the events in stream order.
 */
public final class CollectionChanges {

  private final MongoClient client;
  private final @Nullable CollectionLookahead lookahead;

  /** On a sharded cluster, the UUIDs of collections that got their name by a {@code create}. */
  private final Map<Namespace, UUID> created = new HashMap<>();

  /** On a sharded cluster, the UUIDs of collections that got their name by a rename. */
  private final Map<Namespace, UUID> renamed = new HashMap<>();

  /**
   * @param lookahead finds create, drop and rename events that come later in the stream; null
   *     unless the source is a sharded cluster
   */
  CollectionChanges(MongoClient client, @Nullable CollectionLookahead lookahead) {
    this.client = client;
    this.lookahead = lookahead;
  }

  /** Whether another shard has reported this rename already. */
  boolean isRepeated(CollectionEvent event) {
    UUID uuid = event.uuid();
    return uuid != null && uuid.equals(renamed.get(event.renamedTo()));
  }

  /**
   * Records which UUID a name has after this event. Call it for every create, drop, rename and
   * reshard event, even if the event is not passed to the target.
   */
  void note(CollectionEvent event) {
    UUID uuid = event.uuid();
    if (lookahead == null || uuid == null) {
      return;
    }
    switch (event.type()) {
      case CollectionEvent.CREATE -> created.put(event.namespace(), uuid);
      case CollectionEvent.DROP -> {
        created.remove(event.namespace(), uuid);
        renamed.remove(event.namespace(), uuid);
      }
      case CollectionEvent.RENAME, CollectionEvent.RESHARD -> {
        created.remove(event.namespace());
        renamed.remove(event.namespace());
        Namespace to = event.renamedTo();
        if (to != null) {
          created.remove(to);
          renamed.put(to, uuid);
        }
      }
      default -> {}
    }
  }

  /**
   * Tells whether a collection is empty after its {@code create} event, or may already have
   * documents for which the stream reports no inserts.
   */
  Contents contentsAfter(CollectionEvent create) {
    BsonDocument options = create.description();
    if (options.containsKey("viewOn") || options.containsKey("timeseries")) {
      return Contents.NOT_REPLICATED;
    }
    if (lookahead != null) {
      // On a sharded cluster, the collection is new or movePrimary is moving it. Even a capped one
      // cannot come from cloneCollectionAsCapped, because mongos lacks that command.
      return Contents.EMPTY_OR_MOVED;
    }
    return options.containsKey("capped") ? Contents.UNREPORTED : Contents.EMPTY;
  }

  /**
   * Whether, after this event, the collection may have documents whose inserts the stream does not
   * report.
   */
  boolean hidesDocuments(CollectionEvent event) {
    return switch (event.type()) {
      case CollectionEvent.CREATE ->
          EnumSet.of(Contents.UNREPORTED, Contents.NOT_REPLICATED).contains(contentsAfter(event));
      case CollectionEvent.RENAME -> Scope.isBeingConverted(event.namespace());
      default -> false;
    };
  }

  /** Whether a drop removed only one shard's copy of a collection that lives on. */
  boolean survives(CollectionEvent drop) {
    Namespace name = drop.namespace();
    if (lookahead == null || drop.uuid() == null) {
      return false;
    }
    // If a collection with this name and another UUID was created before the drop, it is a copy
    // that movePrimary has made: on the new shard, or with MongoDB 8.3 on the old shard. That copy
    // has survived the drop if it exists now, or if a later event refers to its UUID.
    UUID other = created.get(name);
    if (other != null
        && (new CollectionId(name, other).isListed(client)
            || lookahead
                .first(name.database(), drop.time(), event -> other.equals(event.uuid()))
                .isPresent())) {
      return true;
    }
    // The stream may have been opened after the create event of movePrimary. So the collection has
    // also survived if its name exists now, and no create or rename after this drop explains that.
    // Call exists() again after the search, in case a drop was still in progress at the first
    // call.
    return exists(name)
        && lookahead.first(name.database(), drop.time(), event -> event.assignsName(name)).isEmpty()
        && exists(name);
  }

  /**
   * Whether the collection exists. With {@code authorizedCollections} and names only, {@code
   * listCollections} needs no privilege beyond reading the collection.
   */
  private boolean exists(Namespace name) {
    return client
            .getDatabase(name.database())
            .listCollectionNames()
            .authorizedCollections(true)
            .filter(Filters.eq("name", name.collection()))
            .first()
        != null;
  }
}
