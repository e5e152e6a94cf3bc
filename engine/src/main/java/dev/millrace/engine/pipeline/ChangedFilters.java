package dev.millrace.engine.pipeline;

import static dev.millrace.sink.SinkTraits.Flag.SWEEPS;

import dev.millrace.checkpoint.internal.scope.FilterFingerprints;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.engine.SettingChanges;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.FilterCheck;
import dev.millrace.sink.Sink;
import dev.millrace.source.CopySource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Marks the collections whose rows meet another filter at this start. The mark is saved in the same
 * checkpoint as the new scope, so no crash can separate them. {@code FilterGuard} acts on it.
 */
final class ChangedFilters {
  private ChangedFilters() {}

  /**
   * @param source null if the pipeline takes no snapshots
   */
  static CopyState mark(
      CopyState decided,
      StartFacts facts,
      List<LastingSetting> settings,
      Sink sink,
      @Nullable CopySource source) {
    if (source == null || !sink.traits().has(SWEEPS)) {
      return decided;
    }
    boolean isGuarded =
        facts.overwriting().isEmpty() && !new StoredScope(facts.history().scope()).hasViews();
    Predicate<Namespace> hasOtherFilter = hasOtherFilter(facts.history(), settings);
    Map<Namespace, CollectionCopy> changes = new HashMap<>();
    Map<Namespace, CollectionCopy> endangered = new HashMap<>();
    facts
        .progress()
        .collections()
        .forEach((name, before) -> {
          CollectionCopy next = decided.collections().getOrDefault(name, before);
          if (isGuarded && facts.followed().contains(name) && source.filters(name)) {
            if (mayHaveHadOtherFilter(name, before, facts.history(), hasOtherFilter)) {
              endangered.put(name, before);
            }
          } else if (next.isHeldByFilter()) {
            changes.put(name, next.withFilterCheck(FilterCheck.PASSED));
          }
        });
    Map<Namespace, Boolean> empty =
        endangered.isEmpty() ? Map.of() : sink.parts().areEmpty(endangered.keySet());
    endangered.forEach((name, before) -> {
      boolean mayHaveRows =
          before.hasDelivered()
              || before.replaces()
              || before.status() == CollectionCopy.Status.LEFT;
      FilterCheck check =
          mayHaveRows && !empty.getOrDefault(name, false)
              ? FilterCheck.PENDING
              : FilterCheck.PASSED;
      changes.put(name, decided.collections().getOrDefault(name, before).withFilterCheck(check));
    });
    return decided.updating(changes);
  }

  private static boolean mayHaveHadOtherFilter(
      Namespace name,
      CollectionCopy before,
      StartFacts.History history,
      Predicate<Namespace> hasOtherFilter) {
    return switch (before.status()) {
      case NOT_COPYABLE -> false;
      // No checkpoint records the filter with which such rows were written.
      case LEFT -> history.stored().isEmpty() || history.hasOtherScope();
      case PENDING, UNREADABLE, FILTER_HELD, PRIVATE_HELD, REPLACED, DONE ->
          hasOtherFilter.test(name);
    };
  }

  private static Predicate<Namespace> hasOtherFilter(
      StartFacts.History history, List<LastingSetting> settings) {
    Checkpoint stored = history.stored().orElse(null);
    if (stored == null) {
      return any -> false;
    }
    // The new settings also explain an unchanged fingerprint that an older release has stored.
    Map<String, String> values = SettingChanges.valuesIn(stored);
    settings.forEach(it -> values.put(it.key(), it.value()));
    Function<Namespace, String> before = FilterFingerprints.in(stored.scope(), values);
    Function<Namespace, String> now = FilterFingerprints.in(history.scope(), values);
    return name -> !before.apply(name).equals(now.apply(name));
  }
}
