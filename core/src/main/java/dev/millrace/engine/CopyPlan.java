package dev.millrace.engine;

import java.time.Duration;

/**
 * Whether and how a pipeline takes snapshots of existing documents.
 *
 * <p>A <em>commit point</em> is a cluster time at which the target equals the source. A
 * <em>chunk</em> is the result of one read of a snapshot.
 *
 * @param parallelism the number of parallel reads, over all collections
 * @param prefetchBytes the limit for rows that are read ahead; one chunk is always allowed
 * @param commitPoints whether the target receives commit points; the status always shows them
 * @param commitEvery the shortest interval between two commit points
 */
public record CopyPlan(
    Snapshot snapshot,
    int parallelism,
    long prefetchBytes,
    boolean commitPoints,
    Duration commitEvery,
    HistoryLost historyLost) {

  private static final Duration COMMIT_EVERY = Duration.ofSeconds(1);

  /** Creates a plan with at most one commit point a second. */
  public CopyPlan(
      Snapshot snapshot,
      int parallelism,
      long prefetchBytes,
      boolean commitPoints,
      HistoryLost historyLost) {
    this(snapshot, parallelism, prefetchBytes, commitPoints, COMMIT_EVERY, historyLost);
  }

  /** When a pipeline takes snapshots without a request. */
  public enum Snapshot {
    /** Once for each followed collection, while changes are streamed. */
    INITIAL,
    /** The pipeline delivers only changes. */
    NEVER,
    /** As {@link #INITIAL}, and then the pipeline ends. */
    ONLY;

    /**
     * The default reaction to lost history. Without snapshots, a pipeline cannot recover lost
     * changes.
     */
    public HistoryLost usuallyOnHistoryLost() {
      return this == NEVER ? HistoryLost.FAIL : HistoryLost.RESNAPSHOT;
    }
  }

  /** What to do when the source's history no longer reaches back to the position. */
  public enum HistoryLost {
    /** Resume from the present, take new snapshots, and remove the rows of deleted documents. */
    RESNAPSHOT,
    /** Stop with an error. */
    FAIL
  }

  /** A plan without snapshots. */
  public static CopyPlan none() {
    return new CopyPlan(Snapshot.NEVER, 1, 0, false, HistoryLost.FAIL);
  }

  public boolean isOn() {
    return snapshot != Snapshot.NEVER;
  }
}
