package dev.millrace.engine.snapshot;

import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Namespace;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the snapshots of a pipeline that {@linkplain dev.millrace.source.Scanning scans}. When
 * the last running scan has ended and the configured pause has passed, the scans of all collections
 * begin together. While a long scan runs, collections with much shorter scans are scanned again in
 * parallel.
 *
 * <p>The commands {@code verify} and {@code copy} wait for a moment at which no scan runs. If each
 * collection had its own schedule, two long scans could overlap for ever, and that moment would
 * never come. So a collection is scanned again early only if a running scan has already lasted at
 * least twice as long as that collection's last scan. Times are in nanoseconds.
 */
final class Rescans {
  /**
   * How many times to look for due short scans within the length of the configured pause: with a
   * pause of 60 s, every 15 s. The number is low so that several scans begin together, and share
   * one query for the source's collections.
   */
  private static final int CHECKS_PER_PAUSE = 4;

  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final SnapshotCatalog catalog;
  private final long pauseNanos;

  private final Map<Namespace, Long> runningSince = new HashMap<>();
  private final Map<Namespace, Scan> lastScans = new HashMap<>();

  /** When the last scan ended; null while one runs. */
  private @Nullable Long idleSince;

  private long shortScansCheckedAt;

  /** When this class last caused a listing: a query for the source's collections. */
  private long listedAt;

  /** A finished scan: when it ended, and how long it took. */
  private record Scan(long endedAt, long took) {}

  Rescans(SnapshotContext context, SnapshotCatalog catalog, Duration pause) {
    this.context = context;
    this.progress = context.progress();
    this.catalog = catalog;
    this.pauseNanos = pause.toNanos();
    this.shortScansCheckedAt = context.nanoClock().getAsLong();
    this.listedAt = shortScansCheckedAt;
  }

  /** Starts the scans that are due. */
  void advance(long now) {
    noteStartsAndEnds(now);
    if (isScanning()) {
      idleSince = null;
      repeatShortScans(now);
    } else if (idleSince == null) {
      idleSince = now;
    } else if (now - idleSince >= pauseNanos) {
      idleSince = null;
      lastScans.clear();
      repeat(name -> true, now);
    }
  }

  private void noteStartsAndEnds(long now) {
    for (var all = runningSince.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Namespace, Long> each = all.next();
      if (!isRunning(progress.find(each.getKey()))) {
        lastScans.put(each.getKey(), new Scan(now, now - each.getValue()));
        all.remove();
      }
    }
    for (CollectionSnapshot each : progress.pending()) {
      if (isRunning(each)) {
        runningSince.putIfAbsent(each.namespace, now);
      }
    }
  }

  /**
   * Whether the collection is being scanned. False if it is unreadable or paused, or if its table
   * rejects writes (it is "suspended"), so that it does not delay the next scan of the other
   * collections.
   */
  private boolean isRunning(@Nullable CollectionSnapshot it) {
    return it != null
        && it.copy().status() == Status.PENDING
        && !progress.isPaused(it.namespace)
        && context.suspended().reason(it.namespace).isEmpty();
  }

  /**
   * Whether the current round of scans is unfinished. The round includes listing the collections
   * before the scans, and recording the target as consistent after them.
   */
  private boolean isScanning() {
    return progress.isAnyPending()
        ? !progress.isListed() || !runningSince.isEmpty()
        : !progress.isConsistent();
  }

  private void repeatShortScans(long now) {
    if (now - shortScansCheckedAt < pauseNanos / CHECKS_PER_PAUSE) {
      return;
    }
    shortScansCheckedAt = now;
    lastScans.keySet().removeIf(name -> progress.find(name) == null);
    long longestRunningNanos =
        runningSince.values().stream().mapToLong(since -> now - since).max().orElse(0);
    if (longestRunningNanos > pauseNanos) {
      repeat(name -> isDueDuringLongScan(longestRunningNanos, lastScans.get(name), now), now);
    }
  }

  /**
   * Whether to scan a collection again although other scans still run.
   *
   * @param longestRunningNanos how long the oldest running scan has run so far
   * @param last the collection's last scan; null if it ended before the pipeline reconnected
   */
  private boolean isDueDuringLongScan(long longestRunningNanos, @Nullable Scan last, long now) {
    return last == null
        || (now - last.endedAt() >= pauseNanos && longestRunningNanos >= 2 * last.took());
  }

  private void repeat(Predicate<Namespace> isDue, long now) {
    for (CollectionSnapshot each : List.copyOf(progress.all())) {
      if (each.copy().status() == Status.DONE && isDue.test(each.namespace)) {
        catalog.requestNewSnapshot(each);
        listedAt = now;
      }
    }
    // A new collection must be found even if no known one is due.
    if (now - listedAt >= pauseNanos) {
      catalog.wantListing();
      listedAt = now;
    }
  }
}
