package dev.millrace.verify.audit;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Combines two counts of the values that columns lack. A pass counts exactly, but can be hours old.
 * The target counts at once, but may not notice a corrected document. So the target's count matters
 * as far as it has changed since the last complete pass began. Thread-safe.
 */
final class MissingValueEstimates {
  private final Map<Namespace, Map<MissingField, Long>> beforePass = new HashMap<>();
  private final Map<Namespace, Map<MissingField, Long>> beforeLastPass = new HashMap<>();

  synchronized void passBegins(Namespace name, Map<MissingField, Long> ofTarget) {
    beforePass.compute(name, (any, earlier) -> ofTarget.isEmpty() ? null : ofTarget);
  }

  synchronized void passEnded(Namespace name) {
    beforeLastPass.compute(name, (any, earlier) -> beforePass.remove(name));
  }

  /** Call it when the counts of the passes were lowered between two turns. */
  synchronized void recounted(Namespace name, CollectionAudit before, CollectionAudit after) {
    before
        .last()
        .ifPresent(it ->
            recounted(
                name,
                it.tally().missingValues(),
                after.last().orElseThrow().tally().missingValues()));
    before
        .pass()
        .ifPresent(it ->
            recounted(
                name,
                it.tally().missingValues(),
                after.pass().orElseThrow().tally().missingValues()));
  }

  /**
   * Records that a review has lowered the counts of a pass. The pass then covers no more than these
   * of the target's counts, or it would hide the next value that the target counts.
   */
  synchronized void recounted(
      Namespace name, Map<MissingField, Long> before, Map<MissingField, Long> after) {
    for (Map<Namespace, Map<MissingField, Long>> ofTarget : List.of(beforePass, beforeLastPass)) {
      ofTarget.computeIfPresent(
          name,
          (any, counts) -> {
            Map<MissingField, Long> covered = new HashMap<>(counts);
            covered.replaceAll((field, count) -> {
              long left = after.getOrDefault(field, 0L);
              return left < before.getOrDefault(field, 0L) ? Math.min(count, left) : count;
            });
            return covered;
          });
    }
  }

  synchronized Map<MissingField, Long> of(
      Namespace name, CollectionAudit audit, Map<MissingField, Long> ofTarget) {
    Map<MissingField, Long> counts = new TreeMap<>();
    audit.last().ifPresent(it -> counts.putAll(it.tally().missingValues()));
    audit
        .pass()
        .ifPresent(it ->
            it.tally()
                .missingValues()
                .forEach((field, count) -> counts.merge(field, count, Math::max)));
    Map<MissingField, Long> covered =
        audit.last().isPresent() ? beforeLastPass.getOrDefault(name, Map.of()) : Map.of();
    ofTarget.forEach((field, count) -> {
      long more = count - covered.getOrDefault(field, 0L);
      if (more != 0) {
        // If the count has fallen, the target has restarted it from zero.
        counts.merge(field, more > 0 ? more : count, Math::max);
      }
    });
    return counts;
  }
}
