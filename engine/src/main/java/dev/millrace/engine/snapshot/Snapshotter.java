package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.NEEDS_EMPTY_COLLECTIONS;
import static dev.millrace.sink.SinkTraits.Flag.NEEDS_ORDERED_SNAPSHOTS;

import dev.millrace.engine.snapshot.ReadRequests.Request;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.ExactBson;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.model.ViewChanges;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Outcome;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots while the stream continues. It requests listings and chunks, records the events
 * that supersede rows, and decides by the {@link SnapshotRules} when the {@link Sequencer} may emit
 * a chunk.
 */
final class Snapshotter {
  private static final long FORCE_ADVANCE_EVERY = TimeUnit.MILLISECONDS.toNanos(100);

  private final SnapshotContext context;
  private final SnapshotRules rules;
  private final SnapshotProgress progress;
  private final Watermarks watermarks;
  private final Announcements announcements;
  private final SinkFacts sink;
  private final Removals removals;
  private final SuspendedCollections suspended;
  private final LongSupplier nanoClock;
  private final SnapshotCatalog catalog;
  private final ReadRequests reads;
  private final SnapshotOrder order;
  private final Prefetch prefetch;
  private final ShardPoll shardPoll;
  private final FilterGuard filters;
  private final HeldCollections held;
  private final SnapshotLog log;

  private Listing listing = Listing.UNKNOWN;

  /** Null unless the pipeline follows views. */
  private @Nullable OutdatedViews views;

  private boolean forcingAdvance;
  private long forcedAt;

  private enum Listing {
    UNKNOWN,
    REQUESTED,
    KNOWN
  }

  /**
   * The result of a listing. The shards are read before the collections, so that a shard that is
   * added in between causes another listing.
   */
  private record Listed(Set<String> shards, CopySource.Listing collections) {}

  Snapshotter(
      SnapshotContext context,
      SnapshotCatalog catalog,
      HeldCollections held,
      ReadRequests reads,
      SnapshotLog log) {
    this.context = context;
    this.log = log;
    this.rules = context.rules();
    this.progress = context.progress();
    this.watermarks = context.watermarks();
    this.announcements = context.announcements();
    this.sink = context.sink();
    this.removals = context.removals();
    this.suspended = context.suspended();
    this.nanoClock = context.nanoClock();
    this.catalog = catalog;
    this.held = held;
    this.reads = reads;
    this.order = new SnapshotOrder(context);
    this.filters = new FilterGuard(context, reads);
    this.prefetch = new Prefetch(context, reads, order);
    this.shardPoll = new ShardPoll(reads, nanoClock, catalog::wantListing);
    this.forcedAt = nanoClock.getAsLong() - FORCE_ADVANCE_EVERY;
  }

  FilterGuard filters() {
    return filters;
  }

  void followViews(OutdatedViews outdated) {
    views = outdated;
  }

  boolean followsViews() {
    return views != null;
  }

  /** Processes finished reads and submits the next ones. Call it only between changes. */
  void advance() {
    for (Runnable done = reads.collect(); done != null; done = reads.collect()) {
      done.run();
    }
    if (!watermarks.isAnchored()) {
      forceStreamAdvance(nanoClock.getAsLong());
      return;
    }
    if (listing != Listing.REQUESTED && announcements.isEmpty() && catalog.takeListingWanted()) {
      listing = Listing.REQUESTED;
      long after = rules.readFrom(watermarks);
      Map<Namespace, UUID> copied = progress.completedUuids();
      OutdatedViews ofViews = views;
      if (ofViews != null) {
        ofViews.takeHasRequested();
      }
      reads.submit(
          new Request<>(
              source ->
                  new Listed(
                      source.shards(),
                      source.list(
                          ofViews == null ? after : OutdatedViews.afterAllRows(source), copied)),
              this::listed,
              Snapshotter::restartPipeline));
    }
    shardPoll.advance();
    if (progress.isListed()) {
      filters.advance(nanoClock.getAsLong());
      finishCompleteSnapshots();
      prefetch.advance();
    }
  }

  /** Whether the collections were listed since the start, and no further listing is running. */
  boolean hasCurrentListing() {
    return listing == Listing.KNOWN;
  }

