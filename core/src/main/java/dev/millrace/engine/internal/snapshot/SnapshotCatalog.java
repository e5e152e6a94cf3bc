package dev.millrace.engine.internal.snapshot;

import dev.millrace.engine.internal.snapshot.CollectionSnapshot.Presence;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Event;
import dev.millrace.model.Generation;
import dev.millrace.model.KeyRange;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which collections there are and which of them are to be copied: by what a listing says and by
 * what the stream tells. Every beginning of a copy, and every end before its time, is here:
 *
 * <ul>
 *   <li>created: events tell all of it from the first document on, so it counts as copied. If it
 *       may have documents that no event reports, it is copied;
 *   <li>dropped, or its database: whatever was being copied is over. Made again before the copy
 *       knew of the drop: its copy begins anew, under the event's generation;
 *   <li>renamed, and all of it is in a sink that is told of renames: it moves, and counts as
 *       copied; in every other case the new name is copied anew, over what the sink may have of it;
 *   <li>first seen in a listing: copied. In an event, with no word of how it came to be: listed,
 *       then copied;
 *   <li>in the listing under another UUID, or not at all, while it is to be copied: the stream is
 *       to tell why. Where it has passed that time and did not, it is copied anew, or swept away.
 *       Where it tells of a new one instead: listed again, then copied;
 *   <li>no longer followed: left as it is. Followed again: copied anew, and swept;
 *   <li>found in the sink by a pipeline that knows of no copy: as if followed again, once it is
 *       there. While it is not, its rows stay.
 * </ul>
 */
final class SnapshotCatalog {
  static final String NO_STREAM =
      "a view or a time-series collection, and MongoDB has no change streams for these";

  private final SnapshotContext context;
  private final SnapshotProgress ledger;
  private final Watermarks watermarks;
  private final Announcements announcements;
  private final CommitPoints commits;
  private final Predicate<Namespace> followed;

  /** Whether an earlier start copied, so that rows of any name may be in the sink. */
  private final boolean copiedBefore;

  private boolean listingWanted = true;
  private int begun;

  /**
   * @param followed whether a collection of that name is to be copied, should there be one
   */
  SnapshotCatalog(SnapshotContext context, CommitPoints commits, Predicate<Namespace> followed) {
    this.context = context;
    this.ledger = context.ledger();
    this.watermarks = context.watermarks();
    this.announcements = context.announcements();
    this.commits = commits;
    this.followed = followed;
    this.copiedBefore = ledger.barrier() != ClusterTime.NONE;
    // They may be followed again before a listing, and the stream leaves out their changes by then.
    List.copyOf(ledger.all()).stream()
        .filter(each -> !followed.test(each.namespace))
        .forEach(this::leave);
  }

  /** Whether to list again; once is enough. */
  boolean takeListingWanted() {
    boolean wanted = listingWanted || ledger.pending().stream().anyMatch(this::isToBeLookedUp);
    listingWanted = false;
    return wanted;
  }

  /** What it is now must be asked, and the stream has come far enough to be sure of the answer. */
  private boolean isToBeLookedUp(CollectionSnapshot it) {
    if (context.suspended().isWaiting(it.namespace)) {
      return false;
    }
    return switch (it.presence()) {
      case Presence.Unasked no -> true;
      case Presence.There there -> false;
      case Presence.Missing(long at) -> ClusterTime.isAfter(watermarks.frontier(), at);
    };
  }

  void listed(Listing listing) {
    if (!ledger.isListed()) {
      context.sink().askAhead(newIn(listing));
    }
    List<CollectionSnapshot> before = new ArrayList<>(ledger.all());
    listing
        .collections()
        .forEach((name, entry) -> {
          switch (entry) {
            case Entry.NotCopyable no -> notCopyable(name, no.reason());
            case Entry.Copyable yes -> copyable(name, yes, listing.time());
          }
        });
    for (CollectionSnapshot each : before) {
      if (!followed.test(each.namespace)) {
        leave(each);
      } else if (!listing.collections().containsKey(each.namespace)) {
        absent(each, listing.time());
      }
    }
    ledger.raiseBarrier(listing.time());
    ledger.listed();
    for (CollectionSnapshot each : List.copyOf(ledger.all())) {
      if (each.copy().status() == Status.DONE && each.copy().uuid() == null) {
        ledger.forget(each.namespace);
      }
    }
  }

