package dev.millrace.model;

import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * One item for the target: an event of the change stream, a snapshot document, or an announcement
 * ({@link Reset}, {@link Swept}, {@link Committed}).
 *
 * <p>If the pipeline takes snapshots, a batch ends after each announcement and each event about a
 * whole collection, so the checkpoint directly follows it. A sink must still accept any number of
 * them, in any order.
 *
 * <p>A row is the target's copy of a document.
 */
public sealed interface Change {
  /** The affected collection. Its name is empty for a change of a whole database or pipeline. */
  Namespace namespace();

  /** A change that comes from the change stream. */
  sealed interface Streamed extends Change {
    Event event();

    @Override
    default Namespace namespace() {
      return event().namespace();
    }
  }

  /** A change of one document, identified by its {@code _id}. */
  sealed interface OnDocument extends Change {
    /** The {@code _id}, with the BSON type that it has in this change. */
    RawValue id();
  }

  /** A document was inserted, updated or replaced. {@code document} is its whole new state. */
  record Upsert(Event event, RawValue id, RawValue document) implements Streamed, OnDocument {}

  /**
   * An update without the whole document. The event's {@code updateDescription} has the changed
   * fields.
   */
  record Patch(Event event, RawValue id) implements Streamed, OnDocument {}

  /**
   * A document was deleted, or the lookup for an update did not find it. In the second case the
   * delete has the time of the update. A valid snapshot row of the document may then follow, and
   * the real delete event comes later.
   */
  record Delete(Event event, RawValue id) implements Streamed, OnDocument {}

  /**
   * A collection with this name exists from now on. The target keeps any rows that it has under the
   * name.
   */
  record Created(Event event) implements Streamed {
    private static final String CONTENTS = "millraceContents";

    /** Which documents the collection already has, apart from those that later events deliver. */
    public enum Contents {
      EMPTY,
      /**
       * The collection is empty, or it existed before and has moved to another shard with its
       * documents.
       */
      EMPTY_OR_MOVED,
      /** The collection may have documents that no event reports, so it needs a snapshot. */
      UNREPORTED,
      /** The collection is a view or a time series, whose changes MongoDB does not report. */
      NOT_REPLICATED
    }

    /**
     * Rewrites an event as a {@code create} event of this namespace. The original may have another
     * operation or collection, for example a rename from an excluded collection.
     */
    public static Created of(Event event, Namespace namespace, Contents contents) {
      BsonDocument raw = event.raw().toDocument();
      raw.remove("to");
      raw.append("operationType", new BsonString(Operation.CREATE.wireName()))
          .append(
              "ns",
              new BsonDocument("db", new BsonString(namespace.database()))
                  .append("coll", new BsonString(namespace.collection())));
      if (contents != Contents.EMPTY) {
        raw.append(CONTENTS, new BsonString(contents.name()));
      }
      return new Created(
          new Event(
              RawValue.of(raw),
              Operation.CREATE,
              namespace,
              event.token(),
              event.clusterTime(),
              event.inTransaction()));
    }

    /** Returns which documents the collection already has. Each call decodes the event. */
    public Contents contents() {
      BsonValue name = event.raw().toDocument().get(CONTENTS);
      return name == null ? Contents.EMPTY : Contents.valueOf(name.asString().getValue());
    }
  }

  /** A collection was dropped with all its documents. */
  record Dropped(Event event) implements Streamed {
    /**
     * The new name if the collection was in fact renamed; empty for a real drop. A rename arrives
     * as a drop if the new name has another filter, projection or set of private fields. The target
     * must then not move the rows, so the new collection needs a snapshot.
     */
    public Optional<Namespace> renamedTo() {
      return event.raw().toDocument().get("to") instanceof BsonDocument to
          ? Optional.of(
              new Namespace(to.getString("db").getValue(), to.getString("coll").getValue()))
          : Optional.empty();
    }
  }

  /**
   * A collection was renamed, and replaces any collection that had the new name. The target moves
   * all rows of the old name, whatever their version, because changes arrive in order. There are no
   * rows to move if the old name was not followed, or if the same rename arrives again.
   *
   * @param keepsRows whether the rows that had the new name must stay, as with {@code on_drop:
   *     keep}, because the pipeline does not deliver deletes or drops
   */
  record Renamed(Event event, Namespace to, boolean keepsRows) implements Streamed {
    public Renamed(Event event, Namespace to) {
      this(event, to, false);
    }
  }

  /** A database was dropped. Each of its collections was dropped before. */
  record DatabaseDropped(Event event) implements Streamed {}

  /**
   * A document that a snapshot has read. It is the document's current state at this point of the
   * stream. After a {@link Patch} of the document, it can also be a later state, whose events
   * follow.
   *
   * @param copiedAt the document was read at or after this 64-bit cluster time. It counts as newer
   *     than all events up to that time, and as older than all later ones.
   */
  record Read(
      Namespace namespace, RawValue id, RawValue document, Generation generation, long copiedAt)
      implements OnDocument {}

  /**
   * A document that was read again: on request, to repair the target, or because it is the row of a
   * view that a change may have affected. It is the document's current state at this point of the
   * stream, so it replaces the target's row, whatever version that has.
   *
   * @param document null if no document has this {@code _id}
   * @param copiedAt as in {@code Read}
   * @param isFromStream whether a change has caused it, and not a request
   */
  record Renewed(
      Namespace namespace,
      RawValue id,
      @Nullable RawValue document,
      long copiedAt,
      boolean isFromStream)
      implements OnDocument {
    /** Creates the result of a request. */
    public Renewed(Namespace namespace, RawValue id, @Nullable RawValue document, long copiedAt) {
      this(namespace, id, document, copiedAt, false);
    }
  }

  /**
   * A new snapshot of the collection begins. If neither this snapshot nor a later event writes an
   * existing row, its document no longer exists in the source. Such rows stay until {@link Swept},
   * so that readers never see an empty table. Only a table without row versions is emptied here.
   *
   * @param keepsRows whether all rows and dead letters must stay, because a setting such as {@code
   *     on_drop: keep} preserves rows whose documents no longer exist
   */
  record Reset(Namespace namespace, Generation generation, boolean keepsRows) implements Change {}

  /**
   * The <em>sweep</em>: the snapshot is complete, and the target must remove the rows that are
   * older than its generation. Their documents were deleted while Millrace did not follow the
   * stream.
   *
   * <p>A row stays only if its version sorts after all events whose cluster time is the
   * generation's {@code since}. Every existing document was read at {@code since} or later, or
   * changed by a later event. So rows need not record which snapshot wrote them.
   *
   * <p>If a snapshot was restarted, this may arrive without a {@link Reset} of the same generation.
   *
   * @param keepsRows whether all rows and dead letters must stay, because a setting such as {@code
   *     on_drop: keep} preserves rows whose documents no longer exist
   */
  record Swept(Namespace namespace, Generation generation, boolean keepsRows) implements Change {}

  /**
   * Publishes a {@link CommitPoint}, or announces that the target is no longer consistent. Each
   * announcement replaces the previous one.
   */
  record Committed(CommitPoint point) implements Change {
    @Override
    public Namespace namespace() {
      return Namespace.NONE;
    }
  }
}
