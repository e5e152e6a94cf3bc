package dev.millrace.checkpoint.internal.age;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Position;
import dev.millrace.model.Recovery;
import java.util.Optional;

/**
 * Up to which time one table has all changes of its collection. A document that the target has
 * rejected and stored as a dead letter counts as delivered.
 *
 * @param time a cluster time, whose meaning depends on {@code kind}. The table's <em>age</em>,
 *     which users see, is how long ago this time was
 */
public record TableTime(Kind kind, long time) {
  /** What the time means. */
  public enum Kind {
    /** The table has all changes before the time, which advances with the resume position. */
    STREAMING,

    /**
     * The table has all changes before the time, but the time does not follow the resume position.
     * Examples are a scanned table, and a complete table that waits for a new snapshot.
     */
    BEHIND,
    /**
     * There is no time up to which the table has all changes. The time shows since when it has
     * needed a snapshot.
     */
    INCOMPLETE
  }

  /**
   * Derives a table's time from the snapshot progress and the resume position in a checkpoint. It
   * assumes that the target has skipped no change that the checkpoint counts as delivered. Empty if
   * the pipeline does not replicate the collection.
   */
  public static Optional<TableTime> of(CollectionCopy copy, Position position) {
    return switch (copy.status()) {
      case DONE -> Optional.of(afterSnapshot(copy, position));
      case PENDING, UNREADABLE, FILTER_HELD, PRIVATE_HELD, REPLACED ->
          Optional.of(beforeSnapshotEnds(copy, position));
      case NOT_COPYABLE, LEFT -> Optional.empty();
    };
  }

  private static TableTime afterSnapshot(CollectionCopy copy, Position position) {
    if (copy.recovery().wasComplete()) {
      // The progress has its own record of the time up to which the table is complete. After a
      // snapshot, that is so only for MongoDB views, because each view can lag by a different
      // amount.
      return behind(copy.recovery().behindSince());
    }
    // A scan can miss every write that happens after its start.
    return position.isOfScan()
        ? behind(copy.generation().since())
        : new TableTime(Kind.STREAMING, position.clusterTime());
  }

  private static TableTime beforeSnapshotEnds(CollectionCopy copy, Position position) {
    Recovery recovery = copy.recovery();
    if (recovery.gap() != null) {
      // The table has rejected writes, and still lacks the changes after this position.
      return behind(recovery.gap().after().clusterTime());
    }
    if (recovery.behindSince() != ClusterTime.NONE) {
      return new TableTime(
          recovery.wasComplete() ? Kind.BEHIND : Kind.INCOMPLETE, recovery.behindSince());
    }
    return incomplete(hasBegun(copy) ? copy.generation().since() : position.clusterTime());
  }

  /**
   * Whether the pending snapshot has begun. The generation alone does not show that: until a
   * snapshot begins, the progress has the generation of the previous one.
   */
  private static boolean hasBegun(CollectionCopy copy) {
    return copy.uuid() != null && copy.generation().since() != ClusterTime.NONE;
  }

  public static TableTime behind(long time) {
    return new TableTime(Kind.BEHIND, time);
  }

  public static TableTime incomplete(long since) {
    return new TableTime(Kind.INCOMPLETE, since);
  }

  public boolean isStreaming() {
    return kind == Kind.STREAMING;
  }

  /** The second before which the table has every change, in ISO 8601; empty if there is none. */
  public Optional<String> completeUpTo() {
    return kind == Kind.INCOMPLETE ? Optional.empty() : Optional.of(ClusterTime.iso(time));
  }

  /** Returns the table's age in seconds at {@code now}, a Unix time in seconds. */
  public long secondsUntil(long now) {
    return Math.max(0, now - ClusterTime.seconds(time));
  }

  /** Returns the time of this table once it gets no further changes. */
  TableTime stopped() {
    return isStreaming() ? behind(time) : this;
  }

  /** Returns the time of this table once it has lost rows or values. Its age keeps growing. */
  public TableTime damaged() {
    return incomplete(time);
  }

  /**
   * Returns the progress of a pending snapshot with this time stored in it, so that {@link #of} can
   * read the time back.
   */
  public CollectionCopy storeIn(CollectionCopy pending) {
    // Omit the time if of() can derive it, from the start of the snapshot or of the missed changes.
    // That keeps large checkpoints smaller.
    boolean isImplied =
        pending.recovery().gap() != null
            || (hasBegun(pending) && equals(incomplete(pending.generation().since())));
    return pending.with(
        isImplied
            ? pending.recovery().withoutTime()
            : pending.recovery().withTime(time, kind != Kind.INCOMPLETE));
  }
}
