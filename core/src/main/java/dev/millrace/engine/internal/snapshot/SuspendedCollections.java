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
 * The collections that the target leaves out because their tables reject writes ({@link
 * dev.millrace.sink.Sink#suspended}). Each is pending again, and its snapshot waits. After a pause,
 * which doubles with every rejection, the snapshot begins: that is the trial, and where it
 * completes, nothing is missing any more.
 *
 * <p>What the target says holds for the parcels that are durable. So it is read when a parcel is
 * acknowledged, and is no news of a collection whose copy began or ended in a parcel after that.
 * Belongs to the delivering thread.
 */
final class SuspendedCollections {
  private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(5);
  private static final long LONGEST_PAUSE = TimeUnit.MINUTES.toNanos(5);

  private final SnapshotRules rules;
  private final SnapshotProgress ledger;
  private final Watermarks watermarks;
  private final SinkTraits sink;
  private final LongSupplier nanoClock;
  private final Map<Namespace, State> states = new TreeMap<>();

  /** As of the newest acknowledged parcel. */
  private Map<Namespace, String> reported;

  /** The revision of the copy's state in that parcel's checkpoint. */
  private long revision;

  /** All that were reported since the last turn: commit points did not count meanwhile. */
  private final Set<Namespace> news = new HashSet<>();

  /** A start tries at once: a person may have mended the table and restarted. */
  private boolean starting = true;

  /** Where a collection stands that was suspended. */
  private sealed interface State {
    long pause();
  }

  /**
   * Its snapshot waits.
   *
   * @param until by the clock
   * @param behind the time of the newest change that can be in its table: a sweep must reach it
   */
  private record Waiting(long pause, long until, long behind) implements State {}

  /** Its snapshot begins, or is under way. */
  private record Trying(long pause) implements State {}

  /** Its snapshot is complete; if it is suspended soon after, the pause goes on growing. */
  private record Recovered(long pause, long since) implements State {}

  SuspendedCollections(
      SnapshotRules rules,
      SnapshotProgress ledger,
      Watermarks watermarks,
      SinkTraits sink,
      LongSupplier nanoClock) {
    this.rules = rules;
    this.ledger = ledger;
    this.watermarks = watermarks;
    this.sink = sink;
    this.nanoClock = nanoClock;
    this.reported = sink.suspended();
    this.revision = ledger.revision();
    this.news.addAll(reported.keySet());
  }

  /**
   * A parcel is durable, and no other is under way.
   *
   * @param copyRevision of its checkpoint
   */
  void acknowledged(long copyRevision) {
    reported = sink.suspended();
    revision = copyRevision;
    news.addAll(reported.keySet());
    ledger.acknowledged(copyRevision);
  }

  /** Has what was suspended copied again, once its pause is over. Between changes only. */
  void turn(SnapshotCatalog catalog) {
    if (news.isEmpty() && states.isEmpty()) {
      starting = false;
      return;
    }
    news.forEach(catalog::leftOut);
    news.clear();
    long now = nanoClock.getAsLong();
    for (Namespace name : reported.keySet()) {
      if (isKnown(name) && catalog.concerns(name)) {
        rejected(name, catalog, now);
      }
    }
    Map<Namespace, State> next = new HashMap<>();
    states.forEach((name, state) -> next.put(name, after(name, state, now)));
    states.putAll(next);
    states.values().removeIf(state -> isForgotten(state, now));
    starting = false;
  }

  /** Whether what the target reports of a collection is newer than what began or ended its copy. */
  private boolean isKnown(Namespace name) {
    return ledger.redefinedAt(name) <= revision;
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
    boolean isLeftOut = reported.containsKey(name) || !isKnown(name);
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

  /** Whether the sweep of a copy that begins now finds every row that was deleted meanwhile. */
  private boolean isPassed(Waiting waiting) {
    long since = ClusterTime.before(rules.readFrom(watermarks));
    return watermarks.isAnchored() && !ClusterTime.isAfter(waiting.behind(), since);
  }

  private boolean isPending(Namespace name) {
    CollectionSnapshot it = ledger.find(name);
    return it != null && it.copy().isPending();
  }

  private static boolean isForgotten(State state, long now) {
    return state instanceof Recovered recovered && now - recovered.since() > recovered.pause();
  }

  /** Has it tried without a further pause, as a person asks for it. */
  void tryNow(Namespace name) {
    if (states.get(name) instanceof Waiting waiting) {
      states.put(name, new Waiting(waiting.pause(), nanoClock.getAsLong(), waiting.behind()));
    }
  }

  /** Whether its snapshot must not begin yet. */
  boolean isWaiting(Namespace name) {
    return states.get(name) instanceof Waiting;
  }

  /** Whether only the stream's coming on is waited for. */
  boolean waitsForStream() {
    long now = nanoClock.getAsLong();
    for (State state : states.values()) {
      if (state instanceof Waiting waiting && isOver(waiting, now) && !isPassed(waiting)) {
        return true;
      }
    }
    return false;
  }

  /** Why the target leaves a collection out, and what mends that; empty where it does not. */
  String reason(Namespace name) {
    return reported.getOrDefault(name, "");
  }
}
