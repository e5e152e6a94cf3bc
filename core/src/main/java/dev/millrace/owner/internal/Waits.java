package dev.millrace.owner.internal;

import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The tables that would pass to this pipeline if their owners stopped, or excluded their
 * collections.
 *
 * <p>A stop looks like the first half of a restart. So a table whose rows would change passes to a
 * waiting pipeline only after several checks in a row have found its owner stopped.
 */
final class Waits {
  static final int CHECKS_OF_A_STOP = 6;

  private record Wait(@Nullable UUID uuid, int stoppedChecks) {}

  private final Map<Namespace, Wait> waits = new HashMap<>();

  private final Set<Namespace> served = new HashSet<>();

  /** The engine reads this while a batch may change the waits. */
  private volatile boolean hasAny;

  boolean hasAny() {
    return hasAny;
  }

  void begin(Namespace name, @Nullable UUID uuid) {
    waits.merge(name, new Wait(uuid, 0), (old, next) -> new Wait(uuid, old.stoppedChecks()));
    hasAny = true;
  }

  void end(Namespace name) {
    waits.remove(name);
    served.remove(name);
    hasAny = !waits.isEmpty();
  }

  /** Whether the owner's stop may still turn out to be a restart. */
  boolean isTooEarly(Namespace name, Succession succession) {
    return waits.containsKey(name) && succession.wouldChangeRows(name);
  }

  /**
   * Whether this pipeline has finished waiting for the owner, but has not claimed the table yet.
   */
  boolean isOver(Namespace name) {
    return served.contains(name);
  }

  /** Ends the waits that are over, and returns their collections. */
  Set<Namespace> check(Succession succession) {
    Set<Namespace> over = new HashSet<>();
    Map.copyOf(waits)
        .forEach((name, wait) -> {
          boolean isKept =
              succession
                  .obstacle(name, wait.uuid())
                  .filter(Succession.Obstacle::dependsOnOwner)
                  .isPresent();
          int checks = isKept ? 0 : wait.stoppedChecks() + 1;
          waits.put(name, new Wait(wait.uuid(), checks));
          if (checks >= (succession.wouldChangeRows(name) ? CHECKS_OF_A_STOP : 1)) {
            over.add(name);
          }
        });
    over.forEach(this::end);
    served.addAll(over);
    return over;
  }
}
