package dev.millrace.owner;

import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The tables that would pass to this pipeline if their owners stopped, or excluded their
 * collections.
 */
final class Waits {
  /** The UUID of each collection; empty if unknown. */
  private final Map<Namespace, Optional<UUID>> waits = new HashMap<>();

  private final Set<Namespace> served = new HashSet<>();

  /** The engine reads this while a batch may change the waits. */
  private volatile boolean hasAny;

  boolean hasAny() {
    return hasAny;
  }

  void begin(Namespace name, @Nullable UUID uuid) {
    waits.put(name, Optional.ofNullable(uuid));
    hasAny = true;
  }

  void end(Namespace name) {
    waits.remove(name);
    served.remove(name);
    hasAny = !waits.isEmpty();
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
    waits.forEach((name, uuid) -> {
      if (succession
          .obstacle(name, uuid.orElse(null))
          .filter(Succession.Obstacle::dependsOnOwner)
          .isEmpty()) {
        over.add(name);
      }
    });
    over.forEach(this::end);
    served.addAll(over);
    return over;
  }
}
