package dev.millrace.engine.snapshot;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Finds collections that appear without a change event, as those of a replica set that becomes a
 * shard.
 *
 * <p>An unknown collection in one listing proves nothing: the change stream lags, so its {@code
 * create} event may still arrive. It counts as unreported only if the stream has advanced beyond
 * the time of that listing without an event about it, and a second listing still shows it.
 */
final class UnreportedCollections {
  private record Sighting(UUID uuid, long time) {}

  private final SnapshotProgress progress;
  private final Watermarks watermarks;
  private final Map<Namespace, Sighting> sightings = new HashMap<>();

  UnreportedCollections(SnapshotContext context) {
    this.progress = context.progress();
    this.watermarks = context.watermarks();
  }

  /** Records that a listing shows an unknown collection, and returns whether it is unreported. */
  boolean sighted(Namespace name, UUID uuid, long listedAt) {
    Sighting first = sightings.get(name);
    if (first == null || !first.uuid().equals(uuid)) {
      sightings.put(name, new Sighting(uuid, listedAt));
      return false;
    }
    return hasStreamPassed(first);
  }

  /** Forgets the collections that a listing lacks. */
  void keepOnly(Set<Namespace> listed) {
    sightings.keySet().retainAll(listed);
  }

  /**
   * Records that the stream has reported an event about a whole collection, such as its creation,
   * and forgets that a listing showed it. A listing that is still running may predate the event.
   */
  void reported(Namespace name) {
    sightings.remove(name);
  }

  /**
   * Whether to list the collections again, because the stream has advanced beyond the time at which
   * a listing showed a collection that is still unknown.
   */
  boolean needsListing() {
    if (sightings.isEmpty()) {
      return false;
    }
    sightings.keySet().removeIf(name -> progress.find(name) != null);
    return sightings.values().stream().anyMatch(this::hasStreamPassed);
  }

  private boolean hasStreamPassed(Sighting it) {
    return ClusterTime.isAfter(watermarks.frontier(), it.time());
  }
}
