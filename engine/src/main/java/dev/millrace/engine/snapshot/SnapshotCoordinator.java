package dev.millrace.engine.snapshot;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.scope.FormerNames;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.snapshot.StreamInput.Urgency;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.internal.holds.Holds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Drives the work that the delivering thread does between two replies of the stream: snapshots,
 * commit points, retries of dead letters and operators' requests. It also publishes their status.
 */
public final class SnapshotCoordinator {
  private static final long UPDATE_VIEW_EVERY = TimeUnit.MILLISECONDS.toNanos(200);

  /**
   * How long a snapshot or commit point waits for an idle stream before Millrace causes an oplog
   * entry. A short poll ends sooner, and usually makes that unnecessary.
   */
  private static final long FORCE_ADVANCE_AFTER = TimeUnit.MILLISECONDS.toNanos(75);

  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final StreamInput queue;
  private final DurableState durable;
  private final CommitPoints commits;
  private final SnapshotCatalog catalog;
  private final HeldCollections held;
  private final Snapshotter snapshotter;
  private final OperatorRequests requests;
  private final DeadLetterRetries retries;
  private final SnapshotLog log;
  private final CatchUp catchUp;
  private final ReplacedCollections replaced;

  /** Since when work has waited for the stream to advance, in nanoseconds; null if none waits. */
  private @Nullable Long waitingSince;

  /** How far the stream was covered at the previous {@link #advance}. */
  private long lastCovered;

  /** How far the last stored batch covers the stream. */
  private long storedCovered;

  private @Nullable Rescans rescans;
  private volatile CopyView view = CopyView.NONE;
  private long viewUpdatedAt;

  public SnapshotCoordinator(
      SnapshotContext context,
      StreamInput queue,
      ReadRequests reads,
      ReplayStream replay,
      DurableState durable,
      SnapshotLog log,
      Predicate<Namespace> followed,
      Holds holds,
      Checkpoint start) {
    this.context = context;
    this.progress = context.progress();
    this.queue = queue;
    this.durable = durable;
    this.log = log;
    commits = new CommitPoints(context, durable);
    catalog = new SnapshotCatalog(context, commits, followed);
    held = new HeldCollections(holds, FormerNames.in(start), context, catalog, followed);
    snapshotter = new Snapshotter(context, catalog, held, reads, log);
    catchUp = new CatchUp(context, catalog, reads, replay);
    replaced = new ReplacedCollections(progress);
    requests = new OperatorRequests(context, catalog, snapshotter.filters(), reads, followed);
    retries =
        new DeadLetterRetries(
            context.sink(), (name, ids) -> requests.submit(new CopyRequest.Renew(name, ids)));
    // Use short polls right away. The first snapshot row waits until the stream has passed the time
    // of this start, and a poll reports a new position only when it ends.
    queue.hurry(progress.isActive() ? Urgency.URGENT : Urgency.NONE);
    updateView(context.nanoClock().getAsLong());
  }

  /** Makes it take all snapshots again after each such pause. Call it before the first change. */
  public void scanEvery(Duration pause) {
    if (context.plan().snapshot() != CopyPlan.Snapshot.ONLY) {
      rescans = new Rescans(context, catalog, pause);
    }
  }

  /** For a source of views, which has no events that a table could catch up on. Call it first. */
  public void followViews() {
    context.suspended().repairBySnapshots();
    snapshotter.followViews(new OutdatedViews(context, catalog, commits));
  }

  SnapshotContext context() {
    return context;
  }

  Snapshotter snapshotter() {
    return snapshotter;
  }

  HeldCollections held() {
    return held;
  }

  CatchUp catchUp() {
    return catchUp;
  }

  /** The collections whose suspension the next batch ends. */
  public Set<Namespace> toResume() {
    return context.suspended().toResume();
  }

  /** Ends the pause of a suspended collection, because its cause has ended. */
  public void retrySuspended(Namespace name) {
    context.suspended().tryNow(name);
    CollectionSnapshot known = progress.find(name);
    if (progress.isActive()
        && (known == null
            || (known.copy().status() == Status.DONE && known.copy().uuid() == null))) {
      // The collection was dropped during the suspension, and its rows may still be there.
      catalog.onUnknownCollection(name);
    }
  }

