package dev.millrace.model;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * A change event as raw BSON, with the few fields that are needed often.
 *
 * @param raw the whole event, a document
 * @param operation the kind of change. If the lookup for an update finds no document, it is {@link
 *     Operation#DELETE}, here and in {@code raw}.
 * @param namespace the affected collection; its name is empty for {@link Operation#DROP_DATABASE}
 * @param token the event's resume token, a document
 * @param clusterTime the event's 64-bit cluster time: seconds, then increment
 * @param inTransaction whether the event is part of a transaction. On each shard, the events of a
 *     transaction share one cluster time.
 * @param removedKeyFields the fields of the shard key that {@code raw} lacks because they are
 *     private. The token still contains their values.
 */
public record Event(
    RawValue raw,
    Operation operation,
    Namespace namespace,
    RawValue token,
    long clusterTime,
    boolean inTransaction,
    List<String> removedKeyFields) {

  /** Creates an event whose document key is complete. */
  public Event(
      RawValue raw,
      Operation operation,
      Namespace namespace,
      RawValue token,
      long clusterTime,
      boolean inTransaction) {
    this(raw, operation, namespace, token, clusterTime, inTransaction, List.of());
  }

  /** Returns the resume position just after this event. Each call decodes the token. */
  public Position position() {
    return Position.of(token.toDocument());
  }

  public BsonTimestamp time() {
    return new BsonTimestamp(clusterTime);
  }

  /**
   * Returns the collection's UUID; empty for views and {@link Operation#DROP_DATABASE}. Each call
   * searches the event's bytes, so use it for events about collections, not for every document.
   */
  public Optional<UUID> collectionUuid() {
    BsonValue uuid =
        new RawBsonDocument(raw.bytes(), raw.offset(), raw.length()).get("collectionUUID");
    return uuid != null && uuid.isBinary()
        ? Optional.of(uuid.asBinary().asUuid())
        : Optional.empty();
  }
}