  private Stream<Namespace> newIn(Listing listing) {
    return listing.collections().entrySet().stream()
        .filter(it -> it.getValue() instanceof Entry.Copyable && ledger.find(it.getKey()) == null)
        .map(Map.Entry::getKey);
  }

  /** Should it be followed again, rows that went meanwhile are to be found. */
  private void leave(CollectionSnapshot it) {
    if (it.copy().status() == Status.NOT_COPYABLE || it.copy().isFound()) {
      ledger.forget(it.namespace);
    } else if (it.copy().status() != Status.LEFT) {
      ledger.become(it.namespace, CollectionCopy.left(it.copy().generation()));
    }
  }

  private void notCopyable(Namespace name, String reason) {
    CollectionSnapshot it = ledger.find(name);
    if (it == null || it.copy().uuid() == null) {
      Generation none = it == null ? Generation.NONE : it.copy().generation();
      if (it == null || it.copy().status() != Status.NOT_COPYABLE) {
        ledger.become(
            name,
            new CollectionCopy(null, none, Status.NOT_COPYABLE, false, reason, List.of(), 0, 0));
      }
    }
  }

  private void copyable(Namespace name, Entry.Copyable entry, long time) {
    CollectionSnapshot it = ledger.find(name);
    if (it == null) {
      // What came to be since the first listing is told of by the stream.
      if (!ledger.isListed()) {
        begin(name, entry, copiedBefore);
      }
      return;
    }
    CollectionCopy copy = it.copy();
    if (copy.status() == Status.NOT_COPYABLE || copy.status() == Status.LEFT) {
      begin(name, entry, true);
    } else if (context.suspended().isWaiting(name)) {
      // Its table rejects writes for now.
      return;
    } else if (copy.isPending() && copy.uuid() == null) {
      begin(name, entry, copy.replaces());
    } else if (copy.isPending() && entry.uuid().equals(copy.uuid())) {
      it.found(entry);
      if (copy.estimated() < 0) {
        it.note(copy.withEstimate(entry.rows()));
        ledger.changed();
      }
    } else if (copy.isPending()) {
      // Another one has the name: the stream tells, unless it has passed and did not.
      if (streamDidNotTell(it, time)) {
        begin(name, entry, true);
      } else {
        it.missed(time);
      }
    }
  }

  private void absent(CollectionSnapshot it, long time) {
    if (it.copy().isFound()) {
      // It may be of another deployment, whose pipeline writes to the same sink.
      return;
    }
    if (it.copy().status() == Status.LEFT) {
      sweepAway(it.namespace);
      return;
    }
    if (!it.copy().isPending() || context.suspended().isWaiting(it.namespace)) {
      return;
    }
    // The stream tells of how it went, and until then it may have gone to another name.
    if (streamDidNotTell(it, time)) {
      sweepAway(it.namespace);
    } else {
      it.missed(time);
    }
  }

  /** Whether it was missing before, and the stream passed that time without a word of it. */
  private boolean streamDidNotTell(CollectionSnapshot it, long listedAt) {
    return it.presence() instanceof Presence.Missing(long at)
        && ClusterTime.isAfter(watermarks.frontier(), at)
        && ClusterTime.isAfter(listedAt, at);
  }

  /** Begins to copy a collection that is there. */
  private void begin(Namespace name, Entry.Copyable entry, boolean replacesRows) {
    // A table that is copied before it is streamed has no version to sweep by: it begins empty.
    boolean replaces =
        replacesRows || context.sink().needsSnapshotMarkers() || !context.sink().copiesBeside(name);
    commits.withdraw("collection " + name + " needs a snapshot");
    Generation generation = newGeneration();
    Runnable start =
        () -> {
          CollectionCopy copy =
              CollectionCopy.pending(entry.uuid(), generation, replaces).withEstimate(entry.rows());
          ledger.become(name, copy).found(entry);
        };
    if (replaces) {
      if (ledger.find(name) == null) {
        // The announcement may wait for a parcel, and no checkpoint before it may forget the name.
        ledger.become(name, CollectionCopy.pending(null, generation, true));
      }
      announcements.say(new Change.Reset(name, generation), start);
    } else {
      start.run();
    }
  }