  CommitPoints commits() {
    return commits;
  }

  /** The size of the snapshot rows that are being read or wait for delivery. */
  public long prefetchedBytes() {
    return snapshotter.prefetchedBytes();
  }

  /**
   * Records that the target has stored a batch. No other batch may be in flight.
   *
   * @param covered the checkpoint covers all events up to this time
   */
  public void acknowledged(Checkpoint checkpoint, long covered) {
    durable.acknowledged(checkpoint, covered);
    storedCovered = covered;
    if (progress.isActive()) {
      context.suspended().acknowledged(checkpoint.copy().revision());
      progress.stored(context.suspended().timesAfter(checkpoint));
    }
  }

  /** As {@link #acknowledged}, for a position that has advanced without a batch. */
  public void moved(Checkpoint checkpoint, long covered) {
    durable.moved(checkpoint, covered);
    progress.stored(progress.stored().at(checkpoint.position()));
  }

  /** How far each table is complete in the target. */
  public Freshness freshness() {
    return progress.stored();
  }

  /**
   * @param covered all events up to this time were emitted
   */
  void advance(long covered) {
    if (!context.announcements().isEmpty()) {
      // An announcement takes effect when it is emitted. Continuing now would queue it twice.
      throw new IllegalStateException("an announcement has not been delivered yet");
    }
    requests.advance(durable, () -> updateView(context.nanoClock().getAsLong()));
    held.advance();
    if (!progress.isActive()) {
      return;
    }
    long now = context.nanoClock().getAsLong();
    context.suspended().advance(catalog, durable);
    log.advance(durable.delivered());
    if (rescans != null) {
      rescans.advance(now);
    }
    snapshotter.advance();
    catalog.scanDrops().advance(durable.delivered().revision());
    replaced.advance(now);
    retries.advance(now);
    requests.refreshes().advance();
    if (progress.isAnyPending()) {
      commits.withdraw("a snapshot is not complete");
    }
    if (snapshotter.hasCurrentListing() && !requests.isScopeChanging()) {
      boolean hasCaughtUp =
          requests.isCatchingUp() && !ClusterTime.isAfter(context.watermarks().anchor(), covered);
      if (hasCaughtUp) {
        commits.setBacklog(false);
      }
      // Between two rounds, a regular point would need a commit of its own.
      boolean joinsNextRound =
          queue.isPausing() && covered == storedCovered && progress.isConsistent() && !hasCaughtUp;
      if (!joinsNextRound) {
        commits.advance(covered, now);
      }
      if (hasCaughtUp) {
        updateView(now);
        requests.caughtUp();
      }
    }
    urgeStream(covered, now);
    if (now - viewUpdatedAt >= UPDATE_VIEW_EVERY
        || progress.isConsistent() != view.commit().consistent()) {
      updateView(now);
    }
  }

  private void urgeStream(long covered, long now) {
    boolean waits = waitsForStream(covered) && !holdsStream();
    Urgency urgency = urgency(waits);
    queue.hurry(urgency);
    // Under a steady load a commit point always waits for the newest event, but needs no help.
    boolean advancesByItself = urgency == Urgency.ROUTINE && covered != lastCovered;
    lastCovered = covered;
    Long since = waitingSince;
    if (!waits) {
      waitingSince = null;
    } else if (since == null || advancesByItself) {
      waitingSince = now;
    } else if (now - since >= FORCE_ADVANCE_AFTER && !queue.isPausing()) {
      snapshotter.forceStreamAdvance(now);
    }
  }

  private Urgency urgency(boolean waits) {
    // A long poll or a pause during a listing would delay the snapshots that follow it.
    if (!snapshotter.hasCurrentListing()) {
      return Urgency.URGENT;
    }
    if (!waits) {
      return Urgency.NONE;
    }
    return hasWorkThatWaits() || !progress.isConsistent() ? Urgency.URGENT : Urgency.ROUTINE;
  }

