package dev.millrace.engine.internal.pipeline;

import dev.millrace.internal.DocumentFingerprints;
import dev.millrace.internal.age.Freshness;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.Map;

/**
 * Preserves how old each table's data is when a pipeline's start schedules a new snapshot of it.
 *
 * <p>The <em>time of a table</em> is usually the cluster time before which the table has all
 * changes. The status and the metrics compute the table's age from it. That time is normally
 * derived from the resume position. But after changes were lost, a start moves the position to the
 * present, and an outdated table would look current. So this class stores the table's previous time
 * in its snapshot progress.
 */
final class StartTimes {
  private StartTimes() {}

  /**
   * Returns {@code decided} with the table's time added to each snapshot that has yet to begin.
   *
   * @param decided the snapshot progress that the {@link StartDecision} has chosen
   * @param previousTimes the times of the tables before this start
   */
  static CopyState storeIn(CopyState decided, Freshness previousTimes, StartFacts facts) {
    StartFacts.History history = facts.history();
    // A collection's fingerprint changes with the rules that select its documents and fields.
    DocumentFingerprints before = DocumentFingerprints.in(history.stored().orElseThrow().scope());
    DocumentFingerprints now = DocumentFingerprints.in(history.scope());
    // After a restore of the source, or with --overwrite, the rows may not come from the source's
    // current history.
    boolean mayBeOtherData =
        history.beginning() == PipelineStart.Beginning.AFTER_RESTORE
            || facts.overwriting().isPresent();
    Map<Namespace, CollectionCopy> changed = new HashMap<>();
    decided
        .collections()
        .forEach((name, copy) -> {
          // A pending snapshot has no collection UUID until it begins.
          if (copy.isPending() && copy.uuid() == null) {
            // A table is "damaged" if it may lack even changes that are older than the table's
            // time. The status still computes its age from that time, but reports it as
            // incomplete.
            boolean isDamaged =
                mayBeOtherData || wasEmptied(name, facts) || !before.of(name).equals(now.of(name));
            previousTimes
                .timeOf(name)
                .map(it -> isDamaged ? it.damaged() : it)
                .ifPresent(it -> changed.put(name, it.storeIn(copy)));
          }
        });
    return decided.updating(changed);
  }

  private static boolean wasEmptied(Namespace name, StartFacts facts) {
    CollectionCopy copy = facts.progress().collections().get(name);
    return copy != null && copy.hasDelivered() && facts.emptyTables().getOrDefault(name, false);
  }
}
