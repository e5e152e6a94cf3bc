package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Schedules new snapshots for the collections that a {@link dev.millrace.sink.SuspendingSink}
 * skips. Each snapshot tests whether the table accepts writes again. The pause before it doubles
 * with every rejection.
 *
 * <p>The target's report describes acknowledged batches only. So it is ignored for a collection
 * whose snapshot began or ended in a later batch.
 */
final class SuspendedCollections {
  private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(5);
  private static final long LONGEST_PAUSE = TimeUnit.MINUTES.toNanos(5);

  private final SnapshotRules rules;
  private final SnapshotProgress progress;
  private final Watermarks watermarks;
  private final SinkTraits sink;
  private final LongSupplier nanoClock;
  private final Map<Namespace, State> states = new TreeMap<>();

  /** The suspended collections and the reasons, as of the last acknowledged batch. */
  private Map<Namespace, String> reported;

  /** The revision of the snapshot progress in that batch. */
  private long revision;

  /** The collections reported since the last {@link #advance}. They invalidate the commit point. */
  private final Set<Namespace> newlyReported = new HashSet<>();

  /** A start tries at once, because an operator may have repaired the table. */
  private boolean starting = true;

  private sealed interface State {
    long pause();
  }

  /**
   * The snapshot has not begun.
   *
   * @param until the end of the pause, in nanoseconds
   * @param behind the cluster time of the table's newest possible row, which the sweep must reach
   */
  private record Waiting(long pause, long until, long behind) implements State {}

  /** The snapshot is starting or running. */
  private record Trying(long pause) implements State {}

  /** The snapshot is complete. If another suspension follows soon, the pause keeps growing. */
  private record Recovered(long pause, long since) implements State {}

  SuspendedCollections(
      SnapshotRules rules,
      SnapshotProgress progress,
      Watermarks watermarks,
      SinkTraits sink,
      LongSupplier nanoClock) {
    this.rules = rules;
    this.progress = progress;
    this.watermarks = watermarks;
    this.sink = sink;
    this.nanoClock = nanoClock;
    this.reported = sink.suspended();
    this.revision = progress.revision();
    this.newlyReported.addAll(reported.keySet());
  }

  /** Reads the target's report after a batch was stored. No other batch may be in flight. */
  void acknowledged(long copyRevision) {
    reported = sink.suspended();
    revision = copyRevision;
    newlyReported.addAll(reported.keySet());
    progress.acknowledged(copyRevision);
  }

  /** Releases the snapshots whose pause is over. Call it only between changes. */
  void advance(SnapshotCatalog catalog) {
    if (newlyReported.isEmpty() && states.isEmpty()) {
      starting = false;
      return;
    }
    newlyReported.forEach(catalog::leftOut);
    newlyReported.clear();
    long now = nanoClock.getAsLong();
    for (Namespace name : reported.keySet()) {
      if (isReportCurrent(name) && catalog.concerns(name)) {
        rejected(name, catalog, now);
      }
    }
    Map<Namespace, State> next = new HashMap<>();
    states.forEach((name, state) -> next.put(name, after(name, state, now)));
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

  private void rejected(Namespace name, SnapshotCatalog catalog, long now) {
    State state = states.get(name);
    if (state instanceof Trying && catalog.isToBegin(name)) {
      return;
    }
    if (!(state instanceof Waiting)) {
      long pause = state == null ? FIRST_PAUSE : Math.min(LONGEST_PAUSE, 2 * state.pause());
      long until = starting ? now : now + pause;
      states.put(name, new Waiting(pause, until, watermarks.frontier()));
    }
    catalog.suspend(name);
  }

  private State after(Namespace name, State state, long now) {
    boolean isLeftOut = reported.containsKey(name) || !isReportCurrent(name);
    return switch (state) {
      case Waiting waiting when !isLeftOut || (isOver(waiting, now) && isPassed(waiting)) ->
          new Trying(waiting.pause());
      case Trying trying when !isLeftOut && !isPending(name) -> new Recovered(trying.pause(), now);
      default -> state;
    };
  }

  private static boolean isOver(Waiting waiting, long now) {
    return now - waiting.until() >= 0;
  }

  /** Whether the sweep of a snapshot that begins now would reach every stale row. */
  private boolean isPassed(Waiting waiting) {
    long since = ClusterTime.before(rules.readFrom(watermarks));
    return watermarks.isAnchored() && !ClusterTime.isAfter(waiting.behind(), since);
  }

  private boolean isPending(Namespace name) {
    CollectionSnapshot it = progress.find(name);
    return it != null && it.copy().isPending();
  }

  private static boolean isForgotten(State state, long now) {
    return state instanceof Recovered recovered && now - recovered.since() > recovered.pause();
  }

  /** Ends the pause, on an operator's request. */
  void tryNow(Namespace name) {
    if (states.get(name) instanceof Waiting waiting) {
      states.put(name, new Waiting(waiting.pause(), nanoClock.getAsLong(), waiting.behind()));
    }
  }

  /** Whether the collection's snapshot must not begin yet. */
  boolean isWaiting(Namespace name) {
    return states.get(name) instanceof Waiting;
  }

  /** Whether a snapshot waits only for the stream to advance. */
  boolean waitsForStream() {
    long now = nanoClock.getAsLong();
    for (State state : states.values()) {
      if (state instanceof Waiting waiting && isOver(waiting, now) && !isPassed(waiting)) {
        return true;
      }
    }
    return false;
  }

  /** The cause of a suspension and its remedy; empty if the collection is not suspended. */
  String reason(Namespace name) {
    return reported.getOrDefault(name, "");
  }
}
