package dev.millrace.engine.snapshot;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.age.TableTime;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Recovery.Gap;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The mutable form of the snapshot progress that each checkpoint stores. It always matches what the
 * {@link Sequencer} has emitted.
 */
final class SnapshotProgress {
  /** Whether the pipeline takes snapshots. */
  private final boolean active;

  private final Map<Namespace, CollectionSnapshot> collections = new TreeMap<>();

  /**
   * The collections with an incomplete snapshot. They have their own map, so that the delivering
   * thread need not search all collections at each step.
   */
  private final NavigableMap<Namespace, CollectionSnapshot> pending = new TreeMap<>();

  /** The pending collections for whose snapshots the change stream may have to pause. */
  private final Map<Namespace, CollectionSnapshot> mayHoldStream = new TreeMap<>();

  private final Set<Namespace> withGap = new HashSet<>();

  /**
   * For each collection, the revision in which its snapshot last began or ended. The entry is
   * removed when the target has acknowledged that revision.
   */
  private final Map<Namespace, Long> redefinedAtRevision = new HashMap<>();

  /** Whether the source was asked which of the followed collections exist. */
  private boolean listed;

  /** The earliest cluster time that a commit point may have. */
  private long barrier;

  /** The time of the last commit point; 0 before the first. */
  private long committed;

  /** Whether the last commit point is still valid. */
  private boolean consistent;

  /** The collections that an operator has added, removed or paused. */
  private CopyState.Edits edits;

  private long revision;

  /** The immutable form of this progress. {@code state()} rebuilds it if the revision has grown. */
  private CopyState state;

  private boolean collectionChanged;

  /**
   * Caches the last result of {@link #find}: successive events usually have the same collection.
   */
  private @Nullable CollectionSnapshot lastFound;

  /** The times of the tables as of the last acknowledged batch. */
  private Freshness stored;

  SnapshotProgress(CopyState start, Freshness stored) {
    this.stored = stored;
    active = start.active();
    start.collections().forEach((name, copy) -> updateIndexes(new CollectionSnapshot(name, copy)));
    listed = start.listed();
    barrier = start.barrier();
    committed = start.committed();
    consistent = start.consistent();
    edits = start.edits();
    revision = start.revision();
    state = start;
  }

  boolean isActive() {
    return active;
  }

  CopyState state() {
    if (state.revision() != revision) {
      state =
          new CopyState(
              active,
              revision,
              listed,
              copies(),
              barrier,
              committed,
              consistent,
              edits,
              state.keptBy());
      collectionChanged = false;
    }
    return state;
  }

  /**
   * Returns the progress of all collections. If none has changed, it returns the same map as
   * before, whose JSON is cached.
   */
  private Map<Namespace, CollectionCopy> copies() {
    if (!collectionChanged) {
      return state.collections();
    }
    Map<Namespace, CollectionCopy> copies = new TreeMap<>();
    collections.forEach((name, snapshot) -> copies.put(name, snapshot.copy()));
    return copies;
  }

  long revision() {
    return revision;
  }

  /** Call it after changing a collection, so that the next checkpoint includes the change. */
  void changed() {
    revision++;
    collectionChanged = true;
  }

  @Nullable CollectionSnapshot find(Namespace namespace) {
    CollectionSnapshot last = lastFound;
    if (last != null && last.namespace.equals(namespace)) {
      return last;
    }
    CollectionSnapshot found = collections.get(namespace);
    if (found != null) {
      lastFound = found;
    }
    return found;
  }

  Collection<CollectionSnapshot> all() {
    return collections.values();
  }

  Collection<CollectionSnapshot> pending() {
    return pending.values();
  }

  /** The pending collections in round-robin order: those after this name, then the others. */
  List<Collection<CollectionSnapshot>> pendingAfter(Namespace name) {
    return List.of(pending.tailMap(name, false).values(), pending.headMap(name, true).values());
  }

  /**
   * Returns the pending collections for which the change stream may have to pause, because some
   * tables need their whole snapshot before any event. The result is a live view: the caller
   * removes each collection that needs no pause, so that it is not checked again.
   */
  Collection<CollectionSnapshot> mayHoldStream() {
    return mayHoldStream.values();
  }

  /**
   * The UUIDs of non-empty collections with a complete snapshot. When the source lists its
   * collections, it need not read the sizes of these. Empty until the current selection of
   * collections has been listed once.
   */
  Map<Namespace, UUID> completedUuids() {
    Map<Namespace, UUID> uuids = new HashMap<>();
    collections.forEach((name, snapshot) -> {
      CollectionCopy copy = snapshot.copy();
      UUID uuid = copy.uuid();
      if (listed
          && uuid != null
          && copy.status() == CollectionCopy.Status.DONE
          && copy.copied() > 0) {
        uuids.put(name, uuid);
      }
    });
    return uuids;
  }

  /**
   * The collections that must catch up on changes that they missed while suspended. Their new
   * events are withheld meanwhile.
   */
  Set<Namespace> withGap() {
    return withGap;
  }

  /** Returns the part of the stream that the collection missed while suspended, or null. */
  @Nullable Gap gap(Namespace name) {
    CollectionSnapshot it = withGap.isEmpty() ? null : find(name);
    return it == null ? null : it.copy().recovery().gap();
  }

