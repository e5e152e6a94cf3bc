package dev.millrace.model;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where the copy of one collection stands.
 *
 * @param uuid the collection that has the name; null where none has, or it is not known yet
 * @param replaces whether rows of an earlier generation may be in the sink, to be swept at the end
 * @param reason why it does not go on, for people; empty where it does
 * @param ranges those that are not complete, and one for the complete ones before them
 * @param copied rows emitted so far, but for those that gave way; counted by whole chunks
 * @param estimated rows that there were when it began; -1 where not known
 * @param recovery what a repair of the collection must know
 */
public record CollectionCopy(
    @Nullable UUID uuid,
    Generation generation,
    Status status,
    boolean replaces,
    String reason,
    List<KeyRange> ranges,
    long copied,
    long estimated,
    Recovery recovery) {
  public CollectionCopy(
      @Nullable UUID uuid,
      Generation generation,
      Status status,
      boolean replaces,
      String reason,
      List<KeyRange> ranges,
      long copied,
      long estimated) {
    this(uuid, generation, status, replaces, reason, ranges, copied, estimated, Recovery.NONE);
  }

  public CollectionCopy {
    ranges = List.copyOf(ranges);
    if (ranges.isEmpty() && status.isPending()) {
      // All of no ranges are complete: it would count as copied.
      throw new IllegalArgumentException("a pending collection has no ranges");
    }
  }

  /** What there is to do. */
  public enum Status {
    /** It is to be copied, or being copied; no commit point until it is done. */
    PENDING,
    /** As {@link #PENDING}, and it may not be read for now. */
    UNREADABLE,
    /** All of it is in the sink, or never had to be copied. */
    DONE,
    /** A view or the like: reported, never pending. */
    NOT_COPYABLE,
    /** Followed no longer, and what the sink has of it is as it was then. */
    LEFT;

    /** Whether anything of it is still to be copied. */
    public boolean isPending() {
      return this == PENDING || this == UNREADABLE;
    }
  }

  public boolean isPending() {
    return status.isPending();
  }

  /** Nothing to copy: it came into being empty under our eyes, or is gone. */
  public static CollectionCopy empty(@Nullable UUID uuid, Generation generation) {
    return new CollectionCopy(uuid, generation, Status.DONE, false, "", List.of(), 0, 0);
  }

  /** Followed no longer. */
  public static CollectionCopy left(Generation generation) {
    return new CollectionCopy(null, generation, Status.LEFT, false, "", List.of(), 0, 0);
  }

  /** Not known, but the sink has rows of it, from whomever: left there until it is followed. */
  public static CollectionCopy found() {
    return left(Generation.NONE);
  }

  public boolean isFound() {
    return status == Status.LEFT && generation.equals(Generation.NONE);
  }

  /** To be copied from its beginning. */
  public static CollectionCopy pending(
      @Nullable UUID uuid, Generation generation, boolean replaces) {
    return new CollectionCopy(
        uuid, generation, Status.PENDING, replaces, "", List.of(KeyRange.ALL), 0, -1);
  }

  public CollectionCopy withStatus(Status next, String why) {
    return new CollectionCopy(
        uuid, generation, next, replaces, why, ranges, copied, estimated, recovery);
  }

  public CollectionCopy withRanges(List<KeyRange> next, long rows) {
    return new CollectionCopy(
        uuid, generation, status, replaces, reason, next, rows, estimated, recovery);
  }

  public CollectionCopy withEstimate(long count) {
    return new CollectionCopy(
        uuid, generation, status, replaces, reason, ranges, copied, count, recovery);
  }

  /** As it is once all of it is in the sink. */
  public CollectionCopy done() {
    return new CollectionCopy(
        uuid, generation, Status.DONE, false, "", List.of(), copied, estimated);
  }

  public CollectionCopy with(Recovery next) {
    return new CollectionCopy(
        uuid, generation, status, replaces, reason, ranges, copied, estimated, next);
  }

  /** Waits for a new snapshot that replaces its rows. */
  public CollectionCopy again() {
    return pending(null, generation, true).with(recovery.withGap(null));
  }

  /** Lacks the changes of a gap. A version that knows no gaps reads this as {@link #again}. */
  public CollectionCopy behind(Recovery.Gap gap) {
    return new CollectionCopy(
        null,
        generation,
        Status.PENDING,
        true,
        "",
        List.of(KeyRange.ALL),
        copied,
        estimated,
        recovery.withGap(gap));
  }

  /** Has all changes of its gap. */
  public CollectionCopy caughtUp() {
    UUID complete = Objects.requireNonNull(recovery.gap()).uuid();
    return new CollectionCopy(
        complete,
        generation,
        Status.DONE,
        false,
        "",
        List.of(),
        copied,
        estimated,
        recovery.withGap(null));
  }
}
