package dev.millrace.source.mongo.lookup;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.ReplyRows;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides for which change events Millrace must look up the document, and what the result means for
 * a delete.
 *
 * @param keepsUpdates whether an update may be delivered without its document
 * @param confirmsDeletes whether a delete needs a lookup, because another shard may still have the
 *     {@code _id}
 * @param prefersImages whether a post-image is delivered even after a newer state of its document
 */
record LookupRules(
    FullDocument mode,
    boolean keepsUpdates,
    boolean confirmsDeletes,
    boolean prefersImages,
    PastReads past) {
  boolean needsDocument(EventFields event) {
    if (event.splitAt != 0) {
      return false;
    }
    if (event.fullType == BsonBytes.DOCUMENT) {
      return hasOutdatedImage(event);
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

  /** Whether an earlier lookup may have delivered a newer state than this update's post-image. */
  boolean hasOutdatedImage(EventFields event) {
    return mode == FullDocument.LOOKUP
        && !prefersImages
        && past.timeFor(event.clusterTime()) != event.clusterTime()
        && event.operation() == Operation.UPDATE;
  }

  /**
   * Returns the document that still has the deleted {@code _id}, or null if the delete applies. A
   * delete concerns only one shard: the document may have moved, with the insert reported first, or
   * another shard may have the same {@code _id}.
   *
   * @param found what the lookup of the {@code _id} returned
   */
  static @Nullable RawValue survivor(
      EventFields delete, @Nullable RawValue found, BooleanSupplier hasUniqueIds) {
    RawValue current = withIdOf(delete, found);
    return current == null || wasInsertedAgain(delete, current, hasUniqueIds) ? null : current;
  }

  /**
   * Whether a document that survives a delete must be read as of that delete. The post-images and
   * deltas of later events build on that state.
   */
  boolean needsEarlierSurvivor() {
    return mode != FullDocument.LOOKUP;
  }

  /**
   * Returns the document only if it has exactly the event's {@code _id}. With a collation, a query
   * for "A" also finds "a", but a target has two rows for them.
   */
  static @Nullable RawValue withIdOf(EventFields event, @Nullable RawValue document) {
    return document != null
            && CanonicalKey.of(ReplyRows.row(document.bytes(), document.offset()).id())
                .equals(CanonicalKey.of(event.id()))
        ? document
        : null;
  }

  /**
   * Whether the document was certainly inserted again after the delete, so that a later event
   * delivers it. The same shard key proves that, unless the delete was in a transaction, which may
   * have moved the document to another shard. If the event's key has only an {@code _id}, the
   * document may lack its shard key. The proof then is that no two shards can have the same {@code
   * _id}.
   */
  private static boolean wasInsertedAgain(
      EventFields delete, RawValue document, BooleanSupplier hasUniqueIds) {
    return delete.key().toDocument().size() > 1
        ? !delete.inTransaction && DocumentGroup.hasShardKey(document, delete.key())
        : hasUniqueIds.getAsBoolean();
  }
}
