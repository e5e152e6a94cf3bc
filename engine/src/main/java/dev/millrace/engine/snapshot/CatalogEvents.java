package dev.millrace.engine.snapshot;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Event;
import dev.millrace.model.Generation;
import dev.millrace.model.KeyRange;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopySource.Entry;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Begins and cancels snapshots when the change stream reports that a collection was created,
 * dropped or renamed. {@link SnapshotCatalog} lists the rules, and applies those for a listing.
 */
final class CatalogEvents {
  private final SnapshotCatalog catalog;
  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final CommitPoints commitPoints;
  private final Predicate<Namespace> followed;
  private final UnreportedCollections unreported;

  CatalogEvents(
      SnapshotCatalog catalog,
      SnapshotContext context,
      CommitPoints commitPoints,
      Predicate<Namespace> followed,
      UnreportedCollections unreported) {
    this.catalog = catalog;
    this.context = context;
    this.progress = context.progress();
    this.commitPoints = commitPoints;
    this.followed = followed;
    this.unreported = unreported;
  }

  /** Withdraws the commit point before an event that makes a collection incomplete. */
  void beforeEvent(Change.Streamed change) {
    if (change instanceof Change.Dropped dropped) {

      dropped
          .renamedTo()
          .ifPresent(to -> commitPoints.withdraw("collection " + to + " needs a snapshot"));
    }
    if (change instanceof Change.Created created
        && (needsSnapshot(created) || meetsOldRows(created))) {
      commitPoints.withdraw("collection " + change.namespace() + " needs a snapshot");
    }
    if (change instanceof Change.Renamed renamed
        && followed.test(renamed.to())
        && !renameMovesAllRows(renamed)) {
      commitPoints.withdraw(
          "collection %s was renamed to %s".formatted(change.namespace(), renamed.to()));
    }
  }

  /**
   * Whether a renamed collection needs no snapshot, because the target has all its rows under the
   * previous name and moves them to the new one. False if those rows come from a collection with
   * another UUID, as when the resume position was set back to before the rename.
   */
  private boolean renameMovesAllRows(Change.Renamed renamed) {
    CollectionSnapshot from = progress.find(renamed.namespace());
    UUID renamedUuid = renamed.event().collectionUuid().orElse(null);
    return context.sink().movesRenamed()
        && from != null
        && from.copy().status() == Status.DONE
        && (renamedUuid == null
            || from.copy().uuid() == null
            || renamedUuid.equals(from.copy().uuid()))
        && followed.test(renamed.namespace());
  }

  /** Updates the catalog after an event about a whole collection was emitted. */
  void afterEvent(Change.Streamed change) {
    Namespace name = change.namespace();
    Event event = change.event();
    unreported.reported(name);
    switch (change) {
      case Change.Created created -> created(created);

      case Change.Dropped dropped -> {
        dropped(name, event);
        dropped
            .renamedTo()
            .filter(followed)
            .ifPresent(to -> onAppearedWithDocuments(to, event, false));
      }
      case Change.Renamed renamed -> {
        boolean targetHasAllRows = renameMovesAllRows(renamed);
        CollectionSnapshot from = progress.find(name);
        boolean movesRows = targetHasAllRows && from != null && from.copy().hasDelivered();
        boolean hasSharedIds = from != null && from.copy().hasSharedIds();
        if (followed.test(name)) {
          markNoSnapshotNeeded(name, event, null);
        }
        if (followed.test(renamed.to())) {
          onAppearedWithDocuments(renamed.to(), event, targetHasAllRows);
          if (movesRows) {
            progress.filled(renamed.to());
          }
          if (targetHasAllRows && hasSharedIds) {
            progress.foundSharedIds(renamed.to());
          }
        } else {
          progress.become(renamed.to(), CollectionCopy.left(generationOf(event)));
        }
      }
      case Change.DatabaseDropped gone -> {
        for (CollectionSnapshot each : List.copyOf(progress.all())) {
          if (each.namespace.database().equals(name.database())) {
            markNoSnapshotNeeded(each.namespace, event, null);
          }
        }
      }
      case Change.OnDocument one -> {}
    }
  }

  private boolean needsSnapshot(Change.Created created) {
    return followed.test(created.namespace())
        && switch (created.contents()) {
          case UNREPORTED -> true;
          // MongoDB also reports a creation if a collection moves to another shard with its
          // documents. Before the first listing, an unknown name may be such a collection, so it
          // needs a snapshot.
          case EMPTY_OR_MOVED -> !progress.isListed() && progress.find(created.namespace()) == null;
          case EMPTY, NOT_REPLICATED -> false;
        };
  }

  /** Whether a new collection gets a table with rows that only its snapshot will remove. */
  private boolean meetsOldRows(Change.Created created) {
    CollectionSnapshot it = progress.find(created.namespace());
    return it != null
        && it.copy().status() == Status.LEFT
        && created.contents() != Change.Created.Contents.NOT_REPLICATED
        && followed.test(created.namespace());
  }

  private void created(Change.Created created) {
    Namespace name = created.namespace();
    if (needsSnapshot(created)) {
      onAppearedWithDocuments(name, created.event(), false);
    } else if (created.contents() != Change.Created.Contents.NOT_REPLICATED) {
      createdEmpty(name, created.event());
    } else if (followed.test(name) && progress.find(name) == null) {
      catalog.markNotCopyable(name, SnapshotCatalog.NO_STREAM);
    }
  }

