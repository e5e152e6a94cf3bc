package dev.millrace.engine.snapshot;

import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.engine.snapshot.ReplayStream.Page;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Recovery.Gap;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the changes that collections have missed while they were suspended. A collection with a
 * {@link Gap} gets its events only from the {@link ReplayStream}, until the replay reaches the
 * position of the pipeline's stream. If the gap cannot be read, the collection gets a snapshot.
 *
 * <p>The <em>replay</em> reads the gap from a second change stream, one <em>page</em> of events at
 * a time.
 *
 * <p>Each batch carries the revision of the snapshot progress, which includes the gaps. So the
 * revision shows how much of that progress the target has stored.
 */
final class CatchUp {
  private static final long RETRY_AFTER = TimeUnit.SECONDS.toNanos(5);
  private static final long STREAM_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int NEAR_SECONDS = 2;

  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final SnapshotCatalog catalog;
  private final ReadRequests reads;
  private final ReplayStream replayStream;
  private State state = new Closed();

  /**
   * Since when the replay has been within {@link #NEAR_SECONDS} of the pipeline's stream, in
   * nanoseconds; null if it is not.
   */
  private @Nullable Long nearSince;

  /** The revision of the snapshot progress after the last replayed event. */
  private long replayedRevision;

  private sealed interface State {}

  /** No replay is running. */
  private record Closed() implements State {}

  /** No page is being read. The next page may be requested from {@code untilNanos} on. */
  private record Idle(long untilNanos) implements State {}

  private record Reading() implements State {}

  private record Ready(Page page) implements State {}

  /** Reading the page that starts after this position has failed. */
  private record Failed(Position after, Failure failure) implements State {}

  CatchUp(
      SnapshotContext context,
      SnapshotCatalog catalog,
      ReadRequests reads,
      ReplayStream replayStream) {
    this.context = context;
    this.progress = context.progress();
    this.catalog = catalog;
    this.reads = reads;
    this.replayStream = replayStream;
  }

  /**
   * Takes the next step of the replay: requests a page, handles a failed read, or returns a page
   * that has arrived. Do not call it while a change is being emitted.
   *
   * @param streamAt the pipeline's stream was emitted up to here
   * @return the events to emit before that stream continues, or null
   */
  @Nullable Replay advance(Position streamAt) {
    if (state instanceof Closed && progress.withGap().isEmpty()) {
      return null;
    }
    long now = context.nanoClock().getAsLong();
    switch (state) {
      case Ready(Page page) -> {
        state = new Idle(now);
        return new Replay(page, streamAt);
      }
      case Failed failed -> recover(failed, now);
      case Reading reading -> {}
      case Idle idle when now - idle.untilNanos() < 0 -> {}
      case Idle idle -> requestPage(streamAt, now);
      case Closed closed -> requestPage(streamAt, now);
    }
    return null;
  }

  /**
   * Returns the start of the gap of each <em>resumed</em> collection: one that still has a gap, and
   * whose table the target tries to write again.
   */
  private Map<Namespace, Position> resumedGaps() {
    Map<Namespace, Position> resumed = new TreeMap<>();
    for (Namespace name : progress.withGap()) {
      if (context.suspended().isResumed(name)) {
        resumed.put(name, Objects.requireNonNull(progress.gap(name)).after());
      }
    }
    return resumed;
  }

  private void requestPage(Position streamAt, long now) {
    Map<Namespace, Position> resumed = resumedGaps();
    if (resumed.isEmpty()) {
      nearSince = null;
      if (!(state instanceof Closed)) {
        submit(() -> {
          replayStream.release();
          return new Closed();
        });
      }
      return;
    }
    Position after = Collections.min(resumed.values());
    long lagSeconds =
        ClusterTime.seconds(streamAt.clusterTime()) - ClusterTime.seconds(after.clusterTime());
    nearSince = lagSeconds > NEAR_SECONDS ? null : Objects.requireNonNullElse(nearSince, now);
    long maxBytes = context.memory().of(CollectionSnapshot.CHUNK_BYTES);
    submit(() -> read(resumed.keySet(), after, maxBytes));
  }

  private void submit(Supplier<State> work) {
    state = new Reading();
    reads.submit(
        new Request<>(source -> work.get(), next -> state = next, failure -> state = new Closed()));
  }

  /**
   * Reads a page of the replay. Runs on the reader's thread. It returns an error as {@link Failed},
   * because throwing it could stop the other collections too.
   */
  private State read(Set<Namespace> names, Position after, long maxBytes) {
    try {
      return new Ready(replayStream.read(names, after, maxBytes));
    } catch (MillraceException e) {
      replayStream.release();
      return new Failed(after, e.failure());
    }
  }

