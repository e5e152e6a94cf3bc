package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.source.CopyPlan.HistoryLost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Whether a pipeline starts, and which collections then get a new snapshot. Such a snapshot ends by
 * deleting the target's rows whose documents it did not find. To find out why a start has led to
 * such deletions, read {@link #of}. That method does no I/O, and depends only on its arguments.
 */
sealed interface StartDecision {
  /**
   * The pipeline starts. It stores {@code snapshots} before it writes a row, so the decision
   * survives a crash.
   *
   * @param snapshots the snapshot progress of all collections, with the new snapshots pending
   * @param notices what to log about the new snapshots
   */
  record Begin(CopyState snapshots, List<Finding> notices) implements StartDecision {}

  /** The pipeline must not start yet, and tries again. */
  record Wait(Failure.Transient reason) implements StartDecision {}

  /** The pipeline must not start until a person has decided. */
  record Stop(Failure.Fatal reason) implements StartDecision {}

  static StartDecision of(StartFacts facts, HistoryLost reaction) {
    StartFacts.History history = facts.history();
    List<Finding> notices = new ArrayList<>();
    CopyState progress = facts.progress();
    // progress.active() means that the pipeline takes snapshots at all.
    if (history.isLost() && progress.active()) {
      // Changes were lost, so all collections need a new snapshot.
      progress = progress.lost();
    }
    // The scope differs if the followed collections, filters or fields have changed since the
    // stored checkpoint.
    if (history.hasOtherScope()) {
      progress = ScopeChange.adapt(progress, history, notices);
    }
    if (progress.active() && history.needsScan()) {
      // The pipeline repeats snapshots instead of following a change stream, or did so before this
      // start. No events report what has changed, so list and read the collections again.
      progress = progress.again(progress.collections().keySet()).unlisted();
    }
    if (progress.active()) {
      // A table that has had rows and is now empty needs a new snapshot.
      progress = Refills.ofEmptyTables(progress, facts, notices);
    }
    // If the source looks like a new server without the data, snapshots would empty the target.
    Optional<Failure.Fatal> replacedSourceError = ReplacedSource.refusal(facts, progress);
    if (replacedSourceError.isPresent()) {
      // With --overwrite, the user has agreed that another source replaces what the target holds.
      if (facts.overwriting().isEmpty()) {
        return new Stop(replacedSourceError.get());
      }
      progress = ReplacedSource.accepted(facts, progress);
    }
    if (history.isRestored()
        && reaction == HistoryLost.RESNAPSHOT_UNLESS_RESTORED
        && facts.overwriting().isEmpty()) {
      return new Stop(RestoredSource.refusal());
    }
    if (progress.active() && facts.overwriting().isPresent()) {
      progress = Refills.overwriting(progress, facts.followed(), facts.overwriting().get());
    }
    Optional<Failure.Transient> clockError = clockBehindTarget(history);
    return clockError.isPresent() ? new Wait(clockError.get()) : new Begin(progress, notices);
  }

  /**
   * Returns a temporary error if changes were lost and the source's clock is behind the stored
   * position. Rows record the cluster time of their last write, so the existing ones would look
   * newer than a snapshot that begins now. That snapshot could neither replace nor remove them.
   */
  private static Optional<Failure.Transient> clockBehindTarget(StartFacts.History history) {
    long now = history.opened().clusterTime();
    return history
        .stored()
        .map(it -> it.position().clusterTime())
        .filter(
            stored -> history.isLost() && ClusterTime.seconds(now) < ClusterTime.seconds(stored))
        .map(stored ->
            new Failure.Transient(
                "MR-SOURCE-BEHIND",
                "the target has data of %s, but MongoDB's time is only %s. Millrace takes the new snapshot when that time has passed; if MongoDB's clock is wrong, correct it"
                    .formatted(ClusterTime.iso(stored), ClusterTime.iso(now))));
  }
}
