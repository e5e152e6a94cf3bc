package dev.millrace.engine.snapshot;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Event;
import dev.millrace.model.internal.Exactness;
import dev.millrace.source.internal.exact.DocumentTimes;
import java.util.Objects;

/**
 * Finds the <em>exact</em> points of the change stream: those at which the target, after applying
 * all emitted changes, is in a state that the source really had. At such a point, no transaction is
 * incomplete, and no emitted document was looked up as of a time after that point. "Exact commits"
 * in engine/DESIGN.md explains why that suffices.
 *
 * <p>The source looks up the full document for each update event, possibly as of a later time. For
 * example, if the document for an update at time 5 is read as of time 8, no point is exact until
 * all events up to time 8 were emitted.
 */
final class ExactPoints {
  private final DocumentTimes lookupTimes;

  /** A cluster time that no emitted event or looked-up document is newer than. */
  private long newest;

  /**
   * Whether all events up to {@link #newest} are known to be emitted, even if the frontier has not
   * passed that time. An event outside a transaction shares its time with no other.
   */
  private boolean isNewestComplete;

  /**
   * Whether the source has already read the events up to {@code newest}, and they are few enough to
   * join the current batch.
   */
  private boolean isNewestNear;

  /** The cluster time of the last emitted event. */
  private long lastEventTime = ClusterTime.NONE;

  ExactPoints(DocumentTimes lookupTimes, Checkpoint start) {
    Exactness stored = Objects.requireNonNull(start.exactness());
    this.lookupTimes = lookupTimes;
    this.newest = stored.newest();
    this.isNewestComplete = stored.isExact();
  }

  /**
   * Records an emitted event. Call it before the source decodes the next event, whose lookup could
   * advance {@link DocumentTimes#newest}.
   */
  void emitted(Event event) {
    lastEventTime = event.clusterTime();
    newest =
        ClusterTime.later(newest, ClusterTime.later(lookupTimes.newest(), event.clusterTime()));
    isNewestComplete = newest == event.clusterTime() && !event.inTransaction();
    isNewestNear = newest == lookupTimes.newest() && lookupTimes.isNewestNear();
  }

  /**
   * Records that {@link CatchUp} is about to emit the events that a collection missed while its
   * table rejected writes. Those events come with the present state of their documents, so no point
   * is exact until the stream has reached the present.
   */
  void beforeReplay() {
    lookupTimes.skipToPresent();
    newest = ClusterTime.later(newest, lookupTimes.newest());
    isNewestComplete = false;
    isNewestNear = false;
  }

  /**
   * Whether the next exact point is only a few events away, and the source has already read them.
   *
   * @param frontier all events before this cluster time were emitted
   */
  boolean isNear(long frontier) {
    // A frontier that equals the newest time covers only earlier events, so the event of that very
    // time may still be in the next reply.
    return !isExact(frontier)
        && isNewestNear
        && (ClusterTime.isAfter(newest, frontier) || lastEventTime != newest);
  }

  long newest() {
    return newest;
  }

  Exactness state(long frontier) {
    return new Exactness(newest, isExact(frontier));
  }

  private boolean isExact(long frontier) {
    return isNewestComplete || ClusterTime.isAfter(frontier, newest);
  }
}
