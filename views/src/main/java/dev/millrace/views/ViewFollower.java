package dev.millrace.views;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.KeyReads;
import dev.millrace.views.query.ServerTime;
import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
import dev.millrace.views.query.ViewQueries;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import dev.millrace.views.remembered.Differences;
import dev.millrace.views.remembered.RememberedView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one view while its {@link ViewWork} is busy on another thread, or pauses.
 * Only the thread that reads the stream uses it.
 */
final class ViewFollower implements AutoCloseable {
  /** Limits the changes that wait, however large the heap is. */
  private static final int MAX_KEYS = 50_000;

  private static final int BACKLOG_OF_TOTALS = MAX_KEYS / 10;

  final View view;

  private final CostMeter meter;

  private final ViewWork work;
  private final @Nullable RememberedView remembered;
  private final ViewBudget.Account account;
  private final ViewRules rules;
  private final GatheredEvents gathered;
  private final Claim memory;

  /** Counts the rows of a step until they are in a batch. */
  private final Claim ofRows;

  private KeyChanges waiting = new KeyChanges();

  /** The changes of the round that has not ended. */
  private KeyChanges handedOver = new KeyChanges();

  /** The keys of the rounds that have ended since the stream was last on time. */
  private long lateKeys;

  private boolean exceedsMemory;
  private boolean isRunning;

  /**
   * Whether a view with totals can soon hand over its keys. If they exceed its memory, the stream
   * then waits for that round, which costs less than a whole read and a new load.
   */
  private boolean expectsRound;

