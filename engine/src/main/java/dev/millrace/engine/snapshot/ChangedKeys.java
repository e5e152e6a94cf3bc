package dev.millrace.engine.snapshot;

import dev.millrace.model.ClusterTime;
import java.util.HashMap;
import java.util.Map;

/**
 * Records which documents of a collection changed while a {@link ChunkWindow} was open, and when.
 * Snapshot rows of these documents are skipped, or read again if they were only patched ({@link
 * SnapshotRules}). Keys are canonical, because the ids {@code 1} and {@code 1.0} name the same
 * document.
 */
final class ChangedKeys {
  private static final int WORTH_PRUNING = 10_000;

  private final Map<String, Long> times = new HashMap<>();
  private final Map<String, Long> patchTimes = new HashMap<>();
  private int sizeAfterPruning;

  /** Records an event that can stand for the row. */
  void note(String key, long time) {
    times.put(key, time);
  }

  /** Records an event that cannot stand for the row. */
  void notePatch(String key, long time) {
    patchTimes.put(key, time);
  }

  /** The time of the document's newest patch; {@link ClusterTime#NONE} if it has none. */
  long patchedAt(String key) {
    return patchTimes.getOrDefault(key, ClusterTime.NONE);
  }

  boolean hasPatches() {
    return !patchTimes.isEmpty();
  }

  /**
   * The time of the document's newest event other than a patch; {@link ClusterTime#NONE} if it has
   * none.
   */
  long changedAt(String key) {
    return times.getOrDefault(key, ClusterTime.NONE);
  }

  boolean isEmpty() {
    return size() == 0;
  }

  private int size() {
    return times.size() + patchTimes.size();
  }

  /**
   * Removes the changes up to {@code oldestWindow}, a cluster time before which no open window
   * began. Does nothing until there are many entries.
   */
  void prune(long oldestWindow) {
    if (size() >= WORTH_PRUNING && size() >= 2 * sizeAfterPruning) {
      times.values().removeIf(time -> !ClusterTime.isAfter(time, oldestWindow));
      patchTimes.values().removeIf(time -> !ClusterTime.isAfter(time, oldestWindow));
      sizeAfterPruning = size();
    }
  }

  void clear() {
    times.clear();
    patchTimes.clear();
    sizeAfterPruning = 0;
  }
}
