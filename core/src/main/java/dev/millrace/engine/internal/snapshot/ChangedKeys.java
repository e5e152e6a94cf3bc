package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.ClusterTime;
import java.util.HashMap;
import java.util.Map;

/**
 * Records which documents of a collection changed while a {@link ChunkWindow} was open, and when.
 * Snapshot rows of these documents are skipped ({@link SnapshotRules}). Keys are canonical, because
 * the ids {@code 1} and {@code 1.0} name the same document.
 */
final class ChangedKeys {
  private static final int WORTH_PRUNING = 10_000;

  private final Map<String, Long> times = new HashMap<>();
  private int sizeAfterPruning;

  void note(String key, long time) {
    times.put(key, time);
  }

  /** The time of the document's newest event; {@link ClusterTime#NONE} if it has none. */
  long changedAt(String key) {
    return times.getOrDefault(key, ClusterTime.NONE);
  }

  boolean isEmpty() {
    return times.isEmpty();
  }

  /**
   * Removes the changes up to {@code oldestWindow}, a cluster time before which no open window
   * began. Does nothing until there are many entries.
   */
  void prune(long oldestWindow) {
    if (times.size() >= WORTH_PRUNING && times.size() >= 2 * sizeAfterPruning) {
      times.values().removeIf(time -> !ClusterTime.isAfter(time, oldestWindow));
      sizeAfterPruning = times.size();
    }
  }

  void clear() {
    times.clear();
    sizeAfterPruning = 0;
  }
}
