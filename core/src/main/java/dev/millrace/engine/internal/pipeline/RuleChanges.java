package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.SettingChanges;
import dev.millrace.internal.DocumentFingerprints;
import dev.millrace.internal.PrivateFingerprints;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares each collection's filter, projection and private fields with the checkpoint's. */
final class RuleChanges {
  private final Rules before;
  private final Rules now;
  private final boolean hasViews;

  private record Fingerprint(List<String> otherParts, long ofPrivateFields) {}

  private record Rules(DocumentFingerprints documents, PrivateFingerprints details) {
    /**
     * The details can be missing, or belong to another scope. The fingerprint of all private fields
     * then stays among the other parts, so that its change affects every collection.
     */
    Fingerprint of(Namespace name) {
      List<String> parts = new ArrayList<>(documents.partsOf(name));
      boolean isExplained = parts.remove(details.ofAll());
      return new Fingerprint(parts, isExplained ? details.sumFor(name) : 0);
    }

    List<String> generalParts() {
      return Stream.of(documents.others().split("\\+"))
          .filter(it -> !it.isEmpty() && !it.equals(details.ofAll()))
          .toList();
    }
  }

  /** Without a checkpoint, nothing counts as changed. */
  RuleChanges(StartFacts.History history) {
    now = new Rules(DocumentFingerprints.in(history.scope()), history.privateFields());
    before = history.stored().map(RuleChanges::rulesIn).orElse(now);
    hasViews = DocumentFingerprints.hasViews(history.scope());
  }

  private static Rules rulesIn(Checkpoint stored) {
    return new Rules(
        DocumentFingerprints.in(stored.scope()),
        PrivateFingerprints.in(SettingChanges.valuesIn(stored)));
  }

  /** Whether the collection's rows may have been written with other rules. */
  boolean affect(Namespace name) {
    return !before.documents().of(name).equals(now.documents().of(name))
        && !before.of(name).equals(now.of(name));
  }

  /** As {@link #affect}, but false if only private fields have changed. */
  boolean mayAffectFilterOf(Namespace name) {
    return affect(name) && !before.of(name).otherParts().equals(now.of(name).otherParts());
  }

  /**
   * Names the settings that can have changed for these collections, as the subject of a sentence.
   */
  String settingsOf(Set<Namespace> names) {
    Set<String> settings = new TreeSet<>();
    for (Namespace name : names) {
      Fingerprint old = before.of(name);
      Fingerprint wanted = now.of(name);
      // Without details, a part that has disappeared can have been that of the private fields.
      if (old.ofPrivateFields() != wanted.ofPrivateFields()
          || (before.details().ofAll().isEmpty()
              && old.otherParts().size() > wanted.otherParts().size())) {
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
    return before.generalParts().equals(now.generalParts())
        ? List.of("`source.per_collection`")
        : List.of("`source.filter`", "`source.projection`");
  }
}
