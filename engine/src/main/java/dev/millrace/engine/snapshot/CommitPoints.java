package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Publishes {@linkplain CommitPoint commit points}, and withdraws them before a snapshot. To
 * <em>withdraw</em> a point is to report that it is no longer valid. A further point follows only
 * after new data or a withdrawal, and not before the configured interval has passed.
 *
 * <p>Snapshots raise the {@linkplain CopyState#barrier barrier} to the time of their reads. There
 * is no barrier before the pipeline's first snapshot.
 */
final class CommitPoints {
  /**
   * While the pipeline has a backlog, the interval between points is this many times longer. The
   * waiting changes would make each point outdated at once, and writing the point would delay them
   * further.
   */
  private static final int BACKLOG_INTERVAL_FACTOR = 10;

  private final SnapshotContext context;
  private final SnapshotProgress progress;

  /** The queue in which points and other markers wait to enter a batch for the target. */
  private final Announcements announcements;

  /**
   * The stored checkpoint from which a restart would resume. {@code durable.copy()} is its snapshot
   * progress.
   */
  private final DurableState durable;

  private final long intervalNanos;

  /**
   * Whether the target may have a point that the checkpoint does not show. An earlier run of the
   * pipeline may have published a point, and crashed before it saved the checkpoint.
   */
  private boolean mayHaveUnknownPoint;

  /** Whether a withdrawal is queued, but not in a batch yet. */
  private boolean withdrawing;

  private String withdrawalReason = "";
  private boolean hasNewData = true;
  private long newestEventTime;
  private boolean hasBacklog;

  /** When the last point was published, in nanoseconds; null before the first. */
  private @Nullable Long publishedAt;

  CommitPoints(SnapshotContext context, DurableState durable) {
    this.context = context;
    this.progress = context.progress();
    this.announcements = context.announcements();
    this.durable = durable;
    this.intervalNanos = context.plan().commitEvery().toNanos();
    this.mayHaveUnknownPoint =
        !context.sink().has(KEEPS_CHECKPOINT) && progress.barrier() != ClusterTime.NONE;
  }

  /**
   * Whether commit points are sent to the target. Even if they are not, they are recorded in the
   * checkpoint and shown in the pipeline's status.
   */
  private boolean publishesToTarget() {
    return context.plan().commitPoints();
  }

  void setBacklog(boolean present) {
    hasBacklog = present;
  }

  /** Records that the target gets new data, which needs another point. */
  void delivered() {
    hasNewData = true;
  }

  /**
   * Records that the target gets new data of this cluster time. New points are then published until
   * the time of a point is at or after {@code time}.
   */
  void delivered(long time) {
    hasNewData = true;
    newestEventTime = ClusterTime.later(newestEventTime, time);
  }

  /**
   * Declares that the last commit point is no longer valid. Call it before a collection becomes
   * incomplete in the target, as when it needs a snapshot.
   */
  void withdraw(String reason) {
    if (withdrawing || !(progress.isConsistent() || mayHaveUnknownPoint)) {
      return;
    }
    mayHaveUnknownPoint = false;
    withdrawalReason = reason;
    if (!publishesToTarget()) {
      progress.withdraw();
      return;
    }
    withdrawing = true;
    CommitPoint point = new CommitPoint(progress.committed(), false, reason, excluded());
    announcements.add(
        new Change.Committed(point),
        () -> {
          withdrawing = false;
          progress.withdraw();
        });
  }

  /**
   * Publishes a point if one is due.
   *
   * @param covered the next checkpoint covers all events up to this time
   */
  void advance(long covered, long now) {
    boolean needsPoint = hasNewData || !progress.isConsistent();
    long interval =
        hasBacklog && progress.isConsistent()
            ? intervalNanos * BACKLOG_INTERVAL_FACTOR
            : intervalNanos;
    boolean early = publishedAt != null && now - publishedAt < interval;
    if (!announcements.isEmpty() || !needsPoint || early) {
      return;
    }
    long time = nextPoint(covered);
    if (time == ClusterTime.NONE) {
      return;
    }
    publishedAt = now;
    // If events after this point were delivered already, they need another point.
    hasNewData = ClusterTime.isAfter(newestEventTime, time) || willBeRejected();
    // If the target gets no points, or the pipeline scans, record the point without sending it. A
    // scan reads each document at a different time, so there is no single time at which the target
    // equals the source.
    if (!publishesToTarget() || context.watermarks().isScanPipeline()) {
      progress.commit(time);
      return;
    }
    announcements.add(
        new Change.Committed(new CommitPoint(time, true, "", excluded())),
        () -> progress.commit(time));
  }

  /**
   * Whether the target will reject the point, because it has suspended a collection that the
   * snapshot progress does not list. That can happen after the collection's database was dropped.
   * The engine adds the collection to the progress for the next batch, and must then publish
   * another point.
   */
  private boolean willBeRejected() {
    return context.sink().suspended().keySet().stream().anyMatch(it -> progress.find(it) == null);
  }

  private long nextPoint(long covered) {
    // A point must not be ahead of the stored position. A target that keeps the checkpoint stores
    // both atomically, so the current progress can be used. For other targets, use only what the
    // checkpoint store has saved.
    SnapshotRules rules = context.rules();
    if (!rules.mayCommit(progress.isAnyPending())) {
      return ClusterTime.NONE;
    }
    return context.sink().has(KEEPS_CHECKPOINT)
        ? rules.commitPoint(progress.state(), progress.state(), covered)
        : rules.commitPoint(progress.state(), durable.copy(), durable.covered());
  }

  /**
   * Whether a new point is needed, and no pending snapshot prevents it. It may still have to wait
   * for the stream, a save or the configured interval.
   */
  private boolean isDue() {
    return !progress.isAnyPending() && (!progress.isConsistent() || hasNewData);
  }

  /** Whether the next point waits for the stream to advance. */
  boolean waitsForStream(long covered) {
    // A point must be later than a withdrawn one, even if the source has not changed since.
    boolean needsLaterTime = !progress.isConsistent() && covered == progress.committed();
    return isDue()
        && (needsLaterTime
            || ClusterTime.isAfter(
                ClusterTime.later(newestEventTime, progress.barrier()), covered));
  }

  /** Whether the next point waits for the checkpoint store to save the position. */
  boolean waitsForStore() {
    return !context.sink().has(KEEPS_CHECKPOINT) && isDue();
  }

  /**
   * Returns the point to show in the pipeline's status. Unlike the published point, it advances
   * even while the source has no changes.
   */
  CommitPoint shown() {
    CopyState stored = durable.copy();
    if (!stored.consistent() || !progress.isConsistent() || withdrawing) {
      return new CommitPoint(stored.committed(), false, withdrawalReason, excluded());
    }
    long reached = context.rules().commitPoint(stored, stored, durable.covered());
    return new CommitPoint(ClusterTime.later(stored.committed(), reached), true, "", excluded());
  }

  /** The collections that an operator has removed from the pipeline. */
  private List<String> excluded() {
    return progress.edits().removed().stream().toList();
  }

  /** Describes what the next point waits for; empty if nothing. */
  String waitingFor() {
    if (!progress.isActive()) {
      return "";
    }
    if (!progress.isListed()) {
      return "the list of collections";
    }
    Map<String, List<String>> blocked = new TreeMap<>();
    for (CollectionSnapshot each : progress.pending()) {
      if (each.copy().status().isBlocked()) {
        blocked
            .computeIfAbsent(heading(each.copy().status()), any -> new ArrayList<>())
            .add(each.namespace + " (" + each.copy().reason() + ")");
      }
    }
    if (!blocked.isEmpty()) {
      return blocked.entrySet().stream()
          .map(it -> it.getKey() + ": " + String.join(", ", it.getValue()))
          .collect(Collectors.joining("; "));
    }
    List<String> suspended =
        progress.pending().stream()
            .map(each -> each.namespace)
            .filter(name -> !context.suspended().reason(name).isEmpty())
            .filter(name -> !context.suspended().reason(name).is(Reason.Kind.SNAPSHOT_DUE))
            .map(Namespace::toString)
            .toList();
    if (!suspended.isEmpty()) {
      return "suspended collections: " + String.join(", ", suspended);
    }
    int pending = progress.pending().size();
    if (pending > 0 && pending == progress.withGap().size()) {
      return "the changes that suspended collections have missed";
    }
    if (pending > 0) {
      return "the snapshot of " + (pending == 1 ? "one collection" : pending + " collections");
    }
    return progress.isConsistent() ? "" : "the change stream to reach the time of the snapshot";
  }

  /** The words before a list of collections whose snapshots are blocked in this way. */
  private static String heading(Status blocked) {
    return switch (blocked) {
      case FILTER_HELD -> "collections whose changed filter matches no document";
      case PRIVATE_HELD -> "collections that would show private values";
      case REPLACED -> "collections that are replaced too often";
      default -> "collections that Millrace may not read";
    };
  }
}
