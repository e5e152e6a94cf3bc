package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.CollectionCopy.Status;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Begins new snapshots of all collections at an interval, for a source without changes. */
final class Rescans {
  private final SnapshotContext context;
  private final SnapshotCatalog catalog;
  private final long pauseNanos;

  /** When the last scan ended, in nanoseconds; null while one runs. */
  private @Nullable Long endedAt;

  Rescans(SnapshotContext context, SnapshotCatalog catalog, Duration pause) {
    this.context = context;
    this.catalog = catalog;
    this.pauseNanos = pause.toNanos();
  }

  void advance(long now) {
    SnapshotProgress progress = context.progress();
    if (isScanning(progress)) {
      endedAt = null;
    } else if (endedAt == null) {
      endedAt = now;
    } else if (now - endedAt >= pauseNanos) {
      endedAt = null;
      for (CollectionSnapshot each : List.copyOf(progress.all())) {
        if (each.copy().status() == Status.DONE) {
          catalog.requestNewSnapshot(each);
        }
      }
      catalog.wantListing();
    }
  }

  /** A collection that cannot proceed does not delay the next scan of the others. */
  private boolean isScanning(SnapshotProgress progress) {
    if (!progress.isAnyPending()) {
      return !progress.isConsistent();
    }
    return !progress.isListed()
        || progress.pending().stream()
            .anyMatch(it ->
                it.copy().status() == Status.PENDING
                    && !progress.isPaused(it.namespace)
                    && context.suspended().reason(it.namespace).isEmpty());
  }
}