  /**
   * Removes what a sink may have of a collection that is no more, and of which no drop will tell.
   */
  private void sweepAway(Namespace name) {
    commits.withdraw("collection " + name + " no longer exists");
    Generation generation = newGeneration();
    announcements.say(new Change.Reset(name, generation), () -> {});
    announcements.say(new Change.Swept(name, generation), () -> ledger.forget(name));
  }

  /**
   * Whether the target must have all of a collection, should there be one of that name: not where
   * it is no longer followed, or is a view.
   */
  boolean concerns(Namespace name) {
    CollectionSnapshot it = ledger.find(name);
    return followed.test(name)
        && (it == null || it.copy().isPending() || it.copy().status() == Status.DONE);
  }

  /** The target left changes of a collection out. */
  void leftOut(Namespace name) {
    if (concerns(name)) {
      commits.withdraw("collection " + name + " is suspended");
    } else if (ledger.find(name) == null) {
      ledger.become(name, CollectionCopy.left(newGeneration()));
    }
  }

  /** Has a collection copied again, or removed, when it is no longer suspended. */
  void suspend(Namespace name) {
    CollectionSnapshot it = ledger.find(name);
    if (!isToBegin(name)) {
      Generation last = it == null ? newGeneration() : it.copy().generation();
      ledger.become(name, CollectionCopy.pending(null, last, true));
    }
  }

  /** Whether a copy is due that the target was not told of yet. */
  boolean isToBegin(Namespace name) {
    CollectionSnapshot it = ledger.find(name);
    return it != null && it.copy().isPending() && it.copy().uuid() == null;
  }

  /** Copies again what is there already. */
  void again(CollectionSnapshot it) {
    context.suspended().tryNow(it.namespace);
    CollectionCopy copy = it.copy();
    if (copy.isPending() && copy.uuid() == null) {
      return;
    }
    ledger.become(it.namespace, CollectionCopy.pending(null, copy.generation(), true));
    listingWanted = true;
  }

  private Generation newGeneration() {
    long since = context.rules().readFrom(watermarks);
    // Rows may be read at that very time: what is swept is older than all of them.
    return new Generation(
        "%016X.%d.%d".formatted(since, ledger.revision(), begun++), ClusterTime.before(since));
  }

  private static Generation generationOf(Event event) {
    return new Generation(event.position().data(), event.clusterTime());
  }

  /** Before a change of a collection is emitted: says what belongs before it. */
  void beforehand(Change.Streamed change) {
    if (change instanceof Change.Dropped dropped) {
      dropped
          .renamedTo()
          .ifPresent(to -> commits.withdraw("collection " + to + " needs a snapshot"));
    }
    if (change instanceof Change.Created created && needsSnapshot(created)) {
      commits.withdraw("collection " + change.namespace() + " needs a snapshot");
    }
    if (change instanceof Change.Renamed renamed
        && followed.test(renamed.to())
        && !movesWhole(renamed)) {
      commits.withdraw(
          "collection %s was renamed to %s".formatted(change.namespace(), renamed.to()));
    }
  }

  /**
   * Whether all that has the new name is in the sink under the old one, and moves there. Not where
   * the old name is known to be another collection's by now, as where a position was set back
   * before the rename: its rows would move.
   */
  private boolean movesWhole(Change.Renamed renamed) {
    CollectionSnapshot from = ledger.find(renamed.namespace());
    UUID moved = renamed.event().collectionUuid().orElse(null);
    return context.sink().movesRenamed()
        && from != null
        && from.copy().status() == Status.DONE
        && (moved == null || from.copy().uuid() == null || moved.equals(from.copy().uuid()))
        && followed.test(renamed.namespace());
  }