  private void createdEmpty(Namespace name, Event event) {
    UUID uuid = event.collectionUuid().orElse(null);
    CollectionSnapshot it = progress.find(name);
    if (uuid == null || !followed.test(name) || (it != null && hasRowsOfLater(it, uuid, event))) {
      return;
    }
    if (it != null && (it.copy().status() == Status.LEFT || isMissingUnexplained(it))) {
      progress.become(name, CollectionCopy.pending(null, generationOf(event), true));
      catalog.wantListing();
    } else if (it == null || !it.copy().isPending()) {
      // MongoDB also reports the creation of an existing collection, when it reaches another shard.
      boolean hasSharedIds =
          it != null && it.copy().hasSharedIds() && uuid.equals(it.copy().uuid());
      markNoSnapshotNeeded(name, event, uuid);
      if (hasSharedIds) {
        progress.foundSharedIds(name);
      }
    } else if (it.copy().uuid() != null && !uuid.equals(it.copy().uuid())) {
      restartSnapshot(it, uuid, event);
    }
  }

  /**
   * Whether a snapshot that held the stream may have delivered a later collection of this name. The
   * progress must keep that collection's UUID, or a rename of the created one would take those rows
   * along without a new snapshot.
   */
  private boolean hasRowsOfLater(CollectionSnapshot it, UUID created, Event event) {
    return it.copy().status() == Status.DONE
        && it.copy().uuid() != null
        && !created.equals(it.copy().uuid())
        && ClusterTime.isAfter(progress.barrier(), event.clusterTime())
        && context.sink().needsSnapshotFirst(it.namespace);
  }

  /**
   * Whether the collection awaits a snapshot, but was missing from a listing without a drop or
   * rename event, as after the oplog has lost the resume position. If it is created again, another
   * listing is needed, because a listing that is already running may not show the new collection.
   */
  private static boolean isMissingUnexplained(CollectionSnapshot it) {
    return it.copy().isPending() && it.copy().uuid() == null && it.isMissing();
  }

  private void dropped(Namespace name, Event event) {
    CollectionSnapshot it = progress.find(name);
    UUID gone = event.collectionUuid().orElse(null);
    boolean readsNewerCollection =
        it != null
            && it.copy().isPending()
            && it.copy().uuid() != null
            && gone != null
            && !gone.equals(it.copy().uuid());
    if (it != null && readsNewerCollection) {
      // The event drops an earlier collection of this name, but the snapshot already reads the
      // newer one. The drop also removes the rows that the snapshot has delivered, so start it
      // again.
      restartSnapshot(it, it.copy().uuid(), event);
    } else if (followed.test(name)) {
      markNoSnapshotNeeded(name, event, null);
    }
  }

  /**
   * Whether to ignore this create, drop or rename event here, and leave it to {@link CatchUp}. True
   * if the collection still lacks changes that it missed while suspended, and the settings withhold
   * this kind of event from the target. The table then keeps its rows, and still needs those
   * changes. {@code CatchUp} delivers them, and requests a snapshot when it reaches this event.
   */
  private boolean isLeftToCatchUp(Namespace name, Event event) {
    return progress.gap(name) != null && !context.sink().keptRows().delivers(event);
  }

  /**
   * Cancels any snapshot of the collection with this name, because change events deliver all its
   * documents from here on.
   *
   * @param uuid the collection's UUID after the event; null if it no longer exists or is unknown
   */
  private void markNoSnapshotNeeded(Namespace name, Event event, @Nullable UUID uuid) {
    if (isLeftToCatchUp(name, event)) {
      return;
    }
    if (uuid == null && progress.isListed()) {
      progress.forget(name);
    } else {
      progress.become(name, CollectionCopy.empty(uuid, generationOf(event)));
    }
    progress.raiseBarrier(event.clusterTime());
  }

  private void restartSnapshot(CollectionSnapshot it, @Nullable UUID uuid, Event event) {
    Entry.Copyable facts = it.facts();
    CollectionCopy next =
        new CollectionCopy(
            uuid,
            generationOf(event),
            Status.PENDING,
            it.copy().replaces(),
            Reason.NONE,
            List.of(KeyRange.ALL),
            0,
            it.copy().estimated());
    CollectionSnapshot now = progress.become(it.namespace, next);
    if (facts != null && facts.uuid().equals(uuid)) {
      now.markPresent(facts);
    }
    progress.raiseBarrier(event.clusterTime());
  }

  /**
   * Handles a collection that appears under this name and already has documents, as after a rename.
   * No insert events report them, so it needs a snapshot unless the target has their rows.
   */
  private void onAppearedWithDocuments(Namespace name, Event event, boolean targetHasAllRows) {
    if (isLeftToCatchUp(name, event)) {
      return;
    }
    UUID uuid = event.collectionUuid().orElse(null);
    if (targetHasAllRows) {
      markNoSnapshotNeeded(name, event, uuid);
      return;
    }
    // The target may have stale rows, so the snapshot ends with a sweep.
    progress.become(name, CollectionCopy.pending(null, generationOf(event), true));
    progress.raiseBarrier(event.clusterTime());
    catalog.wantListing();
  }

  private static Generation generationOf(Event event) {
    return new Generation(event.position().data(), event.clusterTime());
  }
}