  /**
   * Records that the target has received a row of this collection. If a later start of the pipeline
   * finds the table empty, it can then tell that rows may have been lost.
   */
  void filled(Namespace name) {
    CollectionSnapshot it = find(name);
    if (it != null && it.copy().copied() == 0 && !it.copy().recovery().filled()) {
      it.update(it.copy().filled());
      changed();
    }
  }

  /** Records that the table lacks documents, because several shards have the same {@code _id}. */
  void foundSharedIds(Namespace name) {
    CollectionSnapshot it = find(name);
    if (it != null && !it.copy().hasFoundSharedIds()) {
      it.update(it.copy().withSharedIds());
      changed();
    }
  }

  /** Records that the missed changes of a collection were emitted up to this position. */
  void narrowGap(Namespace name, Position through) {
    CollectionSnapshot it = Objects.requireNonNull(find(name));
    it.update(it.copy().behind(new Gap(Objects.requireNonNull(gap(name)).uuid(), through)));
    changed();
  }

  private void updateIndexes(CollectionSnapshot snapshot) {
    if (snapshot.copy().recovery().gap() == null) {
      withGap.remove(snapshot.namespace);
    } else {
      withGap.add(snapshot.namespace);
    }
    collections.put(snapshot.namespace, snapshot);
    if (snapshot.copy().isPending()) {
      pending.put(snapshot.namespace, snapshot);
      mayHoldStream.put(snapshot.namespace, snapshot);
    } else {
      pending.remove(snapshot.namespace);
      mayHoldStream.remove(snapshot.namespace);
    }
  }

  /**
   * Replaces the progress of a collection, as when its snapshot begins or ends. Adds the collection
   * if it is unknown.
   */
  CollectionSnapshot become(Namespace namespace, CollectionCopy copy) {
    CollectionSnapshot snapshot = collections.get(namespace);
    if (snapshot == null) {
      snapshot = new CollectionSnapshot(namespace, withTime(copy, copy));
    } else {
      snapshot.become(withTime(snapshot.copy(), copy));
    }
    updateIndexes(snapshot);
    changed();
    redefinedAtRevision.put(namespace, revision);
    return snapshot;
  }

  /**
   * Returns {@code next} with the time of its table stored in it, if its snapshot is pending. The
   * table's age then keeps counting from that time, even if the snapshot has to start again.
   */
  private CollectionCopy withTime(CollectionCopy before, CollectionCopy next) {
    if (!next.isPending()) {
      return next;
    }
    // If the generation is unchanged, or the new state records that the table was complete, the
    // table still has its rows, and its time stays valid. Otherwise an event such as a rename has
    // replaced or removed the rows, so the table counts as incomplete.
    boolean keepsRows =
        next.generation().equals(before.generation()) || next.recovery().wasComplete();
    return TableTime.of(before, stored.position())
        .or(() -> TableTime.of(next, stored.position()))
        .map(it -> keepsRows ? it : it.damaged())
        .orElseThrow()
        .storeIn(next);
  }

  /**
   * Sets the time of a suspended collection's table back to its value in {@code stored}. The target
   * skips the collection's changes, so a later time would make the table look more current than it
   * is.
   */
  void keepStoredTime(Namespace name) {
    CollectionSnapshot it = Objects.requireNonNull(find(name));
    CollectionCopy next =
        stored.timeOf(name).map(time -> time.storeIn(it.copy())).orElse(it.copy());
    if (!next.equals(it.copy())) {
      it.update(next);
      changed();
    }
  }

  Freshness stored() {
    return stored;
  }

  void stored(Freshness next) {
    stored = next;
  }

  void forget(Namespace namespace) {
    CollectionSnapshot gone = collections.remove(namespace);
    if (gone != null) {
      pending.remove(namespace);
      withGap.remove(namespace);
      mayHoldStream.remove(namespace);
      gone.become(CollectionCopy.empty(null, gone.copy().generation()));
      lastFound = null;
      changed();
      redefinedAtRevision.put(namespace, revision);
    }
  }

  /** Records that the target has acknowledged the checkpoint of this revision. */
  void acknowledged(long storedRevision) {
    if (!redefinedAtRevision.isEmpty()) {
      redefinedAtRevision.values().removeIf(since -> since <= storedRevision);
    }
  }

  /**
   * The revision in which the collection's snapshot began or ended; 0 once that is acknowledged.
   */
  long redefinedAt(Namespace namespace) {
    return redefinedAtRevision.getOrDefault(namespace, 0L);
  }

  boolean isListed() {
    return listed;
  }

  /** Records that the source's collections were listed. */
  void listed() {
    if (!listed) {
      listed = true;
      revision++;
    }
  }

  /** Prevents commit points before this time. */
  void raiseBarrier(long time) {
    if (ClusterTime.isAfter(time, barrier)) {
      barrier = time;
      revision++;
    }
  }

  long barrier() {
    return barrier;
  }

  long committed() {
    return committed;
  }

  boolean isConsistent() {
    return consistent;
  }

  /** Records a commit point at this cluster time. */
  void commit(long time) {
    committed = time;
    consistent = true;
    revision++;
  }

  /** Records that the last commit point is no longer valid. */
  void withdraw() {
    consistent = false;
    revision++;
  }

  CopyState.Edits edits() {
    return edits;
  }

  void edit(CopyState.Edits next) {
    edits = next;
    revision++;
  }

  boolean isPaused(Namespace namespace) {
    return edits.pauses(namespace);
  }

  boolean isAnyPending() {
    return active && (!listed || !pending.isEmpty());
  }
}
