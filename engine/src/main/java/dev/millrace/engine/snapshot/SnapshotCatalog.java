package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.NEEDS_SNAPSHOT_MARKERS;

import dev.millrace.engine.snapshot.CollectionSnapshot.Presence;
import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.model.Recovery;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.PrivateFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides from listings and events when the snapshot of a collection begins or is cancelled. The
 * rules for a collection are:
 *
 * <ul>
 *   <li>Found in the first listing, or unknown when its first event arrives: gets a snapshot.
 *   <li>Found in a later listing: waits for its create event, and gets a snapshot if no such event
 *       comes.
 *   <li>Created: needs no snapshot, unless it may have documents that no event reports.
 *   <li>Dropped: its snapshot is cancelled. If that snapshot already reads a newer collection of
 *       the same name, it starts again.
 *   <li>Renamed: gets a snapshot, unless the target has all its rows and moves them.
 *   <li>Missing or replaced during its snapshot: waits for the event that explains this. Without
 *       such an event, it gets a new snapshot, or its rows are removed if it no longer exists.
 *   <li>Its name belongs to a view or a time series: the table's rows stay, because a run with
 *       {@code --views} or a scan may have written them. Rows of a former collection of that name
 *       are removed.
 *   <li>No longer followed (selected for replication): its rows stay. If it is followed again, a
 *       snapshot replaces them.
 *   <li>Found only in the target: its rows stay, with a warning, until the source has a collection
 *       of that name.
 * </ul>
 *
 * <p>If a {@link CollectionCopy} is pending and has no UUID, the snapshot has not begun; {@code
 * again()} returns that state.
 */
final class SnapshotCatalog {
  static final Reason NO_STREAM =
      Reason.other(
          "a view or a time-series collection; to copy a view, "
              + SkippedViews.CURE
              + ". A time series needs --scan");

  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final Watermarks watermarks;
  private final Removals removals;
  private final CommitPoints commitPoints;
  private final Predicate<Namespace> followed;

  /** Tracks the collections that a listing shows, but that have had no create event. */
  private final UnreportedCollections unreported;

  /** Drops the tables of collections that have vanished without a drop event, as in a scan. */
  private final ScanDrops scanDrops;

  private final CatalogEvents events;

  /**
   * Whether an earlier start took snapshots, so that the target may have rows of any collection.
   */
  private final boolean hadEarlierSnapshots;

  private boolean listingWanted = true;
  private int generationCount;

  SnapshotCatalog(
      SnapshotContext context, CommitPoints commitPoints, Predicate<Namespace> followed) {
    this.context = context;
    this.progress = context.progress();
    this.watermarks = context.watermarks();
    this.removals = context.removals();
    this.commitPoints = commitPoints;
    this.followed = followed;
    this.unreported = new UnreportedCollections(context);
    this.scanDrops = new ScanDrops(context);
    this.events = new CatalogEvents(this, context, commitPoints, followed, unreported);
    this.hadEarlierSnapshots = progress.barrier() != ClusterTime.NONE;
    // Mark unfollowed collections at once, without waiting for the next listing. If an operator
    // added one again before that listing, it would look as if it had always been followed, and no
    // snapshot would repair the changes that it missed.
    List.copyOf(progress.all()).stream()
        .filter(each -> !followed.test(each.namespace))
        .forEach(this::markUnfollowed);
  }

  /** Returns the part of the catalog that handles create, drop and rename events. */
  CatalogEvents events() {
    return events;
  }

  ScanDrops scanDrops() {
    return scanDrops;
  }

  /** Returns whether a listing is needed, and clears the request for it. */
  boolean takeListingWanted() {
    boolean wanted =
        listingWanted
            || progress.pending().stream().anyMatch(this::awaitsListing)
            || unreported.needsListing();
    listingWanted = false;
    return wanted;
  }

  void wantListing() {
    listingWanted = true;
  }

  /** Whether a listing could now decide if this collection exists. */
  private boolean awaitsListing(CollectionSnapshot it) {
    if (context.suspended().isWaiting(it.namespace) || scanDrops.isWaiting(it.namespace)) {
      return false;
    }
    return switch (it.presence()) {
      case Presence.Unknown no -> true;
      case Presence.Present present -> false;
      case Presence.Missing(long at) -> ClusterTime.isAfter(watermarks.frontier(), at);
    };
  }

