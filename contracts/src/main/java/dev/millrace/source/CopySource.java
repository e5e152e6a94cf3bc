package dev.millrace.source;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.model.Reason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Reads existing documents for snapshots. Thread-safe; {@link #close} makes running calls fail.
 *
 * <p>Times are 64-bit cluster times. A standalone server has none, and is read at {@link
 * ClusterTime#NONE}. Every method throws {@link MillraceException} if the source cannot be reached,
 * and may be called again afterwards.
 */
public interface CopySource extends AutoCloseable {
  /**
   * Returns a time at or after every acknowledged write, and makes the position of the change
   * stream advance beyond that time soon, even if no changes occur. Takes about as long as a
   * majority write.
   */
  long now();

  /** Whether the pipeline follows this name. The collection need not exist. */
  boolean follows(Namespace namespace);

  /** Whether a filter leaves out some documents of this collection. */
  default boolean filters(Namespace namespace) {
    return false;
  }

  /** How two right results of this view can differ. */
  default Leeway leeway(Namespace view) {
    return Leeway.NONE;
  }

  /**
   * Lists the followed collections.
   *
   * @param after the listing must show the state at this time or later; a time that the source has
   *     reported
   */
  Listing list(long after);

  /**
   * As {@link #list(long)}, but may skip measuring the collections in {@code copied}.
   *
   * @param copied collections whose sizes are not needed
   */
  default Listing list(long after, Map<Namespace, UUID> copied) {
    return list(after);
  }

  /** The collections that exist, also those that are not followed. */
  default Set<Namespace> existing() {
    return list(ClusterTime.NONE).collections().keySet();
  }

  /** The names of the shards; empty if the source is not sharded, or they cannot be read. */
  default Set<String> shards() {
    return Set.of();
  }

  /**
   * Finds keys that split a range into parts of about equal size.
   *
   * @return at most {@code parts - 1} ascending keys inside the range, above its lower bound
   */
  List<BsonValue> cuts(Namespace namespace, Span span, int parts);

  /** As {@link #cuts}, but faster and less exact: one part may be twice as large as another. */
  default List<BsonValue> roughCuts(Namespace namespace, Span span, int parts) {
    return cuts(namespace, span, parts);
  }

  /** Reads the next rows of a range, in the order of their {@code _id}. */
  Outcome read(Chunk chunk);

  /** Reads chunks of small collections, in parallel if it can, and returns an outcome for each. */
  default List<Outcome> readAll(List<Chunk> chunks) {
    return chunks.stream().map(this::read).toList();
  }

  /**
   * Finds the greatest {@code _id} of a chunk's collection, at the chunk's time. A reader that
   * stops there does not chase later inserts.
   *
   * @return empty if it is not known at present
   */
  default Optional<CollectionEnd> end(Chunk chunk) {
    return Optional.empty();
  }

  /**
   * Returns the same end for use with this source, after the source that found it was closed.
   *
   * @return empty if the end must be found again
   */
  default Optional<CollectionEnd> adopt(CollectionEnd earlier, Chunk chunk) {
    return Optional.empty();
  }

  /**
   * Reads documents by their {@code _id}s. With a collation, other documents may match too.
   *
   * @return {@code NotAtThatTime}, {@code Refused}, or {@code Rows} with the documents that exist.
   *     If {@code Rows.complete} is false, request the remaining ids again.
   */
  Outcome find(Wanted wanted);

  /** The time of the oldest oplog entry; empty if it cannot be read. */
  Optional<Long> oldest();

  /** The oplog of the member that serves the change stream; empty if it cannot be read. */
  default Optional<OplogState> oplog() {
    return Optional.empty();
  }

  @Override
  void close();

  /**
   * The followed collections, as MongoDB has listed them.
   *
   * @param time the listing is of this time or later; the stream reports all later changes
   */
  record Listing(Map<Namespace, Entry> collections, long time) {
    /** Returns the collections that a snapshot can read, in a new map that is sorted by name. */
    public Map<Namespace, Entry.Copyable> copyable() {
      Map<Namespace, Entry.Copyable> copyable = new TreeMap<>();
      collections.forEach((name, entry) -> {
        if (entry instanceof Entry.Copyable it) {
          copyable.put(name, it);
        }
      });
      return copyable;
    }

    /** Returns the UUIDs of the collections that a snapshot can read. */
    public Map<Namespace, UUID> uuids() {
      Map<Namespace, UUID> uuids = new TreeMap<>();
      copyable().forEach((name, it) -> uuids.put(name, it.uuid()));
      return uuids;
    }

    /**
     * Whether a scan has written the rows of this name, and it is a view or a time series that this
     * listing leaves out. It still exists, so its rows stay.
     */
    public boolean isLeftToScans(Namespace name, CollectionCopy copy) {
      return hasWithoutStream(name)
          && copy.status() != CollectionCopy.Status.NOT_COPYABLE
          && ClusterTime.isOfScan(copy.generation().since());
    }

    /** Whether a view or a time series has this name, and this listing leaves it out. */
    public boolean hasWithoutStream(Namespace name) {
      return collections.get(name) instanceof Entry.NotCopyable entry
          && !entry.equals(Entry.NotCopyable.ABSENT);
    }
  }

  /** One collection of a listing. */
  sealed interface Entry {
    /**
     * @param exact whether the collection can be read as of a cluster time; capped collections
     *     cannot
     * @param rows an estimate; -1 if unknown
     * @param bytes an estimate; -1 if unknown
     * @param hasCollation whether a collation determines its order of strings
     */
    record Copyable(UUID uuid, boolean exact, long rows, long bytes, boolean hasCollation)
        implements Entry {
      /** Describes a collection without a collation. */
      public Copyable(UUID uuid, boolean exact, long rows, long bytes) {
        this(uuid, exact, rows, bytes, false);
      }
    }

    /** A view, a time series, or a configured collection that does not exist. */
    record NotCopyable(Reason reason) implements Entry {
      /** A configured collection that does not exist. */
      public static final NotCopyable ABSENT =
          new NotCopyable(
              Reason.Kind.ABSENT.with("Millrace replicates it from its first document"));
    }
  }

  /**
   * A range of {@code _id}s. A null bound does not limit it.
   *
   * @param after the exclusive lower bound
   * @param from the inclusive lower bound, if {@code after} is null
   * @param to the exclusive upper bound
   */
  record Span(@Nullable BsonValue after, @Nullable BsonValue from, @Nullable BsonValue to) {}

  /**
   * A request for the first rows of a span.
   *
   * @param uuid the UUID that the collection must still have
   * @param at the time to read at; unless {@code exact} is set, a later time is allowed too. A
   *     sharded cluster is never read at a time before that of the listing that showed the
   *     collection.
   * @param rows the maximum number of rows
   * @param replaces whether the target may have rows from before this snapshot
   */
  record Chunk(
      Namespace namespace,
      UUID uuid,
      Span span,
      long at,
      boolean exact,
      int rows,
      boolean replaces) {
    /** Creates a request for a first snapshot, which replaces no rows. */
    public Chunk(Namespace namespace, UUID uuid, Span span, long at, boolean exact, int rows) {
      this(namespace, uuid, span, at, exact, rows, false);
    }
  }

  /**
   * A request for documents by {@code _id}.
   *
   * @param ids at most a few thousand
   * @param at the time to read at; unless {@code exact} is set, a later time is allowed too
   * @param idsAlone whether the caller needs only the {@code _id} of each document
   * @param ofEvents the collection's UUID, if the stream waits for these documents because their
   *     events lack them; otherwise null. They are then read where the stream's lookups are, and
   *     the outcome is {@code Gone} if the name no longer has this UUID.
   */
  record Wanted(
      Namespace namespace,
      List<BsonValue> ids,
      long at,
      boolean exact,
      boolean idsAlone,
      @Nullable UUID ofEvents) {
    /** Creates a request to the collection that has this name, whatever its UUID is. */
    public Wanted(
        Namespace namespace, List<BsonValue> ids, long at, boolean exact, boolean idsAlone) {
      this(namespace, ids, at, exact, idsAlone, null);
    }
  }

  sealed interface Outcome {
    /**
     * The documents that a successful read has returned.
     *
     * @param last the last row's {@code _id}; null without rows, and for {@link #find}
     * @param complete whether nothing remains to be read; if false, the next chunk may still be
     *     empty
     * @param readAt no row is newer than this time
     * @param bytes the memory that the rows occupy
     * @param sharedIds the ids that several shards have; {@link #read} returns only one document
     *     for each
     */
    record Rows(
        Iterable<Row> rows,
        int count,
        @Nullable BsonValue last,
        boolean complete,
        long readAt,
        long bytes,
        List<BsonValue> sharedIds)
        implements Outcome {
      public Rows(
          Iterable<Row> rows,
          int count,
          @Nullable BsonValue last,
          boolean complete,
          long readAt,
          long bytes) {
        this(rows, count, last, complete, readAt, bytes, List.of());
      }
    }

    /** The server cannot read at the requested time. Try another. */
    record NotAtThatTime() implements Outcome {}

    /** At this time, the collection was missing or had another UUID. The stream reports why. */
    record Gone(long time) implements Outcome {}

    /** The server denies the read, and an immediate retry cannot help. */
    record Refused(String reason) implements Outcome {}
  }

  /** One document, as a view of the bytes of the server's reply. */
  record Row(RawValue id, RawValue document) {}
}
