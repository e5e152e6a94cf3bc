package dev.millrace.api;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Reason;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The progress of a pipeline's snapshots. */
public record SnapshotInfo(
    boolean active,
    boolean listed,
    List<Collection> collections,
    Optional<Summary> summary,
    Optional<Commit> commit,
    String waitingFor,
    Optional<Edits> edits,
    Optional<Long> historyLeftSeconds,
    Optional<Progress> progress) {
  public record Collection(
      String name,
      String status,
      String reason,
      long copied,
      Optional<Long> estimated,
      int ranges,
      int rangesComplete,
      int reading,
      boolean paused,
      boolean suspended,
      Optional<String> completeUpTo,
      Optional<Long> ageSeconds) {
    /** The API has this one status for all blocked snapshots. Their reasons tell them apart. */
    private static final String BLOCKED = "unreadable";

    /** Returns the value of {@code status}. */
    public static String word(Status status) {
      return status.isBlocked() ? BLOCKED : status.name().toLowerCase(Locale.ROOT);
    }

    public boolean hasPendingSnapshot() {
      return status.equals("pending") || hasBlockedSnapshot();
    }

    public boolean hasBlockedSnapshot() {
      return status.equals(BLOCKED);
    }

    /** The API also calls a table suspended that accepts writes, and only needs a new snapshot. */
    public boolean rejectsWrites() {
      return suspended && !Reason.decode(reason).is(Reason.Kind.SNAPSHOT_DUE);
    }

    /** What blocks the snapshot, if {@link #hasBlockedSnapshot}. */
    public Status blockedStatus() {
      return Status.blockedBy(Reason.decode(reason));
    }
  }

  public record Summary(
      Optional<Long> collections, Optional<Long> pending, Optional<Long> suspended) {}

  /** The sum of all snapshots, while one is incomplete. */
  public record Progress(
      int collections, int complete, long copied, Optional<Long> remaining, boolean paused) {}

  public record Commit(
      Optional<String> time,
      Optional<String> clusterTime,
      boolean consistent,
      String reason,
      List<String> excluded) {}

  public record Edits(List<String> added, List<String> removed, List<String> paused) {}

  /** The answer of {@code collections}. */
  public record Page(int total, int matching, int from, List<Row> collections) {}

  public record Row(
      @JsonUnwrapped Collection snapshot,
      long changes,
      Optional<String> lastChange,
      Optional<Long> deadLetters,
      List<String> followedBy) {}
}