  /** Applies the result of a listing: begins snapshots, and handles missing collections. */
  void listed(Listing listing) {
    if (!progress.isListed()) {
      // Cache the answers of allowsChangesDuringSnapshot() for all new collections, with one
      // request.
      context.sink().readConstraintsOf(newCollectionsIn(listing));
    }
    unreported.keepOnly(listing.collections().keySet());
    List<CollectionSnapshot> before = new ArrayList<>(progress.all());
    listing
        .collections()
        .forEach((name, entry) -> {
          switch (entry) {
            case Entry.NotCopyable skipped -> markNotCopyable(name, skipped.reason());
            case Entry.Copyable copyable -> onPresentInListing(name, copyable, listing.time());
          }
        });
    for (CollectionSnapshot each : before) {
      if (!followed.test(each.namespace)) {
        markUnfollowed(each);
      } else if (listing.isLeftToScans(each.namespace, each.copy())) {
        // A scan has copied this view or time series, but this run does not read it.
        markUnfollowed(each);
      } else if (!(listing.collections().get(each.namespace) instanceof Entry.Copyable)) {
        onAbsentFromListing(each, listing);
      }
    }
    progress.raiseBarrier(listing.time());
    progress.listed();
    for (CollectionSnapshot each : List.copyOf(progress.all())) {
      if (each.copy().status() == Status.DONE && each.copy().uuid() == null) {
        progress.forget(each.namespace);
      }
    }
  }

  private Stream<Namespace> newCollectionsIn(Listing listing) {
    return listing.collections().entrySet().stream()
        .filter(it -> it.getValue() instanceof Entry.Copyable && progress.find(it.getKey()) == null)
        .map(Map.Entry::getKey);
  }

  /**
   * Marks a collection as no longer followed, so that a later snapshot sweeps its stale rows.
   * Forgets it instead if it cannot be copied, or was only found in the target.
   */
  private void markUnfollowed(CollectionSnapshot it) {
    if (it.copy().status() == Status.NOT_COPYABLE || it.copy().isFound()) {
      progress.forget(it.namespace);
    } else if (it.copy().status() != Status.LEFT) {
      progress.become(it.namespace, CollectionCopy.left(it.copy().generation()));
    }
  }

  void markNotCopyable(Namespace name, Reason reason) {
    CollectionSnapshot it = progress.find(name);
    if (it != null && (it.copy().isPending() || it.copy().status() == Status.LEFT)) {
      // The name cannot be copied any more, but the target may still have rows of a former
      // collection with this name. Keep the recorded state, so that onAbsentFromListing() can
      // still remove those rows.
      return;
    }
    if (it == null || it.copy().uuid() == null) {
      Generation generation = it == null ? Generation.NONE : it.copy().generation();
      if (it == null || it.copy().status() != Status.NOT_COPYABLE) {
        progress.become(
            name,
            new CollectionCopy(
                null, generation, Status.NOT_COPYABLE, false, reason, List.of(), 0, 0));
      }
    }
  }

  /**
   * Handles a collection that the listing of this cluster time shows. After the first listing, an
   * unknown collection normally waits for its create event: {@code unreported.sighted} returns true
   * only once the stream has passed the first sighting without that event.
   */
  private void onPresentInListing(Namespace name, Entry.Copyable entry, long time) {
    CollectionSnapshot it = progress.find(name);
    if (it == null) {
      if (!progress.isListed()
          || watermarks.isScanPipeline()
          || unreported.sighted(name, entry.uuid(), time)) {
        beginSnapshot(name, entry, hadEarlierSnapshots);
      }
      return;
    }
    CollectionCopy copy = it.copy();
    if (it.isHeld()) {
      // FilterGuard or HeldCollections decides when this snapshot may begin.
      (copy.isPending() ? it : progress.become(name, copy.again())).markPresent(entry);
    } else if (copy.status() == Status.NOT_COPYABLE || copy.status() == Status.LEFT) {
      beginSnapshot(name, entry, true);
    } else if (context.suspended().isWaiting(name)) {
      // The collection is suspended, so its snapshot must wait.
      return;
    } else if (copy.isPending() && copy.uuid() == null) {
      beginSnapshot(name, entry, copy.replaces());
    } else if (copy.isPending() && entry.uuid().equals(copy.uuid())) {
      it.markPresent(entry);
      if (copy.estimated() < 0) {
        it.update(copy.withEstimate(entry.rows()));
        progress.changed();
      }
    } else if (copy.isPending()) {
      // The UUID differs, so another collection has taken the name. Wait for the drop or rename
      // event. If the stream has passed the time at which this was noticed without such an event,
      // none will come, so begin a new snapshot.
      if (isMissingWithoutEvent(it, time)) {
        beginSnapshot(name, entry, true);
      } else {
        it.markMissing(time);
      }
    }
  }

