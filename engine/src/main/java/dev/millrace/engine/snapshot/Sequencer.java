package dev.millrace.engine.snapshot;

import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Landmark;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.ViewChanges;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.internal.exact.DocumentTimes;
import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges stream events, snapshot rows and {@link Announcements} into one order, and provides the
 * checkpoint for each point in it. Changes come in <em>runs</em>, such as the events of one reply
 * of the stream, or the rows of one chunk. Each run is finished before the next begins.
 *
 * <p>{@link #next} returns a change, and {@link #taken} confirms that it is in the batch: the
 * change is then emitted. After an announcement or, if snapshots are enabled, an event about a
 * whole collection, {@link #next} returns null until {@link #checkpoint} is called. So the batch
 * ends there, and a restart resumes exactly after it.
 *
 * <p>Note that the type {@code Batch} is one reply of the stream, while "the batch" in these
 * comments is the one that is being filled for the target.
 */
public final class Sequencer {
  /**
   * Transactions over several shards can overlap endlessly. Once their events span this many
   * seconds of cluster time, the batch ends anyway, because snapshots and operators' requests would
   * otherwise never get their turn.
   */
  private static final int MAX_OVERLAP_SECONDS = 4;

  private final StreamInput queue;
  private final SnapshotCoordinator coordinator;
  private final Snapshotter snapshotter;
  private final HeldCollections held;
  private final DocumentRefreshes refreshes;
  private final SnapshotProgress progress;
  private final CommitPoints commits;

  /** Holds the frontier, and the cluster time of the newest emitted event. */
  private final Watermarks watermarks;

  private final Announcements announcements;

  /** Decides which drops and renames the target must not get, so that their rows stay. */
  private final KeptRows keptRows;

  /** Tracks whether checkpoints are exact; null unless {@code trackExactness} was called. */
  private @Nullable ExactPoints exactPoints;

  /** Supplies the other fields of each checkpoint, besides position and snapshot progress. */
  private Checkpoint baseCheckpoint;

  /** All events up to this position were emitted. */
  private Position emittedThrough;

  /** The cluster time up to which all events were emitted. */
  private long covered;

  /** The cluster time of the last decoded event of the stream, which may not be emitted yet. */
  private long lastDecodedTime = ClusterTime.NONE;

  /** The newest emitted event that {@link #emittedThrough} does not include yet. */
  private Change.@Nullable Streamed last;

  /** The run of changes that is being emitted; null between two runs. */
  private @Nullable Run run;

  /** Whether {@link #next} returns null until {@link #checkpoint} is called. */
  private boolean batchMustEnd;

  /** The cluster time at which the open transactions end; {@link ClusterTime#NONE} without any. */
  private long transactionEnd = ClusterTime.NONE;

  /** The time of the first event of the open transactions. */
  private long transactionBegan;

  /** Whether no change of the current reply of the stream was decoded yet. */
  private boolean runIsNew;

  /** Whether a chunk that is ready goes before the next reply of the stream. */
  private boolean chunkIsNext;

  /** Bytes of the stream since the last chunk. */
  private long bytesSinceChunk;

  /** The change that {@link #next} returned, until it is taken. */
  private @Nullable Change offered;

  /** An event that waits for the announcements that must precede it. */
  private Change.@Nullable Streamed deferred;

  private sealed interface Run {}

  private record StreamRun(
      Batch batch, Iterator<Change.Streamed> changes, Iterator<Change.Renewed> viewRows)
      implements Run {}

  /** Documents that were read again on request, to repair their rows. */
  private record RefreshRun(DocumentRefresh refresh, Iterator<Change.Renewed> changes)
      implements Run {}

  /** Events that collections missed while suspended, read from a second change stream. */
  private record ReplayRun(CatchUp.Replay replay) implements Run {}

  private static final class ChunkRun implements Run {
    final ChunkWindow window;
    final ChunkRows rows;

    /** The emitted rows that the snapshot progress has not counted yet. */
    int uncounted;

    /** The last emitted row; null once the snapshot progress has recorded its {@code _id}. */
    Change.@Nullable Read unrecorded;

    ChunkRun(ChunkWindow window, ChunkRows rows) {
      this.window = window;
      this.rows = rows;
    }
  }

  /**
   * @param operations the kinds of events that the target gets. This class applies the filter to
   *     events about whole collections; the source has already applied it to events about documents
   */
  public Sequencer(
      Checkpoint start,
      StreamInput queue,
      SnapshotCoordinator coordinator,
      Set<Operation> operations) {
    this.queue = queue;
    this.coordinator = coordinator;
    this.snapshotter = coordinator.snapshotter();
    this.held = coordinator.held();
    this.refreshes = coordinator.requests().refreshes();
    this.commits = coordinator.commits();
    this.progress = coordinator.context().progress();
    this.watermarks = coordinator.context().watermarks();
    this.announcements = coordinator.context().announcements();
    this.keptRows = new KeptRows(operations, false);
    this.baseCheckpoint = start;
    this.emittedThrough = start.position();
    this.covered = ClusterTime.before(start.position().clusterTime());
  }

  /** Makes checkpoints show whether they are exact. Call it before the first change. */
  public void trackExactness(DocumentTimes times) {
    exactPoints = new ExactPoints(times, baseCheckpoint);
    commits.delivered(exactPoints.newest());
  }

  /**
   * Returns the next change, and the same one again until it is {@link #taken}. Returns null if no
   * change waits or the batch must end.
   *
   * @param mayWait false to return null instead of waiting while the source looks up the documents
   *     for the updates in the stream's next reply
   * @throws dev.millrace.model.MillraceException if the next change cannot be read, or the pipeline
   *     must restart; earlier changes stay valid
   */
  public @Nullable Change next(boolean mayWait) {
    while (offered == null && !batchMustEnd) {
      Change.Streamed event = deferred;
      Run current = run;
      if (!announcements.isEmpty()) {
        offered = announcements.next();
      } else if (event != null) {
        deferred = null;
        offered = nextDeferred(event);
      } else if (current instanceof ChunkRun chunk) {
        offered = nextRow(chunk);
      } else if (current instanceof ReplayRun replayRun) {
        offered = nextMissed(replayRun);
      } else if (current instanceof RefreshRun refreshRun) {
        offered = nextRefreshed(refreshRun);
      } else if (current instanceof StreamRun batch
          && runIsNew
          && !mayWait
          && !batch.batch().isReady()) {
        return null;
      } else if (current instanceof StreamRun batch && batch.changes().hasNext()) {
        runIsNew = false;
        offered = nextEvent(batch.changes().next());
      } else if (current instanceof StreamRun batch && batch.viewRows().hasNext()) {
        Change.Renewed row = batch.viewRows().next();
        offered = held.admit(row) ? row : null;
      } else if (!beginNext()) {
        return null;
      }
    }
    return offered;
  }

  private @Nullable Change nextRow(ChunkRun chunk) {
    Change.Read row = chunk.rows.next();
    if (row == null) {
      run = null;
      snapshotter.ended(chunk.window, chunk.rows, chunk.uncounted);
    } else if (!held.admit(row)) {
      // The hold has cancelled the snapshot, and with it the rest of this chunk.
      run = null;
      return null;
    }
    return row;
  }

  private @Nullable Change nextRefreshed(RefreshRun refreshRun) {
    if (refreshRun.changes().hasNext()) {
      Change.Renewed change = refreshRun.changes().next();
      return held.admit(change) ? change : null;
    }
    run = null;
    refreshes.emitted(refreshRun.refresh());
    return null;
  }

  private @Nullable Change nextMissed(ReplayRun replayRun) {
    Change.Streamed event = replayRun.replay().next();
    // A hold ends the gap of its collection. The next page repeats the other events of this one.
    if (event == null || (event instanceof Change.OnDocument it && !held.admit(it))) {
      run = null;
      return null;
    }
    return event;
  }

  private @Nullable Change nextEvent(Change.Streamed event) {
    lastDecodedTime = event.event().clusterTime();
    if (event instanceof Change.OnDocument onDocument) {
      if (!snapshotter.filters().admit(event) || !held.admit(onDocument)) {
        taken(event);
        return null;
      }
      if (progress.gap(event.namespace()) == null) {
        return event;
      }
      // Skip the event: its collection still lacks changes that it missed while suspended. CatchUp
      // reads the event again, and delivers it after the missed changes.
      taken(event);
      return null;
    }
    snapshotter.beforeEvent(event);
    // Queued markers must precede this event, even if the target does not get the event itself.
    deferred = event;
    return null;
  }

  private @Nullable Change nextDeferred(Change.Streamed event) {
    boolean getsNoTable =
        event instanceof Change.Created created
            && created.contents() == Change.Created.Contents.NOT_REPLICATED;
    // Skip the create event of a collection that is still catching up on the changes that it missed
    // while suspended. The collection gets a new snapshot afterwards.
    boolean overtakesGap =
        event instanceof Change.Created && progress.gap(event.namespace()) != null;
    if (getsNoTable || overtakesGap || !keptRows.delivers(event.event())) {

      taken(event);
      return null;
    }
    // If the settings require it, tell the target to keep the rows that the new name already has.
    return event instanceof Change.Renamed renamed && keptRows.ofReplacedCollections()
        ? new Change.Renamed(renamed.event(), renamed.to(), true)
        : event;
  }

  /**
   * Chooses the next run, and returns false if there is none. The stream has priority, to keep its
   * latency low. After a chunk's worth of events a chunk comes first, so that a busy stream does
   * not starve the snapshot.
   */
  private boolean beginNext() {
    if (run instanceof StreamRun ended) {
      run = null;
      advancePastReply(ended.batch());
      if (!announcements.isEmpty()) {
        // A view needs a snapshot. First emit the marker that declares the commit point invalid.
        return true;
      }
    }
    if (isInsideTransaction()) {
      if (ClusterTime.seconds(watermarks.emitted()) - ClusterTime.seconds(transactionBegan)
          < MAX_OVERLAP_SECONDS) {
        return beginStreamRun();
      }
      transactionEnd = ClusterTime.NONE;
      chunkIsNext = true;
      batchMustEnd = true;
    }
    if (isInsideLookup()) {
      return beginStreamRun();
    }
    coordinator.advance(covered());
    if (!announcements.isEmpty()) {
      return true;
    }
    DocumentRefresh refresh = refreshes.ready();
    if (refresh != null) {
      run =
          new RefreshRun(
              refresh,
              refreshes.takeChanges(refresh).stream()
                  .filter(coordinator.context().removals()::allows)
                  .iterator());
      return true;
    }
    CatchUp.Replay replay = coordinator.catchUp().advance(emittedThrough);
    if (replay != null) {
      if (exactPoints != null) {
        exactPoints.beforeReplay();
        commits.delivered(exactPoints.newest());
      }
      run = new ReplayRun(replay);
      return true;
    }
    ChunkWindow ready = chunkIsNext ? snapshotter.ready() : lastChunkOfView();
    chunkIsNext = false;
    if (ready == null && !coordinator.defersEvents() && beginStreamRun()) {
      return true;
    }
    if (ready == null) {
      ready = snapshotter.ready();
    }
    if (ready == null) {
      return false;
    }
    bytesSinceChunk = 0;
    run = new ChunkRun(ready, snapshotter.rowsOf(ready));
    return true;
  }

  /**
   * Returns a ready chunk that ends a view's snapshot, or null. It goes before the stream, whose
   * rows are differences from this chunk, and would mix with the table's former result.
   */
  private @Nullable ChunkWindow lastChunkOfView() {
    ChunkWindow ready = snapshotter.followsViews() ? snapshotter.ready() : null;
    return ready != null && isLastChunk(ready) ? ready : null;
  }

  private boolean beginStreamRun() {
    Batch batch = queue.poll();
    if (batch == null) {
      return false;
    }
    run = new StreamRun(batch, batch.changes(), beginViewChanges(batch.ofViews()));
    runIsNew = true;
    bytesSinceChunk += batch.bytes();
    chunkIsNext =
        bytesSinceChunk >= coordinator.context().memory().of(CollectionSnapshot.CHUNK_BYTES);
    return true;
  }

  /**
   * Returns the changed rows of views in a reply of the stream. This does not advance the resume
   * position, because further replies may have more rows for the same events.
   */
  private Iterator<Change.Renewed> beginViewChanges(@Nullable ViewChanges changes) {
    if (changes == null) {
      return Collections.emptyIterator();
    }
    Landmark event = changes.lastEvent();
    if (event != null) {
      baseCheckpoint = baseCheckpoint.reaching(event);
      watermarks.emitted(event.time());
    }
    refreshes.beforeViewChanges(changes);
    return changes.rows().iterator();
  }

  /** Advances to the reply's own resume token, which is known only after its last event. */
  private void advancePastReply(Batch batch) {
    ViewChanges changes = batch.ofViews();
    if (changes != null) {
      snapshotter.afterViewRows(changes);
    }
    Position through = batch.through();
    if (through == null) {
      return;
    }
    advancePastLastEvent();
    emittedThrough = emittedThrough.orLater(through);
    long frontier = batch.frontier();
    watermarks.advanceFrontier(frontier);
    covered = ClusterTime.later(covered, ClusterTime.before(frontier));
  }

  /** Confirms that the change from {@link #next} is in the batch. */
  public void taken() {
    Change change = Objects.requireNonNull(offered);
    offered = null;
    switch (change) {
      // Unlike other announcements, that of an empty collection does not end the batch, because a
      // database can have thousands of them.
      case Change.Created empty when !announcements.isEmpty() -> announcements.taken();
      case Change.Dropped drop when !announcements.isEmpty() -> announcementTaken();
      case Change.Streamed event when run instanceof ReplayRun replayRun ->
          replayRun.replay().taken(event);
      case Change.Streamed event -> taken(event);
      case Change.Read row -> {
        ChunkRun chunk = (ChunkRun) Objects.requireNonNull(run);
        chunk.uncounted++;
        chunk.unrecorded = row;
        commits.delivered();
        if (!chunk.rows.hasMore()) {
          // That was the last row. Record the chunk as finished now, so that the checkpoint shows
          // this even if the batch ends here.
          nextRow(chunk);
        }
      }
      // Renewed is a document that was read again: the row of a view that an event has affected
      // (isFromStream), or a document that was requested for a repair.
      case Change.Renewed row when row.isFromStream() -> {
        commits.delivered(row.copiedAt());
        snapshotter.afterChange(row, row.copiedAt(), row.document() != null);
        refreshes.afterChange(row, row.copiedAt());
      }
      case Change.Renewed renewed -> commits.delivered();
      // These announce the start of a snapshot, its end, and a commit point.
      case Change.Reset reset -> announcementTaken();
      case Change.Swept swept -> announcementTaken();
      case Change.Committed point -> announcementTaken();
    }
  }

  /** Whether the change from {@link #next} is a marker, and so not from the stream. */
  public boolean isAnnouncing() {
    return !announcements.isEmpty();
  }

  private void announcementTaken() {
    announcements.taken();
    batchMustEnd = true;
  }

  private void taken(Change.Streamed event) {
    last = event;
    watermarks.emitted(event.event().clusterTime());
    commits.delivered(event.event().clusterTime());
    if (exactPoints != null) {
      exactPoints.emitted(event.event());
      // Request a commit point for the newest looked-up document, even if no event follows.
      commits.delivered(exactPoints.newest());
    }
    snapshotter.afterEvent(event);
    refreshes.afterEvent(event);
    batchMustEnd = progress.isActive() && !(event instanceof Change.OnDocument);
    if (isAfterTransaction(event)) {
      transactionBegan = event.event().clusterTime();
      transactionEnd = ClusterTime.NONE;
    }
    if (event.event().inTransaction() && run instanceof StreamRun stream) {
      transactionEnd =
          ClusterTime.later(transactionEnd, stream.batch().transactionEnd(event.event()));
    }
  }

  private boolean isAfterTransaction(Change.Streamed event) {
    return ClusterTime.isAfter(event.event().clusterTime(), transactionEnd);
  }

  /**
   * Whether more events of the current transaction may follow in this batch. If snapshots are
   * enabled, a transaction that creates a collection is split at that event.
   */
  public boolean isInsideTransaction() {
    return transactionEnd != ClusterTime.NONE
        && !batchMustEnd
        && ClusterTime.isAfter(transactionEnd, covered)
        && !(offered instanceof Change.Streamed next && isAfterTransaction(next));
  }

  /**
   * Whether the batch should take a few more events, so that its checkpoint is exact. That is so if
   * the document of an emitted update was looked up as of a later time, and the source has already
   * read the events up to that time.
   */
  public boolean isInsideLookup() {
    return exactPoints != null && !batchMustEnd && exactPoints.isNear(decodedFrontier());
  }

  /**
   * The frontier, advanced to an event that waits to be emitted. If that event begins the next
   * batch, only its time shows that this batch has the whole transaction before it.
   */
  private long decodedFrontier() {
    return ClusterTime.later(watermarks.frontier(), lastDecodedTime);
  }

  /**
   * Whether the batch has only a part of a view's new result, whose rest is ready: more rows of one
   * step or of the last chunk, or the sweep. A reader would see new rows beside those they replace.
   */
  public boolean isInsideView() {
    if (batchMustEnd || !snapshotter.followsViews()) {
      return false;
    }
    return announcements.next() instanceof Change.Swept
        || (run instanceof ChunkRun chunk && isLastChunk(chunk.window))
        || (run instanceof StreamRun stream && stream.viewRows().hasNext());
  }

  private static boolean isLastChunk(ChunkWindow window) {
    return Objects.requireNonNull(window.rows).complete();
  }

  /** Whether this change is the first event of a transaction. */
  public boolean beginsTransaction(Change change) {
    return change instanceof Change.Streamed event
        && event.event().inTransaction()
        && isAfterTransaction(event);
  }

  /**
   * Moves the resume position to the newest emitted event. That event also becomes the checkpoint's
   * landmark, which the next start looks for to detect a restore from a backup.
   */
  private void advancePastLastEvent() {
    Change.Streamed newest = last;
    if (newest != null) {
      last = null;
      baseCheckpoint = baseCheckpoint.reaching(Landmark.of(newest.event()));
      emittedThrough = emittedThrough.orLater(newest.event().position());
      covered = ClusterTime.later(covered, ClusterTime.before(newest.event().clusterTime()));
    }
  }

  /** Returns the checkpoint that covers all emitted changes, and lets {@link #next} continue. */
  public Checkpoint checkpoint() {
    batchMustEnd = false;
    advancePastLastEvent();
    if (run instanceof ChunkRun chunk && chunk.unrecorded != null) {
      // A chunk can span batches. A restart must not repeat the rows of this batch.
      snapshotter.emittedThrough(chunk.window, chunk.unrecorded.id(), chunk.uncounted);
      chunk.unrecorded = null;
      chunk.uncounted = 0;
    }
    baseCheckpoint = held.withFormerNames(baseCheckpoint);
    Checkpoint reached = baseCheckpoint.at(emittedThrough).with(progress.state());
    return exactPoints == null
        ? reached
        : reached.withExactness(exactPoints.state(decodedFrontier()));
  }

  /**
   * Whether the current batch should be sent without waiting for more changes: it must end here, or
   * the snapshot progress has changed since the checkpoint {@code sent}.
   */
  public boolean needsCheckpointAfter(Checkpoint sent) {
    return batchMustEnd || progress.revision() != sent.copy().revision();
  }

  /** Returns the cluster time up to which all events were emitted. */
  public long covered() {
    advancePastLastEvent();
    return covered;
  }

  /**
   * Copies the mark, with which a target identifies its last batch, from an acknowledged checkpoint
   * into the following ones.
   */
  public void adoptMark(Checkpoint checkpoint) {
    baseCheckpoint = baseCheckpoint.marked(checkpoint.mark());
  }

  /** The size of the reply of the stream that is being emitted; 0 if there is none. */
  public long runBytes() {
    return run instanceof StreamRun stream ? stream.batch().bytes() : 0;
  }

  /** Whether a run, a change or an announcement is not completely emitted. */
  public boolean hasUnfinishedRun() {
    return run != null || offered != null || !announcements.isEmpty();
  }
}
