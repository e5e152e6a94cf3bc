package dev.millrace.source.mongo;

import dev.millrace.model.Namespace;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The collection that a change event names.
 *
 * @param uuid null if only the name is known
 */
record CollectionId(Namespace namespace, @Nullable UUID uuid) {
  static CollectionId of(EventFields event) {
    return new CollectionId(event.namespace(event.nsAt), event.collection());
  }

  /** Whether an event ends this collection, or gives it another name or UUID. */
  boolean isChangedBy(CollectionEvent event) {
    return Objects.equals(uuid, event.uuid())
        ? !event.type().equals(CollectionEvent.CREATE)
        : event.gives(namespace);
  }

  /** Where its documents are after an event that changes it; only a name if it has ended. */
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
}
