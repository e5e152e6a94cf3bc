package dev.millrace.engine.snapshot;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.Recovery.Gap;
import dev.millrace.sink.internal.Bookmark;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the repair of the collections that a sink has {@linkplain
 * dev.millrace.sink.parts.Suspending suspended}. If the target has a valid {@link Bookmark}, {@link
 * CatchUp} delivers the missed changes. Otherwise the collection gets a new snapshot. Only such a
 * repair shows whether the table accepts writes again. Each time that it does not, the pause before
 * the next repair doubles.
 *
 * <p>The target's report, its list of suspended collections, describes acknowledged batches only.
 * So it is ignored for a collection whose snapshot began or ended in a later batch.
 *
 * <p>After a start, the pipeline asks MongoDB for its current time, because no row that an earlier
 * process wrote can be newer than that. {@code watermarks.isAnchored()} is true once that answer
 * has arrived.
 */
final class SuspendedCollections {
  private static final Logger LOG = LoggerFactory.getLogger(SuspendedCollections.class);
  private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(5);
  private static final long LONGEST_PAUSE = TimeUnit.MINUTES.toNanos(5);

  private final SnapshotRules rules;
  private final SnapshotProgress progress;
  private final Watermarks watermarks;
  private final SinkFacts sink;
  private final LongSupplier nanoClock;
  private final Map<Namespace, State> states = new TreeMap<>();

  /** The suspended collections and the reasons, as of the last acknowledged batch. */
  private Map<Namespace, Reason> reportedReasons;

  private Map<Namespace, String> bookmarks;

  /** The revision of the snapshot progress that last recorded missed changes of a collection. */
  private long gapRevision;

  /** The revision of the snapshot progress in the last acknowledged batch. */
  private long revision;

  /** The collections reported since the last {@link #advance}. They invalidate the commit point. */
  private final Set<Namespace> newlyReported = new HashSet<>();

  /**
   * True until the first {@code advance} has ended. Collections that are already suspended when the
   * pipeline starts are repaired without a pause, because an operator may have fixed their tables.
   */
  private boolean starting = true;

  private boolean mayCatchUp = true;

  private sealed interface State {
    /** The length of the pause before the latest repair, in nanoseconds. */
    long pause();
  }

  /**
   * The repair has not begun.
   *
   * @param until the end of the pause, in nanoseconds
   * @param newestRowTime no row of the table was written later than this cluster time. A snapshot
   *     must begin after it, or its sweep could leave stale rows
   */
  private record Waiting(long pause, long until, long newestRowTime) implements State {}

  /** The batch with this revision ends the suspension, so that the collection can catch up. */
  private record Resuming(long pause, long revision) implements State {}

  /** The repair is starting or running. */
  private record Trying(long pause) implements State {}

  /** The repair is complete. If another suspension follows soon, the pause keeps growing. */
  private record Recovered(long pause, long since) implements State {}

  SuspendedCollections(
      SnapshotRules rules,
      SnapshotProgress progress,
      Watermarks watermarks,
      SinkFacts sink,
      LongSupplier nanoClock) {
    this.rules = rules;
    this.progress = progress;
    this.watermarks = watermarks;
    this.sink = sink;
    this.nanoClock = nanoClock;
    this.reportedReasons = sink.suspended();
    this.bookmarks = sink.bookmarks();
    this.revision = progress.revision();
    this.newlyReported.addAll(reportedReasons.keySet());
  }

  /** Makes every repair take a snapshot, for a source that cannot read missed changes again. */
  void repairBySnapshots() {
    mayCatchUp = false;
  }

  /** Reads the target's report after a batch was stored. No other batch may be in flight. */
  void acknowledged(long copyRevision) {
    reportedReasons = sink.suspended();
    bookmarks = reportedReasons.isEmpty() ? Map.of() : sink.bookmarks();
    revision = copyRevision;
    newlyReported.addAll(reportedReasons.keySet());
    progress.acknowledged(copyRevision);
  }

  /**
   * Returns up to which time each table is complete after the batch that was just {@link
   * #acknowledged}.
   */
  Freshness timesAfter(Checkpoint stored) {
    return progress.stored().after(stored, reportedReasons.keySet(), bookmarks);
  }

  /**
   * Records new suspensions, and lets the repairs begin whose pause is over. Do not call it while a
   * change is being added to a batch.
   */
  void advance(SnapshotCatalog catalog, DurableState durable) {
    if (newlyReported.isEmpty() && states.isEmpty()) {
      starting = false;
      return;
    }
    newlyReported.forEach(catalog::onChangesSkipped);
    newlyReported.clear();
    long now = nanoClock.getAsLong();
    for (Namespace name : reportedReasons.keySet()) {
      if (isReportCurrent(name) && catalog.isReplicated(name)) {
        scheduleRepair(name, catalog, now);
      }
    }
    Map<Namespace, State> next = new HashMap<>();
    states.forEach((name, state) -> next.put(name, nextState(name, state, now, durable)));
    states.putAll(next);
    states.values().removeIf(state -> isForgotten(state, now));
    starting = false;
  }

  /**
   * Whether the target's report is newer than the last start or end of the collection's snapshot.
   */
  private boolean isReportCurrent(Namespace name) {
    return progress.redefinedAt(name) <= revision;
  }

