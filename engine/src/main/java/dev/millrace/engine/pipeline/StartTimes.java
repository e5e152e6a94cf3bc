package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.Map;

/**
 * Preserves how old each table's data is when a pipeline's start schedules a new snapshot of it.
 *
 * <p>The status and the metrics compute a table's age from its {@linkplain
 * dev.millrace.checkpoint.internal.age.TableTime time}. That time is normally derived from the
 * resume position. But after changes were lost, a start moves the position to the present, and an
 * outdated table would look current. So this class stores the table's previous time in its snapshot
 * progress.
 */
final class StartTimes {
  private StartTimes() {}

  /**
   * Returns {@code decided} with the table's time added to each snapshot that has yet to begin, or
   * whose table was emptied.
   *
   * @param decided the snapshot progress that the {@link StartDecision} has chosen
   * @param previousTimes the times of the tables before this start
   */
  static CopyState storeIn(CopyState decided, Freshness previousTimes, StartFacts facts) {
    StartFacts.History history = facts.history();
    RuleChanges rules = new RuleChanges(history);
    // After a restore of the source, or with --overwrite, the rows may not come from the source's
    // current history.
    boolean mayBeOtherData = history.isRestored() || facts.overwriting().isPresent();
    Map<Namespace, CollectionCopy> changed = new HashMap<>();
    decided
        .collections()
        .forEach((name, copy) -> {
          // A pending snapshot has no collection UUID until it begins.
          if (copy.isPending() && (copy.uuid() == null || wasEmptied(name, facts))) {
            // A table is "damaged" if it may lack even changes that are older than the table's
            // time. The status still computes its age from that time, but reports it as
            // incomplete.
            boolean isDamaged = mayBeOtherData || wasEmptied(name, facts) || rules.affect(name);
            previousTimes
                .timeOf(name)
                .map(it -> isDamaged ? it.damaged() : it)
                .ifPresent(it -> changed.put(name, it.storeIn(copy)));
          }
        });
    return decided.updating(changed);
  }

  /**
   * Whether a table awaits its snapshot, and meanwhile counts as complete up to an earlier time.
   */
  static boolean reliesOnOldRows(Namespace name, CopyState progress) {
    CollectionCopy copy = progress.collections().get(name);
    return copy != null && copy.isPending() && copy.recovery().wasComplete();
  }

  private static boolean wasEmptied(Namespace name, StartFacts facts) {
    CollectionCopy copy = facts.progress().collections().get(name);
    return copy != null
        && (copy.hasDelivered() || reliesOnOldRows(name, facts.progress()))
        && facts.emptyTables().getOrDefault(name, false);
  }
}