  /** The cluster time of the last event that was taken from {@link #gathered}. */
  private long takenUpTo = ClusterTime.NONE;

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
    this.memory = rules.memory().claim(ViewMemory.Use.CHANGES);
    this.ofRows = rules.memory().claim(ViewMemory.Use.BUFFERS);
    this.gathered = new GatheredEvents(view, rules);
  }

  void add(DecodedReply reply) {
    if (gathered.add(reply)) {
      differences().ifPresent(it -> it.bursts().noteEvent());
    }
    lateKeys = rules.isBehind(reply.lag()) ? lateKeys : 0;
  }

  /** Returns whether it has taken any event. */
  private boolean readKeys(KeyReads reads, long frontier) {
    List<Change.Streamed> events = gathered.take(frontier);
    if (events.isEmpty()) {
      return false;
    }
    long last = events.getLast().event().clusterTime();
    dividedTime = gathered.isUnfinished(events.getLast(), frontier) ? last : dividedTime;
    expectsRound &= !isDivided(frontier);
    takenUpTo = last;
    if (isCovered(waiting.until)) {
      waiting.keepOnlyTimes();
    }
    if (waiting.affectsAllBecause != null || isCovered(last)) {
      waiting.noteEvent(events.getFirst().event().clusterTime());
      waiting.noteEvent(last);
    } else {
      boolean needsKeys =
          remembered == null
              || view.way() instanceof Way.ByDifferences
              || remembered.needsChanges();
      long before = ServerTime.nanosOfThisThread();
      waiting.add(view, events, needsKeys, reads, rules);
      long workNanos = ServerTime.nanosOfThisThread() - before;
      account.charge(workNanos);
      meter.count(workNanos);
    }
    countMemory();
    if (!(view.way() instanceof Way.ByRow) && (needsWholeRead() || isBurst())) {
      affectAll(last, "");
      differences().ifPresent(it -> it.bursts().noteBurst(last));
    }
    return true;
  }

  private boolean needsWholeRead() {
    return expectsRound ? waiting.keys().size() >= MAX_KEYS : hasTooManyKeys();
  }

  private boolean isDivided(long frontier) {
    return dividedTime != ClusterTime.NONE && !ClusterTime.isAfter(frontier, dividedTime);
  }

  /** Whether a whole read reflects the events up to this time. */
  private boolean isCovered(long time) {
    return remembered != null && !ClusterTime.isAfter(time, remembered.covers());
  }

  /**
   * Rounds can slow the stream so much that they never meet many changes at once, so late ones add
   * up.
   */
  private boolean isBurst() {
    long changed = waiting.keys().size() + handedOver.keys().size() + lateKeys;
    return !waiting.keys().isEmpty()
        && differences().filter(it -> it.bursts().isBurst(changed)).isPresent();
  }

  private Optional<Differences> differences() {
    return remembered == null ? Optional.empty() : remembered.differences();
  }

  private void countMemory() {
    exceedsMemory = !memory.hold(waiting.bytes() + handedOver.bytes());
  }

  /** Notes that any row may have changed at this time. */
  void affectAll(long time, String reason) {
    waiting.noteEvent(time);
    waiting.affectAll(reason);
    countMemory();
  }

  /** Whether the stream must wait for this view. */
  boolean isFull() {
    return refusesKeys() || gathered.isFull();
  }

  /**
   * A round of totals needs all events of its last cluster time. Any other view is read whole
   * instead, which needs no keys.
   */
  private boolean refusesKeys() {
    return hasTooManyKeys()
        && (view.way() instanceof Way.ByRow || (expectsRound && gathered.openSince() != takenUpTo));
  }

  /** The keys of one query may always wait, so that other views cannot stop this one. */
  private boolean hasTooManyKeys() {
    return waiting.keys().size() >= (exceedsMemory ? ViewQueries.MAX_IDS : MAX_KEYS);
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
    return differences()
        .map(it -> it.described(planned))
        .orElse(planned)
        .with(Optional.of(meter.cost()));
  }

  /** Returns the next step, for another thread; empty if one runs, or nothing is due. */
  Optional<Callable<Step>> nextStep(long streamTime, long frontier, KeyReads reads) {
    boolean takesChanges = !isRunning && work.takesChanges();
    if (takesChanges && !handedOver.isEmpty()) {
      lateKeys = handedOver.affectsAllBecause == null ? lateKeys + handedOver.keys().size() : 0;
      handedOver = new KeyChanges();
      countMemory();
    }
    expectsRound =
        (isRunning || takesChanges)
            && !isDivided(frontier)
            && differences().filter(Differences::isReadyForRounds).isPresent();
    boolean isReady =
        takesChanges
            && (!rules.hasBudget() || hasBacklog() || account.allowsRound(paysPerChange()));
    boolean hasMore = !gathered.isEmpty();
    while (hasMore && !refusesKeys() && (isReady || !gathered.canWait())) {
      hasMore = readKeys(reads, frontier) && !gathered.isEmpty();
    }
    boolean isDivided = isDivided(frontier);
    boolean handsOver = isReady && !waiting.isEmpty() && !isDivided;
    awaitsEndOfTime = isReady && !handsOver && (isDivided || !gathered.isEmpty());
    if (handsOver) {
      account.beginRound();
    } else if (isRunning || !work.isDue()) {
      return Optional.empty();
    }
    KeyChanges changes = handsOver ? waiting : new KeyChanges();
    if (handsOver) {
      handedOver = waiting;
      waiting = new KeyChanges();
    }
    workOpenSince = KeyChanges.earlier(workOpenSince, changes.since);
    isRunning = true;
    return Optional.of(() -> {
      long before = ServerTime.nanosOfThisThread();
      ViewWork.Result result = work.step(changes, streamTime);
      ofRows.hold(result.bytes());
      return new Step(this, result, ServerTime.nanosOfThisThread() - before);
    });
  }

  private boolean paysPerChange() {
    return view.way() instanceof Way.ByRow
        || differences().filter(Differences::expectsCheapRounds).isPresent();
  }

  /** Whether waiting would hold up the stream, or save nothing because a query is full. */
  private boolean hasBacklog() {
    return isFull()
        || (view.way() instanceof Way.ByRow && waiting.keys().size() >= ViewQueries.MAX_IDS)
        || (view.way() instanceof Way.ByDifferences && waiting.keys().size() >= BACKLOG_OF_TOTALS);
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
    ofRows.hold(0);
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

  /**
   * @param frontier all events before it were added
   */
  void noteFrontier(long frontier) {
    if (frontier != ClusterTime.NONE) {
      differences()
          .ifPresent(
              it -> it.noteApplied(ClusterTime.before(KeyChanges.earlier(openSince(), frontier))));
    }
  }

  @Override
  public void close() {
    memory.close();
    ofRows.close();
  }
}