  private void scheduleRepair(Namespace name, SnapshotCatalog catalog, long now) {
    State state = states.get(name);
    if (state instanceof Trying && catalog.awaitsSnapshotStart(name)) {
      return;
    }
    if (state instanceof Resuming resuming
        && revision < resuming.revision()
        && progress.gap(name) != null) {
      return;
    }
    if (!(state instanceof Waiting)) {
      long pause = state == null ? FIRST_PAUSE : Math.min(LONGEST_PAUSE, 2 * state.pause());
      long until = starting ? now : now + pause;
      states.put(name, new Waiting(pause, until, watermarks.frontier()));
    }
    CollectionSnapshot it = progress.find(name);
    Gap gap = it == null ? null : reportedGap(name, it.copy());
    if (it == null || gap == null) {
      catalog.suspend(name);
      // The target skips the changes, so the time up to which the table is complete must not grow.
      progress.keepStoredTime(name);
    } else if (!gap.equals(progress.gap(name))) {
      progress.become(name, it.copy().behind(gap));
      gapRevision = progress.revision();
    }
  }

  /**
   * Returns the gap of a suspended collection: its UUID, and the position after which it has missed
   * changes. Returns null if it needs a snapshot instead.
   */
  private @Nullable Gap reportedGap(Namespace name, CollectionCopy copy) {
    Gap knownGap = copy.recovery().gap();
    UUID uuid = knownGap == null ? copy.uuid() : knownGap.uuid();
    if (!mayCatchUp || uuid == null || (knownGap == null && copy.isPending())) {
      return null;
    }
    // A bookmark is valid only if it belongs to the collection's latest snapshot.
    return Bookmark.parse(bookmarks.getOrDefault(name, Bookmark.NONE))
        .filter(it -> it.generation().equals(copy.generation().id()))
        .map(it -> new Gap(uuid, it.position()))
        .orElse(null);
  }

  private State nextState(Namespace name, State state, long now, DurableState durable) {
    boolean mayBeSuspended = reportedReasons.containsKey(name) || !isReportCurrent(name);
    return switch (state) {
      // End the suspension only after a stored checkpoint has the position to catch up from. The
      // target deletes its bookmark when the suspension ends, so a crash would otherwise lose that
      // position.
      case Waiting waiting when progress.gap(name) != null ->
          isPauseOver(waiting, now) && durable.copy().revision() >= gapRevision
              ? resume(waiting)
              : state;
      case Waiting waiting
          when (!mayBeSuspended || isPauseOver(waiting, now)) && canSweepAllStaleRows(waiting) ->
          new Trying(waiting.pause());
      case Resuming resuming when !reportedReasons.containsKey(name) ->
          new Trying(resuming.pause());
      case Trying trying when !mayBeSuspended && !isPending(name) -> {
        LOG.info("the suspension of collection {} has ended", name);
        yield new Recovered(trying.pause(), now);
      }
      default -> state;
    };
  }

  private State resume(Waiting waiting) {
    // Raising the revision makes the engine send a batch, even an empty one.
    progress.changed();
    return new Resuming(waiting.pause(), progress.revision());
  }

  /** The collections whose suspension the next batch ends. */
  Set<Namespace> toResume() {
    Set<Namespace> names = new HashSet<>(progress.withGap());
    names.removeIf(name -> !(states.get(name) instanceof Resuming));
    return names;
  }

  /** Whether the target tries to write the changes of this collection, instead of skipping them. */
  boolean isResumed(Namespace name) {
    State state = states.get(name);
    return !reportedReasons.containsKey(name)
        && !(state instanceof Waiting || state instanceof Resuming);
  }

  /** Whether the target has written the collection's changes up to this revision. */
  boolean hasAccepted(Namespace name, long copyRevision) {
    return revision >= copyRevision && isResumed(name);
  }

  private static boolean isPauseOver(Waiting waiting, long now) {
    return now - waiting.until() >= 0;
  }

  /** Whether the sweep of a snapshot that begins now would reach every stale row. */
  private boolean canSweepAllStaleRows(Waiting waiting) {
    long since = ClusterTime.before(rules.readFrom(watermarks));
    return watermarks.isAnchored() && !ClusterTime.isAfter(waiting.newestRowTime(), since);
  }

  private boolean isPending(Namespace name) {
    CollectionSnapshot it = progress.find(name);
    return it != null && it.copy().isPending();
  }

  /** Whether the repair has held for so long that a new suspension gets the shortest pause. */
  private static boolean isForgotten(State state, long now) {
    return state instanceof Recovered recovered && now - recovered.since() > recovered.pause();
  }

  /** Ends the pause, because a snapshot was requested. */
  void tryNow(Namespace name) {
    if (states.get(name) instanceof Waiting waiting) {
      states.put(
          name, new Waiting(waiting.pause(), nanoClock.getAsLong(), waiting.newestRowTime()));
    } else if (progress.gap(name) != null) {
      states.put(name, new Waiting(FIRST_PAUSE, nanoClock.getAsLong(), watermarks.frontier()));
    }
  }

  /** Whether the collection's snapshot must not begin yet. */
  boolean isWaiting(Namespace name) {
    return states.get(name) instanceof Waiting || progress.gap(name) != null;
  }

  /** Whether a snapshot waits only for the stream to advance. */
  boolean waitsForStream() {
    long now = nanoClock.getAsLong();
    for (State state : states.values()) {
      if (state instanceof Waiting waiting
          && isPauseOver(waiting, now)
          && !canSweepAllStaleRows(waiting)) {
        return true;
      }
    }
    return false;
  }

  /** The cause of a suspension and its remedy; empty if the collection is not suspended. */
  Reason reason(Namespace name) {
    return reportedReasons.getOrDefault(name, Reason.NONE);
  }
}