  private void onAbsentFromListing(CollectionSnapshot it, Listing listing) {
    long time = listing.time();
    boolean isViewOrTimeSeries = listing.hasWithoutStream(it.namespace);
    if (it.copy().isFound()) {
      // Only the target has this collection. Keep its rows, which may belong to another pipeline
      // that writes to the same target, and warn at the first listing.
      if (!progress.isListed()) {
        Warning.of(
                "MR-SINK-LEFTOVER",
                "old documents of {collection} stay in the target, although the source has no such collection, because Millrace has no record of writing them",
                it.namespace)
            .advice("If you do not need them, delete their table or topic")
            .log(SnapshotCatalog.class);
      }
      return;
    }
    if (it.copy().status() == Status.LEFT) {
      if (!isViewOrTimeSeries) {
        removeRowsOfMissing(it.namespace);
      }
      return;
    }
    if (!it.copy().isPending()
        || context.suspended().isWaiting(it.namespace)
        || scanDrops.isWaiting(it.namespace)) {
      return;
    }
    // The collection may have been renamed, so wait for the event before removing rows.
    if (!isMissingWithoutEvent(it, time)) {
      it.markMissing(time);
    } else if (isViewOrTimeSeries && mayHaveRowsOfView(it)) {
      Warning.of(
              "MR-SINK-LEFTOVER",
              "the rows of {collection} stay in the target and get no changes, because it is a view or a time series, which this pipeline does not follow",
              it.namespace)
          .advice(
              "To keep them current, use --views or --scan; if you do not need them, delete their table or topic")
          .log(SnapshotCatalog.class);
      markUnfollowed(it);
    } else {
      removeRowsOfMissing(it.namespace);
    }
  }

  /**
   * Whether the table's rows may come from the view or time series that has this name, and not from
   * a former collection. That is so if the pipeline has never copied a collection of this name, or
   * if the target has refused to sweep the table. A target refuses that if it finds the ids of
   * those rows in the source, as it does when they are rows of the view.
   */
  private boolean mayHaveRowsOfView(CollectionSnapshot it) {
    return it.copy().generation().equals(Generation.NONE)
        || context.suspended().reason(it.namespace).root().is(Reason.Kind.SWEEP_REFUSED);
  }

  /**
   * Whether the collection was found missing or replaced, and both the stream and the listing at
   * {@code listedAt} have passed that time without a drop or rename event.
   */
  private boolean isMissingWithoutEvent(CollectionSnapshot it, long listedAt) {
    return it.presence() instanceof Presence.Missing(long at)
        && ClusterTime.isAfter(watermarks.frontier(), at)
        && ClusterTime.isAfter(listedAt, at);
  }

  private void beginSnapshot(Namespace name, Entry.Copyable entry, boolean replacesRows) {
    // Some targets need the reset and sweep markers even if no rows are known to be there. One case
    // is a table whose rows do not record when they were written: a sweep cannot recognize its
    // stale rows, so the reset must empty it first.
    boolean replaces =
        replacesRows
            || context.sink().has(NEEDS_SNAPSHOT_MARKERS)
            || !context.sink().allowsChangesDuringSnapshot(name);
    commitPoints.withdraw("collection " + name + " needs a snapshot");
    Generation generation = newGeneration();
    CollectionSnapshot known = progress.find(name);
    CollectionCopy copy =
        CollectionCopy.pending(entry.uuid(), generation, replaces)
            .withEstimate(entry.rows())
            .with(known == null ? Recovery.NONE : recoveryAfterReset(known));
    if (!replaces) {
      progress.become(name, removals.withoutOlderRows(copy)).markPresent(entry);
      return;
    }
    if (known == null) {
      // Record now that the collection needs a snapshot. The callback below runs only when the
      // reset marker enters a batch. A checkpoint that is stored before then would otherwise show
      // the listing as done, but lack this collection.
      progress.become(name, copy.again());
    } else {
      removals.warnIfRowsStay(name, copy);
    }
    removals.reset(name, copy, () -> progress.become(name, copy).markPresent(entry));
  }

