package dev.millrace.source.mongo.internal.views;

import dev.millrace.internal.views.ViewState;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import dev.millrace.source.mongo.internal.views.plan.View;
import dev.millrace.source.mongo.internal.views.plan.Way;
import dev.millrace.source.mongo.internal.views.query.KeyChanges;
import dev.millrace.source.mongo.internal.views.query.KeyReads;
import dev.millrace.source.mongo.internal.views.query.ServerTime;
import dev.millrace.source.mongo.internal.views.query.ViewQueries;
import dev.millrace.source.mongo.internal.views.query.ViewRules;
import dev.millrace.source.mongo.internal.views.query.ViewWork;
import dev.millrace.source.mongo.internal.views.remembered.RememberedView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one view while its {@link ViewWork} is busy on another thread, or pauses.
 * Only the thread that reads the stream uses it.
 */
final class ViewFollower {
  /** Limits the memory of changes that wait. */
  private static final int MAX_KEYS = 50_000;

  private static final int BACKLOG_OF_TOTALS = MAX_KEYS / 10;

  final View view;

  private final CostMeter meter;

  private final ViewWork work;
  private final @Nullable RememberedView remembered;
  private final ViewBudget.Account account;
  private final ViewRules rules;
  private final GatheredEvents gathered;
  private KeyChanges waiting = new KeyChanges();
  private boolean isRunning;
  private boolean awaitsEndOfTime;

  /**
   * A cluster time whose events could not all wait together, as in a large transaction. No round
   * may begin until the stream has passed it.
   */
  private long dividedTime = ClusterTime.NONE;

  /** As {@link ViewWork#openSince}, which must not be asked during a step. */
  private long workOpenSince = KeyChanges.NONE_OPEN;

  /** The time of the last whole read whose rows were all passed on. */
  private long deliveredRead = ClusterTime.NONE;

  /** A step that has ended, and how long MongoDB has worked for it. */
  record Step(ViewFollower follower, ViewWork.Result result, long workNanos) {}

  ViewFollower(
      View view,
      ViewWork work,
      @Nullable RememberedView remembered,
      ViewBudget budget,
      ViewRules rules) {
    this.view = view;
    this.meter = new CostMeter(rules::nanoTime);
    this.work = work;
    this.remembered = remembered;
    this.account = budget.open();
    this.rules = rules;
    this.gathered = new GatheredEvents(view, rules);
  }

  void add(List<Change.Streamed> events) {
    gathered.add(events);
  }

  private void readKeys(KeyReads reads, long frontier) {
    List<Change.Streamed> events = gathered.take(frontier);
    if (events.isEmpty()) {
      return;
    }
    long last = events.getLast().event().clusterTime();
    dividedTime = gathered.isUnfinished(events.getLast(), frontier) ? last : dividedTime;
    boolean needsKeys =
        remembered == null
            || view.way() instanceof Way.ByDifferences
            || (remembered.needsChanges() && ClusterTime.isAfter(last, remembered.covers()));
    long before = ServerTime.nanosOfThisThread();
    waiting.add(view, events, needsKeys, reads, rules);
    long workNanos = ServerTime.nanosOfThisThread() - before;
    account.charge(workNanos);
    meter.count(workNanos);
    if (isFull() && !(view.way() instanceof Way.ByRow)) {
      waiting.affectAll("");
    }
  }

  /** Notes that any row may have changed at this time. */
  void affectAll(long time, String reason) {
    waiting.noteEvent(time);
    waiting.affectAll(reason);
  }

  boolean isFull() {
    return waiting.keys.size() >= MAX_KEYS;
  }

  boolean isRunning() {
    return isRunning;
  }

  /** Whether a round can begin as soon as the stream has passed the time of the last event. */
  boolean awaitsEndOfTime() {
    return awaitsEndOfTime;
  }

  /** Adds the cost, and what the view does at present. Any thread may call it. */
  ViewState described(ViewState planned) {
    String reason = wholeBecause();
    return (reason.isEmpty() ? planned : planned.readWhole(reason)).with(Optional.of(meter.cost()));
  }

  /** Returns the next step, for another thread; empty if one runs, or nothing is due. */
  Optional<Callable<Step>> nextStep(long streamTime, long frontier, KeyReads reads) {
    boolean isReady =
        !isRunning
            && work.takesChanges()
            && (!rules.hasBudget() || hasBacklog() || account.allowsRound(paysPerChange()));
    if (!gathered.isEmpty() && (isReady || !gathered.canWait())) {
      readKeys(reads, frontier);
    }
    boolean isDivided =
        dividedTime != ClusterTime.NONE && !ClusterTime.isAfter(frontier, dividedTime);
    boolean handsOver = isReady && !waiting.isEmpty() && !isDivided;
    awaitsEndOfTime = isReady && !handsOver && (isDivided || !gathered.isEmpty());
    if (handsOver) {
      account.beginRound();
    } else if (isRunning || !work.isDue()) {
      return Optional.empty();
    }
    KeyChanges changes = handsOver ? waiting : new KeyChanges();
    waiting = handsOver ? new KeyChanges() : waiting;
    workOpenSince = KeyChanges.earlier(workOpenSince, changes.since);
    isRunning = true;
    return Optional.of(() -> {
      long before = ServerTime.nanosOfThisThread();
      ViewWork.Result result = work.step(changes, streamTime);
      return new Step(this, result, ServerTime.nanosOfThisThread() - before);
    });
  }

  private String wholeBecause() {
    return remembered == null ? "" : remembered.wholeBecause();
  }

  private boolean paysPerChange() {
    return view.way() instanceof Way.ByRow
        || (view.way() instanceof Way.ByDifferences && wholeBecause().isEmpty());
  }

  /** Whether waiting would hold up the stream, or save nothing because a query is full. */
  private boolean hasBacklog() {
    return isFull()
        || (view.way() instanceof Way.ByRow && waiting.keys.size() >= ViewQueries.MAX_IDS)
        || (view.way() instanceof Way.ByDifferences && waiting.keys.size() >= BACKLOG_OF_TOTALS);
  }

  /**
   * Call it when the rows of a step are in a batch.
   *
   * @param previous the position of the batch before that one
   */
  void stepEnded(Step step, Position previous) {
    account.charge(step.workNanos());
    meter.countStep(step.workNanos());
    if (remembered != null) {
      remembered.recent().sentAfter(previous);
    }
    isRunning = false;
    workOpenSince = work.openSince();
  }

  /** The time of the oldest event whose rows are not all in batches. */
  long openSince() {
    return KeyChanges.earlier(
        workOpenSince, KeyChanges.earlier(waiting.since, gathered.openSince()));
  }

  /**
   * The cluster time before which the batches have all changes of this view; 0 if there is none.
   *
   * @param frontier all events before it were added
   */
  long completeUpTo(long frontier) {
    if (remembered == null || !view.isTimed()) {
      return KeyChanges.earlier(openSince(), frontier);
    }
    if (!isRunning && !remembered.hasChanges()) {
      deliveredRead = remembered.covers();
    }
    return deliveredRead;
  }
}
