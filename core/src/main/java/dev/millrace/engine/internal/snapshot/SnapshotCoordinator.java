package dev.millrace.engine.internal.snapshot;

import dev.millrace.engine.CopyPlan;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All that goes on beside the stream, seen to between its batches by the delivering thread: copies,
 * commit points, and what operators ask for.
 */
public final class SnapshotCoordinator {
  private static final long SHOWN_EVERY = TimeUnit.MILLISECONDS.toNanos(200);

  /** Longer than a hurried read: an answer without events mostly says enough. */
  private static final long PATIENCE = TimeUnit.MILLISECONDS.toNanos(75);

  private final SnapshotContext context;
  private final SnapshotProgress ledger;
  private final StreamInput handoff;
  private final DurableState durable;
  private final CommitPoints commits;
  private final SnapshotCatalog catalog;
  private final Snapshotter copier;
  private final OperatorRequests requests;
  private final DeadLetterRetries retries;

  /** Since when the stream's coming on is waited for, by the clock; null while it is not. */
  private @Nullable Long waitingSince;

  private volatile CopyView view = CopyView.NONE;
  private long shownAt;

  /**
   * @param followed whether a collection of that name is to be copied, should there be one
   */
  public SnapshotCoordinator(
      SnapshotContext context,
      StreamInput handoff,
      ReadRequests desk,
      DurableState durable,
      Predicate<Namespace> followed) {
    this.context = context;
    this.ledger = context.ledger();
    this.handoff = handoff;
    this.durable = durable;
    commits = new CommitPoints(context, durable);
    catalog = new SnapshotCatalog(context, commits, followed);
    copier = new Snapshotter(context, catalog, desk);
    requests = new OperatorRequests(context, catalog, desk, followed);
    retries =
        new DeadLetterRetries(
            context.sink(), (name, ids) -> requests.ask(new CopyRequest.Renew(name, ids)));
    // The first copied row waits until the stream has passed the time of this start.
    handoff.hurry(ledger.isActive());
    show(context.nanoClock().getAsLong());
  }

  SnapshotContext context() {
    return context;
  }

  Snapshotter copier() {
    return copier;
  }

  CommitPoints commits() {
    return commits;
  }

  public DurableState durable() {
    return durable;
  }

  /**
   * A parcel is durable, and no other is under way.
   *
   * @param covered its position lies behind every event of this time and earlier
   */
  public void acknowledged(Checkpoint checkpoint, long covered) {
    durable.acknowledged(checkpoint, covered);
    if (ledger.isActive()) {
      context.suspended().acknowledged(checkpoint.copy().revision());
    }
  }

  /**
   * @param covered what was taken lies behind every event of this time and earlier
   */
  void turn(long covered) {
    if (!context.announcements().isEmpty()) {
      // What was announced holds from when it is taken: to go on before would say it twice.
      throw new IllegalStateException("an announcement has not been delivered yet");
    }
    requests.turn(durable);
    if (!ledger.isActive()) {
      return;
    }
    long now = context.nanoClock().getAsLong();
    context.suspended().turn(catalog);
    copier.turn();
    retries.turn(now);
    requests.renewals().turn();
    if (ledger.isAnyPending()) {
      commits.withdraw("a snapshot is not complete");
    }
    if (copier.isSettled() && !requests.isScopeChanging()) {
      commits.turn(covered, now);
    }
    boolean waits = waitsForStream(covered);
    Long since = waitingSince;
    if (!waits) {
      waitingSince = null;
    } else if (since == null) {
      waitingSince = now;
    } else if (now - since >= PATIENCE) {
      copier.nudge(now);
    }
    // What a listing tells is waited for too, and a patient read must not be under way by then.
    handoff.hurry(waits || !copier.isSettled());
    if (now - shownAt >= SHOWN_EVERY || ledger.isConsistent() != view.commit().consistent()) {
      show(now);
    }
  }

  /** Whether something is held up by nothing but that the stream has not come far enough. */
  public boolean waitsForStream(long covered) {
    return ledger.isActive()
        && (copier.waitsForStream()
            || requests.renewals().waitsForStream()
            || commits.waitsForStream(covered));
  }

  /** Whether a commit point is due that may only be said once the store has what was delivered. */
  public boolean waitsForStore() {
    return ledger.isActive() && commits.waitsForStore();
  }

  /** Whether all that was to be copied is, and that is all that was wanted. */
  public boolean isFinished() {
    return context.plan().snapshot() == CopyPlan.Snapshot.ONLY
        && ledger.isActive()
        && ledger.isConsistent()
        && !ledger.isAnyPending();
  }

  public OperatorRequests requests() {
    return requests;
  }

  public CopyView view() {
    return view;
  }

  private void show(long now) {
    shownAt = now;
    Map<Namespace, CollectionCopy> delivered = durable.delivered().collections();
    List<CopyView.Collection> collections = new ArrayList<>();
    for (CollectionSnapshot each : ledger.all()) {
      if (each.copy().status() != Status.LEFT) {
        collections.add(shown(each, delivered.get(each.namespace)));
      }
    }
    view =
        new CopyView(
            ledger.isActive(),
            ledger.isListed(),
            collections,
            commits.shown(),
            commits.waitingFor(),
            ledger.edits());
  }

  /**
   * One collection for people, who take "done" to mean that its rows can be read. The ledger says
   * so once they are handed to the sink, which may still wait for a lock then.
   *
   * @param delivered what the sink acknowledged of it; null where nothing
   */
  private CopyView.Collection shown(CollectionSnapshot it, @Nullable CollectionCopy delivered) {
    CollectionCopy copy = it.copy();
    CollectionCopy readable =
        delivered != null && delivered.generation().equals(copy.generation()) ? delivered : null;
    boolean done = readable != null && readable.status() == Status.DONE;
    String suspended = context.suspended().reason(it.namespace);
    return new CopyView.Collection(
        it.namespace,
        copy.status() == Status.DONE && !done ? Status.PENDING : copy.status(),
        suspended.isEmpty() ? copy.reason() : suspended,
        readable == null ? 0 : Math.min(copy.copied(), readable.copied()),
        copy.estimated(),
        it.completeRanges(),
        copy.status() == Status.DONE ? 0 : it.ranges().size(),
        it.windows(),
        ledger.isPaused(it.namespace),
        !suspended.isEmpty());
  }
}
