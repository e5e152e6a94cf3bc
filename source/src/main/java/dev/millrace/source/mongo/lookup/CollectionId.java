package dev.millrace.source.mongo.lookup;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.protocol.CollectionEvent;
import dev.millrace.source.mongo.protocol.EventFields;
import java.util.Objects;
import java.util.UUID;
import org.bson.BsonBinary;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * The collection that a change event names.
 *
 * @param uuid null if only the name is known
 */
public record CollectionId(Namespace namespace, @Nullable UUID uuid) {
  static CollectionId of(EventFields event) {
    return new CollectionId(event.namespace(event.nsAt), event.collection());
  }

  /** Whether an event ends this collection, or gives it another name or UUID. */
  boolean isChangedBy(CollectionEvent event) {
    return Objects.equals(uuid, event.uuid())
        ? !event.type().equals(CollectionEvent.CREATE)
        // The UUIDs differ, so compare the names: from MongoDB 8.3 on, movePrimary changes a
        // collection's UUID without an event.
        : event.assignsName(namespace)
            || (event.renamedTo() != null && event.namespace().equals(namespace));
  }

  /** The collection that has the documents after this event; without a UUID if it was dropped. */
  CollectionId after(CollectionEvent event) {
    Namespace renamedTo = event.renamedTo();
    if (renamedTo != null) {
      return new CollectionId(renamedTo, event.uuid());
    }
    return new CollectionId(
        namespace,
        switch (event.type()) {
          // movePrimary creates the collection again, on another shard.
          case CollectionEvent.CREATE -> event.uuid();
          case CollectionEvent.RESHARD -> event.description().getBinary("reshardUUID").asUuid();
          default -> null;
        });
  }

  /**
   * Whether a collection with this name and UUID exists at present. False also if the user may not
   * find that out.
   */
  public boolean isListed(MongoClient client) {
    if (uuid == null) {
      return false;
    }
    Bson both =
        Filters.and(
            Filters.eq("name", namespace.collection()),
            Filters.eq("info.uuid", new BsonBinary(uuid)));
    return MongoRefusals.preferred(
            "listCollections",
            "lookups of changed documents are slower",
            () -> client.getDatabase(namespace.database()).listCollections().filter(both).first())
        .isPresent();
  }
}