  /**
   * Whether a snapshot waits for the stream to advance, or is about to. It is true before the first
   * chunk arrives, so that no long poll of the stream delays that chunk.
   */
  boolean waitsForStream() {
    if (!watermarks.isAnchored() || suspended.waitsForStream()) {
      return true;
    }
    long ahead = ClusterTime.later(watermarks.anchor(), progress.barrier());
    if (progress.isAnyPending() && !rules.mayEmit(ahead, watermarks.frontier())) {
      return true;
    }
    for (CollectionSnapshot each : progress.pending()) {
      if (each.isMissing()) {
        return true;
      }
      for (RangeSnapshot range : each.ranges()) {
        ChunkWindow first = range.windows.peekFirst();
        if (first != null
            && first.rows != null
            && !rules.mayEmit(first.rows.readAt(), watermarks.frontier())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Causes an oplog entry, because the stream of an idle source does not advance by itself. */
  void forceStreamAdvance(long now) {
    if (!forcingAdvance && now - forcedAt >= FORCE_ADVANCE_EVERY) {
      forcingAdvance = true;
      reads.submit(
          new Request<>(CopySource::now, this::onClusterTime, Snapshotter::restartPipeline));
    }
  }

  private void onClusterTime(long time) {
    forcingAdvance = false;
    forcedAt = nanoClock.getAsLong();
    if (!watermarks.isAnchored()) {
      watermarks.anchored(time);
    }
  }

  private void listed(Listed it) {
    if (views != null && views.takeHasRequested()) {
      // A snapshot that begins with this listing could spare rows that were emitted meanwhile.
      listing = Listing.UNKNOWN;
      catalog.wantListing();
      return;
    }
    if (views != null) {
      watermarks.anchored(ClusterTime.later(watermarks.anchor(), it.collections().time()));
    }
    listing = Listing.KNOWN;
    shardPoll.listed(it.shards());
    held.listed(it.collections());
    catalog.listed(it.collections());
    order.update(it.collections().collections().keySet());
    log.listed(it.collections());
  }

  private static void restartPipeline(MillraceException failure) {
    throw failure;
  }

  long prefetchedBytes() {
    return prefetch.heldBytes();
  }

  /** Returns a window whose rows may be emitted, or null. */
  @Nullable ChunkWindow ready() {
    boolean holds = holdsStream();
    return prefetch.ready(window -> holds && sink.needsSnapshotFirst(window.collection.namespace));
  }

  ChunkRows rowsOf(ChunkWindow window) {
    // Record this before the first row, because a checkpoint can be stored in the middle of a
    // chunk.
    if (!Objects.requireNonNull(window.rows).sharedIds().isEmpty()) {
      progress.foundSharedIds(window.collection.namespace);
    }
    return new ChunkRows(context, reads, window);
  }

  /** See {@link CollectionSnapshot#emittedThrough}. */
  void emittedThrough(ChunkWindow window, RawValue id, int count) {
    window.collection.emittedThrough(window, ExactBson.value(id), count);
    progress.changed();
    delayCommitPoint(Objects.requireNonNull(window.rows));
  }

  /**
   * Rows of views are always newer than a commit point, which so need not wait for a paused view.
   */
  private void delayCommitPoint(Outcome.Rows read) {
    if (views == null) {
      progress.raiseBarrier(read.readAt());
    }
  }

  /** Closes a window that has no further row to emit. Rows after an obstacle need a new window. */
  void ended(ChunkWindow window, ChunkRows rows, int count) {
    emitted(window, rows.finishedPart(), count);
    prefetch.ended(window, rows.obstacle());
  }

  private void emitted(ChunkWindow window, Outcome.Rows read, int rows) {
    prefetch.forget(window);
    CollectionSnapshot collection = window.collection;
    collection.emitted(window, read, rows);
    log.read(collection, read.count());
    progress.changed();
    delayCommitPoint(read);
    collection.changedKeys.prune(collection.oldestWindow(watermarks.emitted()));
    if (collection.hasEmittedAllRows()) {
      finish(collection);
    }
  }

  /**
   * Finishes the snapshots that have read all their rows, but have not removed stale rows yet:
   * after a restart, or because the removal had to wait.
   */
  private void finishCompleteSnapshots() {
    for (CollectionSnapshot each : List.copyOf(progress.pending())) {
      if (each.hasEmittedAllRows()) {
        finish(each);
      }
    }
  }

  /**
   * Completes a snapshot. If it replaces older rows, it is complete only once the marker that makes
   * the target remove the stale rows is in a batch.
   */
  private void finish(CollectionSnapshot collection) {
    CollectionCopy copy = collection.copy();
    OutdatedViews repeating = copy.recovery().repeats() ? views : null;
    Runnable done =
        repeating != null
            ? () -> repeating.repeat(collection)
            : () -> progress.become(collection.namespace, removals.completed(copy));
    if (!copy.replaces() && copy.copied() == 0 && sink.has(NEEDS_EMPTY_COLLECTIONS)) {
      announcements.add(
          new Change.Created(Announcements.event(Operation.CREATE, collection.namespace, copy)),
          done);
    } else if (!copy.replaces()) {
      done.run();
    } else if (order.maySweep(collection.namespace)) {
      removals.sweep(collection.namespace, copy, done);
    }
  }

  /**
   * Whether the stream must wait, because the target needs a whole snapshot before any change. It
   * never waits for a snapshot that is itself waiting for the stream or for an operator.
   */
  boolean holdsStream() {
    if (sink.has(NEEDS_ORDERED_SNAPSHOTS) && progress.isActive() && !progress.isListed()) {
      return true;
    }
    for (Iterator<CollectionSnapshot> all = progress.mayHoldStream().iterator(); all.hasNext(); ) {
      CollectionSnapshot each = all.next();
      if (each.copy().status() == Status.PENDING
          && !each.isMissing()
          && !progress.isPaused(each.namespace)
          && !suspended.isWaiting(each.namespace)) {
        if (sink.streamWaitsFor(each)) {
          return true;
        }
        all.remove();
      }
    }
    return false;
  }

  /** Called before an event about a whole collection is emitted. */
  void beforeEvent(Change.Streamed change) {
    if (progress.isActive()) {
      catalog.events().beforeEvent(change);
    }
    if (change instanceof Change.Created created) {
      reportWhatIsLeftOut(created);
    } else if (change instanceof Change.Dropped dropped && !progress.isActive()) {
      dropped
          .renamedTo()
          .ifPresent(to ->
              Warning.of(
                      "MR-SOURCE-UNREPORTED",
                      "the target differs from collection {collection}, because {name} was renamed to it and has another filter, projection or private fields",
                      to,
                      dropped.namespace())
                  .advice("To deliver its documents, set `snapshot: initial`")
                  .log(Snapshotter.class));
    }
  }

  /** MongoDB reports a time series as a view of its buckets. */
  private static boolean isView(Change.Created created) {
    BsonDocument options =
        created.event().raw().toDocument().getDocument("operationDescription", new BsonDocument());
    return options.get("viewOn") instanceof BsonString input
        && !input.getValue().startsWith("system.buckets.");
  }

  private void reportWhatIsLeftOut(Change.Created created) {
    Change.Created.Contents contents = created.contents();
    // The sink learns of a view from the listing for snapshots.
    if (contents == Change.Created.Contents.NOT_REPLICATED
        && !(progress.isActive() && sink.copiesViews() && isView(created))) {
      Warning.of(
              "MR-SOURCE-NO-STREAM",
              "Millrace does not replicate {collection}, because it is {}",
              created.namespace(),
              SnapshotCatalog.NO_STREAM)
          .log(Snapshotter.class);
    } else if (contents == Change.Created.Contents.UNREPORTED && !progress.isActive()) {
      Warning.of(
              "MR-SOURCE-UNREPORTED",
              "the target may differ from collection {collection}: it is a new capped collection, was moved to another shard, or was replaced by $out or by an excluded collection, and no change event has its documents",
              created.namespace())
          .advice("To deliver them, set `snapshot: initial`")
          .log(Snapshotter.class);
    }
  }

  /** Called after each event is emitted. */
  void afterEvent(Change.Streamed change) {
    if (!(change instanceof Change.OnDocument)) {
      held.afterEvent(change);
    }
    if (!progress.isActive()) {
      return;
    }
    if (!(change instanceof Change.OnDocument one)) {
      filters.follow(change, () -> catalog.events().afterEvent(change));
      return;
    }
    afterChange(one, change.event().clusterTime(), change instanceof Change.Upsert);
  }

  /** Called after a change of a document or of a view's row is emitted. */
  void afterChange(Change.OnDocument change, long time, boolean writesRow) {
    CollectionSnapshot collection = progress.find(change.namespace());
    if (collection == null) {
      catalog.onUnknownCollection(change.namespace());
    } else if (collection.hasWindows()) {
      String key = CanonicalKey.of(change.id());
      if (standsForRow(change)) {
        collection.changedKeys.note(key, time);
      } else {
        collection.changedKeys.notePatch(key, time);
      }
    }
    if (writesRow) {
      progress.filled(change.namespace());
    }
  }

  /**
   * Consumers of ordered snapshots can ignore updates of documents that they lack. Such an update
   * gets ahead of its row if the snapshot is paused, cannot read, or is not awaited.
   */
  private boolean standsForRow(Change.OnDocument change) {
    boolean mayBeIgnored =
        sink.has(NEEDS_ORDERED_SNAPSHOTS)
            && change instanceof Change.Upsert upsert
            && upsert.event().operation() != Operation.INSERT;
    return !mayBeIgnored && rules.standsForRow(change);
  }

  /** Called after the rows of a batch of views were emitted. */
  void afterViewRows(ViewChanges changes) {
    if (views != null) {
      views.afterRows(changes.outdated(), changes.progress());
    }
  }
}
