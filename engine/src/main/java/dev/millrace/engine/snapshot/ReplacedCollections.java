package dev.millrace.engine.snapshot;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Notices collections that are replaced, as by {@code $out}, more often than a snapshot can read
 * them. MongoDB keeps nothing of the former collection, and to read on in the new one would mix the
 * two. So the snapshot keeps beginning again, but is reported as blocked, and {@code copy} stops
 * waiting for it.
 */
final class ReplacedCollections {
  static final Reason REASON =
      Reason.Kind.REPLACED.with(
          "for example by $out, more often than Millrace can read it. Replace it less often, update it with $merge, raise `scan_limit`, or exclude it");

  private static final int REPORTED_AFTER = 3;

  private final SnapshotProgress progress;
  private final Map<Namespace, Attempt> attempts = new HashMap<>();

  /**
   * @param lost how many attempts in a row a replacement has ended before this one
   * @param longestNanos the duration of the longest of those
   */
  private record Attempt(UUID uuid, long sinceNanos, int lost, long longestNanos) {
    Attempt next(UUID other, long now) {
      return new Attempt(other, now, lost + 1, Math.max(longestNanos, now - sinceNanos));
    }
  }

  ReplacedCollections(SnapshotProgress progress) {
    this.progress = progress;
  }

  void advance(long now) {
    if (!attempts.isEmpty()) {
      attempts.keySet().removeIf(name -> !isPending(name));
    }
    for (CollectionSnapshot each : progress.pending()) {
      UUID uuid = each.copy().uuid();
      if (uuid != null) {
        note(each.namespace, uuid, now);
      }
    }
  }

  private boolean isPending(Namespace name) {
    CollectionSnapshot it = progress.find(name);
    return it != null && it.copy().isPending();
  }

  private void note(Namespace name, UUID uuid, long now) {
    Attempt last = attempts.get(name);
    if (last == null) {
      attempts.put(name, new Attempt(uuid, now, 0, 0));
    } else if (!last.uuid().equals(uuid)) {
      Attempt next = last.next(uuid, now);
      attempts.put(name, next);
      if (next.lost() == REPORTED_AFTER) {
        Warning.of(
                "MR-SNAPSHOT-REPLACED",
                "collection {collection} stays incomplete in the target, because {}",
                name,
                REASON)
            .log(ReplacedCollections.class);
      }
    }
  }

  /** False again once an attempt has lasted so long that the replacements seem to have stopped. */
  boolean isBlocked(Namespace name, long now) {
    Attempt it = attempts.get(name);
    return it != null
        && isPending(name)
        && it.lost() >= REPORTED_AFTER
        && now - it.sinceNanos() <= 2 * it.longestNanos();
  }
}
