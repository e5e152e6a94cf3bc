package dev.millrace.engine.pipeline;

import dev.millrace.model.ClusterTime;
import java.util.concurrent.TimeUnit;

/**
 * Knows how far the oplog reaches back, and so how old a saved position may become. Thread-safe.
 */
final class OplogReach {
  /**
   * The greatest age of a saved position. It limits how much oplog a start after a crash, or a
   * comparison of source and target, must scan.
   */
  private static final long LONGEST_SECONDS = TimeUnit.MINUTES.toSeconds(15);

  /** The greatest age of a saved position if the oplog cannot be inspected. */
  private static final long FALLBACK_SECONDS = TimeUnit.MINUTES.toSeconds(5);

  /** Saving this often leaves nine tenths of the oplog's time span for an outage. */
  private static final int SAVES_PER_OPLOG = 10;

  private long oldest = ClusterTime.NONE;

  /** Whether the oplog has removed entries. Until then, it may be short only because it is new. */
  private boolean isFull;

  synchronized void beginsAt(long clusterTime) {
    isFull |= oldest != ClusterTime.NONE && ClusterTime.isAfter(clusterTime, oldest);
    oldest = clusterTime;
  }

  /**
   * Whether the saved position is so old that it must be saved again. Both arguments are cluster
   * times.
   */
  synchronized boolean isTooOld(long saved, long present) {
    long now = ClusterTime.seconds(present);
    long age = now - ClusterTime.seconds(saved);
    if (oldest == ClusterTime.NONE) {
      return age >= FALLBACK_SECONDS;
    }
    return age >= LONGEST_SECONDS
        || (isFull && age * SAVES_PER_OPLOG >= now - ClusterTime.seconds(oldest));
  }
}