  private boolean hasWorkThatWaits() {
    return snapshotter.waitsForStream()
        || catchUp.waitsForStream()
        || requests.isCatchingUp()
        || requests.refreshes().waitsForStream();
  }

  /** Whether a snapshot, a refresh or a commit point waits for the stream to advance. */
  public boolean waitsForStream(long covered) {
    // A view that lags holds the position back. No further event of the stream would move it.
    long read = ClusterTime.later(covered, ClusterTime.before(context.watermarks().frontier()));
    return progress.isActive() && (hasWorkThatWaits() || commits.waitsForStream(read));
  }

  /** Whether queued events must wait for a snapshot. */
  public boolean holdsStream() {
    return snapshotter.holdsStream();
  }

  /** Whether queued events must wait, for a snapshot or for a collection that is catching up. */
  public boolean defersEvents() {
    return holdsStream() || catchUp.holdsStream() || snapshotter.filters().holdsStream();
  }

  /** Whether work waits until a target that collects batches has committed them. */
  public boolean waitsForCommit(CopyState written) {
    return requests.waitsFor(written)
        || catalog.scanDrops().waitsForCommit(durable.delivered().revision());
  }

  /** Reports whether changes are waiting for a target whose commit points are costly. */
  public void setBacklog(boolean hasBacklog) {
    commits.setBacklog(hasBacklog);
  }

  /** Whether a commit point waits for the checkpoint store to save the position. */
  public boolean waitsForStore() {
    return progress.isActive() && commits.waitsForStore();
  }

  /** Whether a pipeline that only takes a snapshot has completed it. */
  public boolean isFinished() {
    return context.plan().snapshot() == CopyPlan.Snapshot.ONLY
        && progress.isActive()
        && progress.isConsistent()
        && !progress.isAnyPending();
  }

  /** Logs the result of a pipeline that {@link #isFinished}, once the target has committed it. */
  public void logFinish() {
    log.finished(durable.delivered());
  }

  public OperatorRequests requests() {
    return requests;
  }

  public CopyView view() {
    return view;
  }

  private void updateView(long now) {
    viewUpdatedAt = now;
    Map<Namespace, CollectionCopy> delivered = durable.delivered().collections();
    List<CopyView.Collection> collections = new ArrayList<>();
    for (CollectionSnapshot each : progress.all()) {
      if (each.copy().status() != Status.LEFT) {
        collections.add(shown(each, delivered.get(each.namespace)));
      }
    }
    view =
        new CopyView(
            progress.isActive(),
            progress.isListed(),
            collections,
            commits.shown(),
            commits.waitingFor(),
            progress.edits());
  }

  /**
   * The status of one collection. It counts only acknowledged rows, because users expect that they
   * can query a collection that is "done".
   *
   * @param delivered the progress that the target has acknowledged; null if none
   */
  private CopyView.Collection shown(CollectionSnapshot it, @Nullable CollectionCopy delivered) {
    CollectionCopy copy =
        replaced.isBlocked(it.namespace, viewUpdatedAt)
            ? it.copy().blockedBy(ReplacedCollections.REASON)
            : it.copy();
    CollectionCopy readable =
        delivered != null && delivered.generation().equals(copy.generation()) ? delivered : null;
    boolean done = readable != null && readable.status() == Status.DONE;
    Reason suspended = context.suspended().reason(it.namespace);
    Reason reason =
        copy.recovery().gap() == null
            ? copy.reason()
            : Reason.other("catching up on the changes that it missed while suspended");
    return new CopyView.Collection(
        it.namespace,
        copy.status() == Status.DONE && !done ? Status.PENDING : copy.status(),
        suspended.isEmpty() ? reason : suspended,
        readable == null || copy.recovery().gap() != null
            ? 0
            : Math.min(copy.copied(), readable.copied()),
        copy.estimated(),
        it.completeRanges(),
        copy.status() == Status.DONE ? 0 : it.ranges().size(),
        it.windows(),
        progress.isPaused(it.namespace),
        !suspended.isEmpty(),
        copy.hasSharedIds());
  }
}
