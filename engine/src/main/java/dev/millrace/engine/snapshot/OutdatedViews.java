package dev.millrace.engine.snapshot;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Recovery;
import dev.millrace.model.ViewProgress;
import dev.millrace.source.CopySource;
import java.util.Map;
import java.util.Set;

/**
 * Requests new snapshots of outdated MongoDB views. A view has no change events, so the source
 * works out its changed rows from the events of the underlying collections. If the source cannot do
 * that, the view is <em>outdated</em>. This class also records up to which time the table of each
 * view is <em>complete</em>, that is, has all changes.
 */
final class OutdatedViews {
  /**
   * How many times the cluster time is advanced, by at least one increment, before a view's
   * snapshot. The sweep must count every existing row as old. If the stream is at time T, the
   * newest row can be stamped with T + 1. A snapshot that reads at time S sweeps only the rows
   * stamped before S - 1. So S must be at least T + 3.
   */
  private static final int TICKS_BEFORE_SNAPSHOT = 3;

  private final SnapshotProgress progress;
  private final Watermarks watermarks;
  private final SnapshotCatalog catalog;
  private final CommitPoints commitPoints;
  private final CopyState progressAtStart;
  private boolean hasRequestedSnapshot;

  OutdatedViews(SnapshotContext context, SnapshotCatalog catalog, CommitPoints commitPoints) {
    this.progress = context.progress();
    this.watermarks = context.watermarks();
    this.catalog = catalog;
    this.commitPoints = commitPoints;
    this.progressAtStart = progress.state();
  }

  /**
   * Returns a cluster time that is late enough to start a snapshot whose sweep treats all rows
   * emitted so far as old. The cluster time of an idle server stands still, but each call of {@code
   * source.now()} advances it. Runs on a reader thread.
   */
  static long afterAllRows(CopySource source) {
    long time = ClusterTime.NONE;
    for (int i = 0; i < TICKS_BEFORE_SNAPSHOT; i++) {
      time = source.now();
    }
    return time;
  }

  /** Returns whether a snapshot was requested since the last call. */
  boolean takeHasRequested() {
    boolean result = hasRequestedSnapshot;
    hasRequestedSnapshot = false;
    return result;
  }

  /**
   * Requests the snapshots that a batch of the source asks for, and records how far each view is
   * complete. Call it after the batch's rows were emitted, and before the resume position advances
   * past the batch.
   */
  void afterRows(Set<Namespace> outdated, ViewProgress views) {
    watermarks.advanceFrontier(views.frontier());

    // For these views, the source does not know which rows were delivered earlier. Each needs a
    // snapshot that begins later than the snapshot that the view had when the pipeline started.
    // since() returns the start time of that old snapshot.
    views.unknown().forEach(name -> requireSnapshot(name, progressAtStart.since(name) + 1));
    long now = ClusterTime.later(watermarks.emitted(), ClusterTime.before(watermarks.frontier()));
    outdated.forEach(
        name -> requireSnapshot(name, ClusterTime.later(now, progressAtStart.since(name) + 1)));
    recordCompleteTimes(views.completeUpTo());
  }

  /**
   * Makes sure that a view gets a snapshot which begins at this time or later. Here {@code copy()}
   * is the stored progress of the view's latest snapshot, and {@code generation().since()} is the
   * time at which that snapshot began.
   */
  private void requireSnapshot(Namespace name, long time) {
    CollectionSnapshot it = progress.find(name);
    if (it == null
        || !ClusterTime.isAfter(time, it.copy().generation().since())
        || catalog.awaitsSnapshotStart(name)) {
      return;
    }
    commitPoints.withdraw("view " + name + " needs a snapshot");
    if (it.copy().isPending()) {
      // A snapshot is already running. Let it finish, and record that another must follow. If it
      // were restarted each time that the view becomes outdated, it might never end.
      update(it, it.copy().recovery().withRepeats(true));
    } else {
      request(it);
    }
  }

  private void request(CollectionSnapshot it) {
    hasRequestedSnapshot = true;
    catalog.requestNewSnapshot(it);
  }

  /**
   * Ends a snapshot during which the view became outdated, and requests the next snapshot.
   * Meanwhile the table counts as complete up to the start of the finished snapshot, or up to the
   * stored resume position if that is earlier.
   */
  void repeat(CollectionSnapshot it) {
    long snapshotStart = it.copy().generation().since();
    long resumeTime = progress.stored().position().clusterTime();
    request(it);
    update(
        it,
        it.copy()
            .recovery()
            .withTime(
                ClusterTime.isAfter(snapshotStart, resumeTime) ? resumeTime : snapshotStart, true));
  }

  /**
   * Records up to which time each view is complete. A time is updated only when it reaches a new
   * second, because users see a table's lag in whole seconds, and each update costs a write to the
   * target.
   */
  private void recordCompleteTimes(Map<Namespace, Long> completeUpTo) {
    for (CollectionSnapshot each : progress.all()) {
      Recovery recovery = each.copy().recovery();
      Long time = completeUpTo.get(each.namespace);
      if (each.copy().status() != CollectionCopy.Status.DONE) {
        continue;
      }
      if (time == null) {
        update(each, recovery.withoutTime());
      } else if (ClusterTime.seconds(time) > ClusterTime.seconds(recovery.behindSince())) {
        update(each, recovery.withTime(time, /* complete= */ true));
      }
    }
  }

  private void update(CollectionSnapshot it, Recovery next) {
    if (!next.equals(it.copy().recovery())) {
      it.update(it.copy().with(next));
      progress.changed();
    }
  }
}
