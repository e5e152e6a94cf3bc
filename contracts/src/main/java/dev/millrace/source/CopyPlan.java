package dev.millrace.source;

import dev.millrace.model.Namespace;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Whether and how a pipeline takes snapshots, which copy the existing documents to the target.
 *
 * @param parallelism the number of parallel reads, over all collections
 * @param prefetchBytes the limit for rows that are read ahead; one chunk is always allowed
 * @param commitPoints whether the pipeline notifies the target of each commit point. The pipeline's
 *     status shows commit points in either case
 * @param commitEvery the shortest interval between two commit points
 * @param historyLost what to do if the oplog no longer has the resume position
 * @param overwrite the user's {@code --overwrite} request, which applies only to the first
 *     successful start in this process; null if there is none
 */
public record CopyPlan(
    Snapshot snapshot,
    int parallelism,
    long prefetchBytes,
    boolean commitPoints,
    Duration commitEvery,
    HistoryLost historyLost,
    @Nullable Overwrite overwrite) {

  private static final Duration COMMIT_EVERY = Duration.ofSeconds(1);

  /**
   * A request to make the target equal to the source, whatever the target contains now. The
   * pipeline's start records in the checkpoint which snapshots this needs, so later starts complete
   * them without the request. If the stored resume position belongs to another MongoDB deployment,
   * the start does not fail, but reacts as if the oplog had lost that position.
   *
   * @param foreign the collections whose tables have rows that this pipeline did not write. A new
   *     snapshot removes those rows, even if the pipeline is configured to keep the rows of deleted
   *     documents
   * @param all whether the other collections get a new snapshot too
   */
  public record Overwrite(Set<Namespace> foreign, boolean all) {
    public Overwrite {
      foreign = Set.copyOf(foreign);
    }
  }

  /** Creates a plan that overwrites nothing. */
  public CopyPlan(
      Snapshot snapshot,
      int parallelism,
      long prefetchBytes,
      boolean commitPoints,
      Duration commitEvery,
      HistoryLost historyLost) {
    this(snapshot, parallelism, prefetchBytes, commitPoints, commitEvery, historyLost, null);
  }

  /** Creates a plan with at most one commit point a second. */
  public CopyPlan(
      Snapshot snapshot,
      int parallelism,
      long prefetchBytes,
      boolean commitPoints,
      HistoryLost historyLost) {
    this(snapshot, parallelism, prefetchBytes, commitPoints, COMMIT_EVERY, historyLost);
  }

  /** When a pipeline takes snapshots automatically. */
  public enum Snapshot {
    /** Once for each followed collection, while changes are streamed. */
    INITIAL,
    /** The pipeline delivers only changes. */
    NEVER,
    /** As {@link #INITIAL}, and then the pipeline ends. */
    ONLY;

    /**
     * Returns the default reaction if the oplog no longer has the resume position. It is {@code
     * FAIL} for {@code NEVER}, because only a snapshot can make up for the lost changes.
     */
    public HistoryLost usuallyOnHistoryLost() {
      return this == NEVER ? HistoryLost.FAIL : HistoryLost.RESNAPSHOT_UNLESS_RESTORED;
    }
  }

  /** What to do when the source's oplog no longer reaches back to the resume position. */
  public enum HistoryLost {
    /** Resume from the present, take new snapshots, and remove the rows of deleted documents. */
    RESNAPSHOT,
    /**
     * As {@link #RESNAPSHOT}, but stop until {@code --overwrite} if the source was restored from a
     * backup. The target may then have the only copy of the newer documents.
     */
    RESNAPSHOT_UNLESS_RESTORED,
    /** Stop with an error. */
    FAIL
  }

  /** A plan without snapshots. */
  public static CopyPlan none() {
    return new CopyPlan(Snapshot.NEVER, 1, 0, false, HistoryLost.FAIL);
  }

  public CopyPlan with(Overwrite request) {
    return new CopyPlan(
        snapshot, parallelism, prefetchBytes, commitPoints, commitEvery, historyLost, request);
  }

  /** Returns the plan for a log of events, from which a snapshot removes nothing. */
  public CopyPlan forLog() {
    return new CopyPlan(
        snapshot,
        parallelism,
        prefetchBytes,
        commitPoints,
        commitEvery,
        historyLost == HistoryLost.FAIL ? HistoryLost.FAIL : HistoryLost.RESNAPSHOT,
        overwrite);
  }

  /** Whether the pipeline takes snapshots. */
  public boolean isOn() {
    return snapshot != Snapshot.NEVER;
  }
}