  /** A change of a collection was emitted. */
  void happened(Change.Streamed change) {
    Namespace name = change.namespace();
    Event event = change.event();
    switch (change) {
      case Change.Created created -> created(created);
      case Change.Dropped dropped -> {
        dropped(name, event);
        dropped.renamedTo().filter(followed).ifPresent(to -> arrived(to, event, false));
      }
      case Change.Renamed renamed -> {
        boolean whole = movesWhole(renamed);
        if (followed.test(name)) {
          end(name, event, null);
        }
        if (followed.test(renamed.to())) {
          arrived(renamed.to(), event, whole);
        } else {
          ledger.become(renamed.to(), CollectionCopy.left(generationOf(event)));
        }
      }
      case Change.DatabaseDropped gone -> {
        for (CollectionSnapshot each : List.copyOf(ledger.all())) {
          if (each.namespace.database().equals(name.database())) {
            end(each.namespace, event, null);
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
          // Before the first listing, an unknown name may be that of an old collection.
          case EMPTY_OR_MOVED -> !ledger.isListed() && ledger.find(created.namespace()) == null;
          case EMPTY, NOT_REPLICATED -> false;
        };
  }

  private void created(Change.Created created) {
    Namespace name = created.namespace();
    if (needsSnapshot(created)) {
      arrived(name, created.event(), false);
    } else if (created.contents() != Change.Created.Contents.NOT_REPLICATED) {
      createdEmpty(name, created.event());
    } else if (followed.test(name) && ledger.find(name) == null) {
      notCopyable(name, NO_STREAM);
    }
  }

  private void createdEmpty(Namespace name, Event event) {
    UUID uuid = event.collectionUuid().orElse(null);
    CollectionSnapshot it = ledger.find(name);
    if (uuid == null || !followed.test(name)) {
      return;
    }
    if (it != null && (it.copy().status() == Status.LEFT || isLookedFor(it))) {
      ledger.become(name, CollectionCopy.pending(null, generationOf(event), true));
      listingWanted = true;
    } else if (it == null || !it.copy().isPending()) {
      end(name, event, uuid);
    } else if (it.copy().uuid() != null && !uuid.equals(it.copy().uuid())) {
      restart(it, uuid, event);
    }
  }

  /**
   * Whether it was not there when asked, and nobody knows what became of the one before, as where
   * the history was lost. A listing that is under way may not know yet that there is one again.
   */
  private static boolean isLookedFor(CollectionSnapshot it) {
    return it.copy().isPending() && it.copy().uuid() == null && it.isMissing();
  }

  private void dropped(Namespace name, Event event) {
    CollectionSnapshot it = ledger.find(name);
    UUID gone = event.collectionUuid().orElse(null);
    boolean another =
        it != null
            && it.copy().isPending()
            && it.copy().uuid() != null
            && gone != null
            && !gone.equals(it.copy().uuid());
    if (it != null && another) {
      // It has been made again already, and that one is being copied: this drop empties the table
      // in the sink, the rows of the new one with it.
      restart(it, it.copy().uuid(), event);
    } else if (followed.test(name)) {
      end(name, event, null);
    }
  }

  /** Whatever was being copied of that name is over; what it is from now on, events tell whole. */
  private void end(Namespace name, Event event, @Nullable UUID uuid) {
    if (uuid == null && ledger.isListed()) {
      ledger.forget(name);
    } else {
      ledger.become(name, CollectionCopy.empty(uuid, generationOf(event)));
    }
    ledger.raiseBarrier(event.clusterTime());
  }

  private void restart(CollectionSnapshot it, @Nullable UUID uuid, Event event) {
    Entry.Copyable facts = it.facts();
    CollectionCopy next =
        new CollectionCopy(
            uuid,
            generationOf(event),
            Status.PENDING,
            it.copy().replaces(),
            "",
            List.of(KeyRange.ALL),
            0,
            it.copy().estimated());
    CollectionSnapshot now = ledger.become(it.namespace, next);
    if (facts != null && facts.uuid().equals(uuid)) {
      now.found(facts);
    }
    ledger.raiseBarrier(event.clusterTime());
  }

  private void arrived(Namespace name, Event event, boolean whole) {
    UUID uuid = event.collectionUuid().orElse(null);
    if (whole) {
      end(name, event, uuid);
      return;
    }
    // Rows may be in the sink under the old name, and those that went since would stay.
    ledger.become(name, CollectionCopy.pending(null, generationOf(event), true));
    ledger.raiseBarrier(event.clusterTime());
    listingWanted = true;
  }

  /** An event of a name that nobody told of. */
  void unknown(Namespace name) {
    if (followed.test(name)) {
      commits.withdraw("collection " + name + " needs a snapshot");
      ledger.become(name, CollectionCopy.pending(null, newGeneration(), copiedBefore));
      listingWanted = true;
    }
  }
}
