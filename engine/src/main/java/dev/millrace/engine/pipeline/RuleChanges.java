package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares each collection's filter, projection and private fields with the checkpoint's. */
final class RuleChanges {
  private final RowRules before;
  private final RowRules now;
  private final boolean hasViews;

  /** Without a checkpoint, nothing counts as changed. */
  RuleChanges(StartFacts.History history) {
    now = RowRules.of(history.scope(), history.privateFields());
    before = history.stored().map(RowRules::in).orElse(now);
    hasViews = now.hasViews();
  }

  private static List<String> generalParts(RowRules rules) {
    return Stream.of(rules.documents().others().split("\\+"))
        .filter(it -> !it.isEmpty() && !it.equals(rules.privateFields().ofAll()))
        .toList();
  }

  /** Whether the collection's rows may have been written with other rules. */
  boolean affect(Namespace name) {
    return !before.agreeWith(now, name);
  }

  /** As {@link #affect}, but false if only private fields have changed. */
  boolean mayAffectFilterOf(Namespace name) {
    return affect(name)
        && !before.fingerprintOf(name).selection().equals(now.fingerprintOf(name).selection());
  }

  /**
   * Names the settings that can have changed for these collections, as the subject of a sentence.
   */
  String settingsOf(Set<Namespace> names) {
    Set<String> settings = new TreeSet<>();
    for (Namespace name : names) {
      RowRules.Fingerprint old = before.fingerprintOf(name);
      RowRules.Fingerprint wanted = now.fingerprintOf(name);
      // Without details, a part that has disappeared can have been that of the private fields.
      if (old.ofPrivateFields() != wanted.ofPrivateFields()
          || (before.privateFields().ofAll().isEmpty()
              && old.selection().size() > wanted.selection().size())) {
        settings.add("`source.private`");
      }
      if (mayAffectFilterOf(name)) {
        settings.addAll(selectionSettings());
      }
    }
    return settings.isEmpty()
        ? "a filter, a projection or a private field"
        : String.join(" or ", settings);
  }

  /** A filter and its projection share one fingerprint. */
  private List<String> selectionSettings() {
    if (hasViews) {
      return List.of("`source.views`");
    }
    return generalParts(before).equals(generalParts(now))
        ? List.of("`source.per_collection`")
        : List.of("`source.filter`", "`source.projection`");
  }
}