  /**
   * Returns the collection's {@link Recovery} after a reset. A reset empties a table whose rows do
   * not record when they were written. For such a table, the result no longer has a time up to
   * which the table is complete.
   */
  private Recovery recoveryAfterReset(CollectionSnapshot it) {
    Recovery recovery = it.copy().recovery();
    return recovery.wasComplete() && !context.sink().allowsChangesDuringSnapshot(it.namespace)
        ? recovery.withoutTime()
        : recovery;
  }

  /**
   * Requests the removal of the rows of a collection that no longer exists. Call it only if no drop
   * event will remove them.
   */
  private void removeRowsOfMissing(Namespace name) {
    commitPoints.withdraw("collection " + name + " no longer exists");
    CollectionSnapshot known = progress.find(name);
    boolean wasScanned = known != null && ClusterTime.isOfScan(known.copy().generation().since());
    CollectionCopy gone = CollectionCopy.empty(null, newGeneration());
    removals.warnIfRowsStay(name, gone);
    removals.reset(name, gone, () -> {});
    if (watermarks.isScanPipeline() || wasScanned || PrivateFields.isTemporary(name)) {
      removals.sweep(name, gone, () -> scanDrops.swept(name, gone));
    } else {
      removals.sweep(name, gone, () -> progress.forget(name));
    }
  }

  /** Whether the target must have this collection: it is followed, and is not a view. */
  boolean isReplicated(Namespace name) {
    CollectionSnapshot it = progress.find(name);
    return followed.test(name)
        && (it == null || it.copy().isPending() || it.copy().status() == Status.DONE);
  }

  /** Records that the target has skipped changes of a collection. */
  void onChangesSkipped(Namespace name) {
    if (isReplicated(name)) {
      // The reason stays until the next commit point, which can come long after the suspension.
      commitPoints.withdraw("collection " + name + " was suspended");
    } else if (progress.find(name) == null) {
      progress.become(name, CollectionCopy.left(newGeneration()));
    }
  }

  /** Marks a suspended collection as needing a new snapshot. */
  void suspend(Namespace name) {
    CollectionSnapshot it = progress.find(name);
    if (!awaitsSnapshotStart(name)) {
      progress.become(
          name,
          it == null ? CollectionCopy.pending(null, newGeneration(), true) : it.copy().again());
    }
  }

  /** Whether a snapshot is needed, but its start was not announced to the target yet. */
  boolean awaitsSnapshotStart(Namespace name) {
    CollectionSnapshot it = progress.find(name);
    return it != null
        && it.copy().isPending()
        && it.copy().uuid() == null
        && progress.gap(name) == null;
  }

  /** Requests a new snapshot that replaces the collection's rows. */
  void requestNewSnapshot(CollectionSnapshot it) {
    context.suspended().tryNow(it.namespace);
    if (awaitsSnapshotStart(it.namespace)) {
      return;
    }
    progress.become(it.namespace, it.copy().again());
    listingWanted = true;
  }

  private Generation newGeneration() {
    long since = context.rules().readFrom(watermarks);
    // Date the snapshot one increment of the cluster time before its earliest read. Otherwise the
    // sweep would remove the rows that were read at exactly that time as stale.
    return new Generation(
        "%016X.%s.%s".formatted(since, progress.revision(), generationCount++),
        ClusterTime.before(since));
  }

  /** Requests a snapshot of a collection that has an event, but is not in the catalog. */
  void onUnknownCollection(Namespace name) {
    if (followed.test(name)) {
      commitPoints.withdraw("collection " + name + " needs a snapshot");
      progress.become(name, CollectionCopy.pending(null, newGeneration(), hadEarlierSnapshots));
      listingWanted = true;
    }
  }
}
