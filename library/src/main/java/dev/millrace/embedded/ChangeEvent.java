package dev.millrace.embedded;

import dev.millrace.model.Namespace;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * What happened to a document or a collection. To keep a copy of the source, handle each {@link
 * Operation} as it describes.
 *
 * <p>An event may be kept for as long as needed, and read by any thread. Each call of {@link
 * #document} or a similar method decodes the document again, so keep the result. You may modify it.
 */
public interface ChangeEvent {
  /** The kind of event. */
  enum Operation {
    /**
     * A snapshot of the collection begins. Every document that still exists follows, so remove your
     * documents of the collection. Alternatively, keep them until {@link #SNAPSHOT_END}, and then
     * remove those that did not arrive again.
     */
    SNAPSHOT_START,
    /** A document that the snapshot found. Store it, whether or not you have it. */
    READ,
    /** A new document. */
    INSERT,
    /** A document was updated; {@link ChangeEvent#document} has the whole document. */
    UPDATE,
    /** A document was replaced by another one of the same {@code _id}. */
    REPLACE,
    /**
     * A document was deleted. Your program may never have received it. An update shortly before the
     * delete can arrive as a delete too.
     */
    DELETE,
    /**
     * Every document that existed at {@link #SNAPSHOT_START} has arrived, unless it was deleted
     * meanwhile.
     */
    SNAPSHOT_END,
    /** The collection was dropped with all its documents. */
    DROP,
    /**
     * The collection is now called {@link ChangeEvent#renamedTo}, and replaces an earlier one of
     * that name. If the new name is not followed, a {@link #DROP} arrives instead.
     */
    RENAME,
    /** The database was dropped. Usually a {@link #DROP} of each of its collections came before. */
    DROP_DATABASE
  }

  Operation operation();

  /** The database and the collection; without a collection for {@link Operation#DROP_DATABASE}. */
  Namespace namespace();

  /** The name of the collection. */
  default String collection() {
    return namespace().collection();
  }

  /** The document's {@code _id}; null if the event is about a whole collection or database. */
  @Nullable BsonValue id();

  /**
   * {@link #id} as text, such as {@code 1} or {@code 665f0c2e9b1e8a5d3c7f1a20}, for maps, tables
   * and files. MongoDB treats 1 and 1.0 as the same {@code _id}, and both have the same text here.
   * The driver's values for them are not equal.
   */
  @Nullable String key();

  /**
   * The document as it is after the change; null if it was deleted, or if the event is about a
   * whole collection or database. If several updates follow each other quickly, the first may
   * already show the result of the last; see {@link Replication.Builder#postImages}.
   */
  @Nullable BsonDocument document();

  /** {@link #document} as relaxed Extended JSON, which is faster than decoding it first. */
  @Nullable String documentJson();

  /**
   * The document before the change. Null unless the collection has {@code
   * changeStreamPreAndPostImages} enabled.
   */
  @Nullable BsonDocument documentBefore();

  /**
   * The fields that an {@link Operation#UPDATE} set, removed and truncated, as MongoDB's {@code
   * updateDescription}; null for other operations.
   */
  @Nullable BsonDocument updateDescription();

  /** The new name of a collection after {@link Operation#RENAME}; null for other operations. */
  @Nullable Namespace renamedTo();

  /**
   * When MongoDB made the change. The changes of a transaction have the same time, except across
   * shards. For {@link Operation#READ}, the document was read then or later.
   */
  BsonTimestamp clusterTime();

  /**
   * The whole change event of MongoDB, with its resume token and all other fields; null for {@link
   * Operation#READ}, {@link Operation#SNAPSHOT_START} and {@link Operation#SNAPSHOT_END}. Also null
   * for a {@code DELETE} that Millrace sends because it read a document again and did not find it.
   */
  @Nullable BsonDocument rawEvent();
}
