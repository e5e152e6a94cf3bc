package dev.millrace.model;

import dev.millrace.model.internal.FilterCheck;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot progress of one collection.
 *
 * @param uuid the UUID of the collection with this name; null if it does not exist or is not known
 *     yet
 * @param generation identifies this snapshot of the collection
 * @param replaces whether the target may have rows from before this snapshot, which are removed
 *     when the snapshot completes
 * @param reason why the snapshot cannot continue, or why there is none; otherwise empty
 * @param ranges the ranges of {@code _id}s with their progress; adjacent complete ones are merged
 * @param copied the rows delivered so far, without those that were skipped because a change event
 *     was newer; it grows when all rows of one read are delivered
 * @param estimated the number of documents when the snapshot began; -1 if unknown
 * @param recovery the state that a repair of the collection needs
 */
public record CollectionCopy(
    @Nullable UUID uuid,
    Generation generation,
    Status status,
    boolean replaces,
    Reason reason,
    List<KeyRange> ranges,
    long copied,
    long estimated,
    Recovery recovery) {
  public CollectionCopy(
      @Nullable UUID uuid,
      Generation generation,
      Status status,
      boolean replaces,
      Reason reason,
      List<KeyRange> ranges,
      long copied,
      long estimated) {
    this(uuid, generation, status, replaces, reason, ranges, copied, estimated, Recovery.NONE);
  }

  public CollectionCopy {
    ranges = List.copyOf(ranges);
    if (ranges.isEmpty() && status.isPending()) {
      // Without ranges, the snapshot would count as complete.
      throw new IllegalArgumentException("a pending collection has no ranges");
    }
  }

  /** The state of a collection's snapshot. */
  public enum Status {
    /**
     * The snapshot is waiting or running. Until it is complete, Millrace does not report the target
     * as consistent with the source.
     */
    PENDING,
    /** The snapshot is blocked, because the source denies the read. */
    UNREADABLE,
    /** The snapshot is blocked, because a changed filter matches no document. */
    FILTER_HELD,
    /** The snapshot is blocked, because it would show private values. */
    PRIVATE_HELD,
    /** The snapshot is blocked, because the collection is replaced too often. */
    REPLACED,
    /** The snapshot is complete, or the collection never needed one. */
    DONE,
    /**
     * No snapshot is possible, for example of a view. The pipeline's status lists the collection,
     * but it does not count as pending.
     */
    NOT_COPYABLE,
    /** The pipeline no longer follows the collection. Its rows stay in the target unchanged. */
    LEFT;

    /** Whether the snapshot is still incomplete. */
    public boolean isPending() {
      return this == PENDING || isBlocked();
    }

    /** Whether the snapshot is incomplete, and cannot advance. */
    public boolean isBlocked() {
      return switch (this) {
        case UNREADABLE, FILTER_HELD, PRIVATE_HELD, REPLACED -> true;
        case PENDING, DONE, NOT_COPYABLE, LEFT -> false;
      };
    }

    /** The status of a snapshot that is blocked for this reason. */
    public static Status blockedBy(Reason reason) {
      return switch (reason.kind()) {
        case FILTER_HELD -> FILTER_HELD;
        case PRIVATE_HELD -> PRIVATE_HELD;
        case REPLACED -> REPLACED;
        default -> UNREADABLE;
      };
    }
  }

  public boolean isPending() {
    return status.isPending();
  }

  /** Whether the target has received a row since the snapshot began. */
  public boolean hasDelivered() {
    return copied > 0 || recovery.filled() || ranges.stream().anyMatch(it -> it.done() != null);
  }

  /** Returns this state with {@link #hasDelivered} true. */
  public CollectionCopy filled() {
    return copied > 0 ? this : with(recovery.withFilled(true));
  }

  /**
   * A collection that needs no snapshot: the stream reported its creation, or it no longer exists.
   */
  public static CollectionCopy empty(@Nullable UUID uuid, Generation generation) {
    return new CollectionCopy(uuid, generation, Status.DONE, false, Reason.NONE, List.of(), 0, 0);
  }

  /** Returns the state of a collection that the pipeline no longer follows. */
  public static CollectionCopy left(Generation generation) {
    return new CollectionCopy(null, generation, Status.LEFT, false, Reason.NONE, List.of(), 0, 0);
  }

  /**
   * Returns the state of a collection that the pipeline has no record of, but of which the target
   * has rows, possibly from another writer. The rows stay unchanged until the pipeline follows the
   * collection.
   */
  public static CollectionCopy found() {
    return left(Generation.NONE);
  }

  /** Whether the collection is known only from its rows in the target: see {@link #found}. */
  public boolean isFound() {
    return status == Status.LEFT && generation.equals(Generation.NONE);
  }

  /** A collection whose snapshot starts from the beginning. */
  public static CollectionCopy pending(
      @Nullable UUID uuid, Generation generation, boolean replaces) {
    return new CollectionCopy(
        uuid, generation, Status.PENDING, replaces, Reason.NONE, List.of(KeyRange.ALL), 0, -1);
  }

  public CollectionCopy withStatus(Status next, Reason why) {
    return new CollectionCopy(
        uuid, generation, next, replaces, why, ranges, copied, estimated, recovery);
  }

  public CollectionCopy blockedBy(Reason why) {
    return withStatus(Status.blockedBy(why), why);
  }

  public CollectionCopy withRanges(List<KeyRange> next, long rows) {
    return new CollectionCopy(
        uuid, generation, status, replaces, reason, next, rows, estimated, recovery);
  }

  public CollectionCopy withEstimate(long count) {
    return new CollectionCopy(
        uuid, generation, status, replaces, reason, ranges, copied, count, recovery);
  }

  /** Returns this state with {@link Recovery#claimsTable} true. */
  public CollectionCopy claimingTable() {
    return with(recovery.claimingTable());
  }

  public CollectionCopy withFilterCheck(FilterCheck next) {
    return with(recovery.with(next));
  }

  /** Whether the table must keep its rows, because a changed filter may match no document. */
  public boolean isHeldByFilter() {
    return recovery.filterCheck() != FilterCheck.PASSED;
  }

  /** Whether the table lacks documents, because several shards have the same {@code _id}. */
  public boolean hasSharedIds() {
    return recovery.sharedIdsFoundBy() != null;
  }

  /** Whether this snapshot, and not only an earlier one, has found {@link #hasSharedIds}. */
  public boolean hasFoundSharedIds() {
    return generation.id().equals(recovery.sharedIdsFoundBy());
  }

  /** Returns this state with {@link #hasFoundSharedIds} true. */
  public CollectionCopy withSharedIds() {
    return with(recovery.withSharedIdsFoundBy(generation.id()));
  }

  /** Returns the state after the snapshot is complete. */
  public CollectionCopy done() {
    return new CollectionCopy(
        uuid, generation, Status.DONE, false, Reason.NONE, List.of(), copied, estimated);
  }

  public CollectionCopy with(Recovery next) {
    return new CollectionCopy(
        uuid, generation, status, replaces, reason, ranges, copied, estimated, next);
  }

  /** Returns the state in which the collection waits for a new snapshot that replaces its rows. */
  public CollectionCopy again() {
    return pending(null, generation, true)
        .with(recovery.withGap(null).withFilled(false).withRepeats(false));
  }

  /** As {@link #again}, for a table that has lost rows, and so is complete up to no time. */
  CollectionCopy refilled() {
    return with(recovery.withTime(recovery.behindSince(), false)).again();
  }

  /**
   * Returns the state in which the collection must catch up on missed changes. Older versions of
   * Millrace read this state as that of {@link #again}, and so take a new snapshot instead.
   */
  public CollectionCopy behind(Recovery.Gap gap) {
    return new CollectionCopy(
        null,
        generation,
        Status.PENDING,
        true,
        Reason.NONE,
        List.of(KeyRange.ALL),
        copied,
        estimated,
        recovery.withGap(gap));
  }

  /** Returns the state after the collection has caught up on its missed changes. */
  public CollectionCopy caughtUp() {
    UUID complete = Objects.requireNonNull(recovery.gap()).uuid();
    return new CollectionCopy(
        complete,
        generation,
        Status.DONE,
        false,
        Reason.NONE,
        List.of(),
        copied,
        estimated,
        recovery.withGap(null).withoutTime());
  }
}
