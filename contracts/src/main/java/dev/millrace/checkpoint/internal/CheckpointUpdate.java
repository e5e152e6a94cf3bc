package dev.millrace.checkpoint.internal;

import dev.millrace.model.Checkpoint;
import java.util.List;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Builds the update for a MongoDB document that holds a whole checkpoint in its field {@code
 * checkpoint}. The update sends only what has changed (a {@link CheckpointDelta}).
 *
 * <p>The update is an aggregation pipeline, because the snapshot progress in {@code
 * checkpoint.copy.collections} has field names such as {@code shop.users}, and an ordinary update
 * cannot address a name with a dot. For such a pipeline, MongoDB writes only the difference between
 * the old and the new document to the oplog. That difference includes fields whose order has
 * changed. To keep it small, the update adds new collections after the existing ones.
 */
public final class CheckpointUpdate {
  private CheckpointUpdate() {}

  /**
   * Returns the expression for the new value of the field {@code checkpoint}.
   *
   * @param base a checkpoint with the same scope and snapshot progress as the stored one; empty to
   *     write the whole checkpoint. The caller's update filter must match the document only if they
   *     are still the same
   */
  public static BsonDocument expression(Optional<Checkpoint> base, Checkpoint next) {
    if (base.isEmpty()) {
      return literal(next.toDocument());
    }
    CheckpointDelta delta = CheckpointDelta.between(base.get(), next);
    // The delta's parts are the scope and each collection's snapshot progress, if they have
    // changed.
    BsonDocument head = delta.head().toDocument();
    BsonDocument collections = delta.parts().clone();
    BsonValue scope = collections.remove(CheckpointDelta.SCOPE);
    BsonDocument parts =
        new BsonDocument(
            "scope", scope == null ? new BsonString("$checkpoint.scope") : literal(scope));
    if (next.copy().active()) {
      parts.append(
          "copy",
          merged(
              literal(head.getDocument("copy")),
              new BsonDocument("collections", withChanges(collections))));
    }
    return merged(literal(head), parts);
  }

  /**
   * Returns the expression that applies these changes to the stored progress of the collections. A
   * null value removes its collection.
   */
  private static BsonValue withChanges(BsonDocument changes) {
    BsonDocument all = merged(new BsonString("$checkpoint.copy.collections"), literal(changes));
    if (!changes.containsValue(BsonNull.VALUE)) {
      return all;
    }
    BsonDocument remaining =
        new BsonDocument("input", new BsonDocument("$objectToArray", all))
            .append("cond", BsonDocument.parse("{$ne: ['$$this.v', null]}"));
    return new BsonDocument("$arrayToObject", new BsonDocument("$filter", remaining));
  }

  private static BsonDocument merged(BsonValue older, BsonValue newer) {
    return new BsonDocument("$mergeObjects", new BsonArray(List.of(older, newer)));
  }

  /** Wraps a value so that MongoDB does not read a string such as {@code "$a"} as a field path. */
  public static BsonDocument literal(BsonValue value) {
    return new BsonDocument("$literal", value);
  }
}
