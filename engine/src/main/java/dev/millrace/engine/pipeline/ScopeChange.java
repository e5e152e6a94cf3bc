package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.scope.DocumentFingerprints;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Adapts the snapshot progress to a changed scope. If only the selection of collections has
 * changed, it is enough to list the source's collections again. Another filter, projection or set
 * of private fields requires new snapshots of the collections that it applies to.
 */
final class ScopeChange {
  private ScopeChange() {}

  /**
   * @param notices receives what to log
   */
  static CopyState adapt(CopyState copy, StartFacts.History history, List<Finding> notices) {
    StoredScope before = StoredScope.of(history.stored().orElseThrow());
    StoredScope now = new StoredScope(history.scope());
    if (before.hasViews() && !now.hasViews()) {
      copy = withoutViews(copy, notices);
    }
    DocumentFingerprints stored = before.rules();
    DocumentFingerprints wanted = now.rules();
    if (before.hasRulesOf(now)) {
      return copy.active() ? copy.unlisted() : copy;
    }
    RuleChanges rules = new RuleChanges(history);
    if (!copy.active()) {
      notices.add(
          Warning.of(
                  "MR-SETTING-CHANGED",
                  "Millrace applies the new settings to new changes only, and does not correct what the target already has, because {} has changed",
                  rules.settingsOf(Set.of()))
              .finding());
      return copy;
    }
    Set<Namespace> changed = new TreeSet<>();
    copy.collections()
        .forEach((name, it) -> {
          if (it.isPending() || it.status() == Status.DONE) {
            changed.add(name);
          }
        });

    boolean sparesAny = changed.removeIf(name -> !rules.affect(name));
    if (!sparesAny && stored.byPattern().isEmpty() && wanted.byPattern().isEmpty()) {
      notices.add(newSnapshotWarning("all collections", changed, rules));
      return copy.lost();
    }
    if (before.describesSameDocumentsAs(now)) {
      changed.stream()
          .filter(view -> wanted.byPattern().containsKey(view.toString()))
          .map("view %s needs a snapshot, because its definition has changed"::formatted)
          .forEach(text -> notices.add(Finding.ok(text)));
    } else if (!changed.isEmpty()) {
      notices.add(newSnapshotWarning(Refills.names(changed), changed, rules));
    }
    return copy.again(changed).unlisted();
  }

  /**
   * Stops following the views of a pipeline that now follows collections. Their names can still
   * match, and a view would then look like a collection that was dropped.
   */
  private static CopyState withoutViews(CopyState copy, List<Finding> notices) {
    Map<Namespace, CollectionCopy> views = new TreeMap<>();
    copy.collections()
        .forEach((name, it) -> {
          if (it.isPending() || it.status() == Status.DONE) {
            views.put(name, CollectionCopy.left(it.generation()));
          }
        });
    if (!views.isEmpty()) {
      notices.add(
          Warning.of(
                  "MR-SINK-LEFTOVER",
                  "the rows of {view} stay in the target and get no changes, because this pipeline no longer follows views",
                  Refills.names(views.keySet()))
              .advice("To keep them current, follow them with --views in another pipeline")
              .about(views.keySet())
              .finding());
    }
    return copy.updating(views);
  }

  private static Finding newSnapshotWarning(
      String names, Set<Namespace> changed, RuleChanges rules) {
    return Warning.of(
            "MR-SNAPSHOT-DELETES",
            "Millrace takes a new snapshot of {} and then DELETES documents from the target that the source lacks or a filter excludes (unless it reports MR-ROWS-KEPT), because {} has changed",
            names,
            rules.settingsOf(changed))
        .about(changed)
        .risk(Warning.Risk.DELETES)
        .finding();
  }
}