  private void recover(Failed failed, long now) {
    Failure failure = failed.failure();
    if (failure instanceof Failure.Transient) {
      Warning.of(
              failure.code(),
              "reading the missed changes of {} failed, and is retried: {}",
              resumedGaps().keySet(),
              failure.message())
          .about(resumedGaps().keySet())
          .log(CatchUp.class);
      state = new Idle(now + RETRY_AFTER);
      return;
    }
    state = new Idle(now);
    String reason =
        failure instanceof Failure.PositionLost
            ? "the oplog no longer has them"
            : "reading them failed: " + failure.message();
    resumedGaps()
        .forEach((name, after) -> {
          if (after.equals(failed.after())) {
            takeSnapshot(name, reason);
          }
        });
  }

  private void takeSnapshot(Namespace name, String reason) {
    Warning.of(
            "MR-SNAPSHOT-AGAIN",
            "a new snapshot replaces the remaining changes that {collection} missed while it was suspended, because {}",
            name,
            reason)
        .log(CatchUp.class);
    catalog.requestNewSnapshot(Objects.requireNonNull(progress.find(name)));
  }

  /**
   * Whether the pipeline's stream must pause, so that the replay can reach it. Under load, the
   * stream would otherwise stay just ahead for ever. It pauses only every other second, so a slow
   * replay cannot block it.
   */
  boolean holdsStream() {
    Long since = nearSince;
    return since != null
        && state instanceof Reading
        && (context.nanoClock().getAsLong() - since) / STREAM_PAUSE_NANOS % 2 == 0;
  }

  /**
   * Whether the replay has almost reached the pipeline's stream. To get there, it needs a further
   * oplog entry, so the engine must cause a write if the source is idle.
   */
  boolean waitsForStream() {
    return nearSince != null;
  }

  /** The events of one page, while the pipeline's stream stands at one position. */
  final class Replay {
    private final Iterator<Change.Streamed> events;
    private final Position streamAt;

    /** The end of the page, or {@code streamAt} if that is earlier. No later event is emitted. */
    private final Position end;

    private final Map<Namespace, Position> gaps = resumedGaps();

    private Replay(Page page, Position streamAt) {
      this.events = page.events().iterator();
      this.streamAt = streamAt;
      this.end = Collections.min(List.of(page.through(), streamAt));
      // Leave out collections that were resumed, or whose gap was moved to an earlier start, while
      // the page was being read. The page may lack some of their events.
      gaps.keySet().retainAll(page.collections());
      gaps.values().removeIf(after -> after.compareTo(page.after()) < 0);
    }

    /** Returns the next event to emit, or null after the last one. */
    Change.@Nullable Streamed next() {
      while (events.hasNext()) {
        Change.Streamed event = events.next();
        Position position = event.event().position();
        if (position.compareTo(end) > 0) {
          break;
        }
        if (!(event instanceof Change.OnDocument)) {
          abandonGapsAffectedBy(event, position);
        } else if (isMissed(event.namespace(), position)) {
          return event;
        }
      }
      gaps.keySet().forEach(this::narrowOrCloseGap);
      return null;
    }

    private boolean isMissed(Namespace name, Position position) {
      Position after = gaps.get(name);
      return after != null && position.compareTo(after) > 0;
    }

    /** Stops replaying this page for each collection that the event creates, drops or renames. */
    private void abandonGapsAffectedBy(Change.Streamed event, Position position) {
      for (Namespace name : List.copyOf(gaps.keySet())) {
        if (isMissed(name, position) && DocumentRefreshes.isAbout(event, name)) {
          gaps.remove(name);
          if (context.suspended().hasAccepted(name, replayedRevision)) {
            takeSnapshot(name, "it was created, dropped or renamed meanwhile");
          } else {
            // The collection was created, dropped or renamed here, so it needs a snapshot. Delay
            // that until the table has accepted the events replayed so far: their documents are no
            // longer in this collection, so a snapshot could not deliver them.
            state = new Idle(context.nanoClock().getAsLong() + RETRY_AFTER);
          }
        }
      }
    }

    /** Confirms that an event is in the batch. */
    void taken(Change.Streamed event) {
      progress.narrowGap(event.namespace(), event.event().position());
      replayedRevision = progress.revision();
    }

    /**
     * Marks the collection as caught up if this page has reached the pipeline's stream. Otherwise
     * it moves the start of the gap to the end of the page.
     */
    private void narrowOrCloseGap(Namespace name) {
      if (end.equals(streamAt)) {
        progress.become(name, Objects.requireNonNull(progress.find(name)).copy().caughtUp());
      } else if (isMissed(name, end)) {
        progress.narrowGap(name, end);
      }
    }
  }
}
