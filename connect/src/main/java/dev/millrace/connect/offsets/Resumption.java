package dev.millrace.connect.offsets;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Landmark;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Where a task resumes, derived from the offsets of earlier tasks.
 *
 * @param run the id of the {@link Run} to continue; empty to begin a new run
 * @param checkpoint the resume position and the snapshot progress; empty for a first start
 * @param delivered how far earlier tasks have delivered each collection
 * @param snapshotRequests the collections for which the user has requested a new snapshot
 */
public record Resumption(
    Optional<String> run,
    Optional<Checkpoint> checkpoint,
    DeliveredChanges delivered,
    Set<Namespace> snapshotRequests) {

  /** For a task without stored offsets. */
  public static final Resumption FIRST =
      new Resumption(Optional.empty(), Optional.empty(), DeliveredChanges.NONE, Set.of());

  /**
   * Begins a new run at a position that was stored elsewhere, for example by another connector that
   * this one replaces.
   *
   * @param checkpoint its scope must be that of the new run
   */
  public static Resumption at(Checkpoint checkpoint) {
    return new Resumption(
        Optional.empty(),
        Optional.of(checkpoint),
        new DeliveredChanges(checkpoint.position(), Map.of(), null),
        Set.of());
  }

  /** Begins a new run at the same position, with a new snapshot of the run's only collection. */
  Resumption withNewSnapshot(Namespace name) {
    return new Resumption(
        Optional.empty(),
        checkpoint.map(it -> {
          CopyState snapshot = it.copy();
          CollectionCopy pending = CollectionCopy.pending(null, Generation.NONE, true);
          return !snapshot.active()
              ? it
              : it.with(
                  new CopyState(
                      true,
                      snapshot.revision() + 1,
                      false,
                      Map.of(name, pending),
                      snapshot.barrier(),
                      snapshot.committed(),
                      false,
                      snapshot.edits()));
        }),
        delivered,
        Set.of(name));
  }

  /**
   * The stored offsets that concern a task's collections.
   *
   * @param names the assigned collections; for the catch-all task, those that exist or that were
   *     assigned to a task earlier
   * @param isCatchAll whether this is the catch-all task, which follows all unassigned collections
   * @param scope what the task follows, in the format of {@link dev.millrace.source.Source#scope}
   * @param pointers the pointers that were stored for individual collections
   * @param catchAll the pointer of the last catch-all task
   * @param runs the stored runs, by id
   * @param copies the {@linkplain Pointer#copyPartition copies} of the pointers
   */
  public record Stored(
      Set<Namespace> names,
      boolean isCatchAll,
      String scope,
      Map<Namespace, Pointer> pointers,
      Pointer.@Nullable CatchAll catchAll,
      Map<String, Run> runs,
      Map<Namespace, Pointer> copies) {
    /** Creates offsets without copies of the pointers. */
    public Stored(
        Set<Namespace> names,
        boolean isCatchAll,
        String scope,
        Map<Namespace, Pointer> pointers,
        Pointer.@Nullable CatchAll catchAll,
        Map<String, Run> runs) {
      this(names, isCatchAll, scope, pointers, catchAll, runs, Map.of());
    }

    boolean hasSnapshotRequest(Namespace name) {
      return Pointer.SNAPSHOT_AGAIN.equals(pointers.get(name));
    }

    /** Returns the newest pointer to a run of a collection; null if there is none. */
    @Nullable Pointer pointer(Namespace name) {
      return Pointer.later(
          Pointer.later(hasSnapshotRequest(name) ? null : pointers.get(name), copies.get(name)),
          catchAll != null && catchAll.scope().includes(name) ? catchAll.pointer() : null);
    }

    @Nullable Run run(Namespace name) {
      Pointer pointer = pointer(name);
      return pointer == null ? null : runs.get(pointer.run());
    }

    /**
     * Returns the last run of the catch-all task; null if none is stored, or if {@code isCatchAll}
     * is false.
     */
    @Nullable Run catchAllRun() {
      return !isCatchAll || catchAll == null ? null : runs.get(catchAll.pointer().run());
    }
  }

  /**
   * Continues the stored run if its collections are unchanged and no new snapshot is requested.
   * Otherwise merges the runs: takes the oldest position, and keeps each collection's snapshot
   * progress and delivered position. A collection that never had a task gets a snapshot, if
   * snapshots are enabled.
   */
  public static Resumption of(Stored stored) {
    Set<Namespace> snapshotRequests = new HashSet<>();
    Set<String> runIds = new HashSet<>();
    boolean hasNewCollection = false;
    for (Namespace name : stored.names()) {
      Pointer pointer = stored.pointer(name);
      if (stored.hasSnapshotRequest(name)) {
        snapshotRequests.add(name);
      }
      if (pointer == null || !stored.runs().containsKey(pointer.run())) {
        hasNewCollection = true;
      } else {
        runIds.add(pointer.run());
      }
    }
    if (stored.catchAllRun() != null && stored.catchAll() != null) {
      runIds.add(stored.catchAll().pointer().run());
    }
    if (runIds.isEmpty()) {
      return new Resumption(
          Optional.empty(), Optional.empty(), DeliveredChanges.NONE, snapshotRequests);
    }
    if (runIds.size() == 1 && snapshotRequests.isEmpty() && !hasNewCollection) {
      String id = runIds.iterator().next();
      Run run = stored.runs().get(id);
      if (run != null && run.checkpoint().scope().equals(stored.scope())) {
        return new Resumption(
            Optional.of(id), Optional.of(run.checkpoint()), run.delivered(), snapshotRequests);
      }
    }
    return merged(stored, snapshotRequests, hasNewCollection);
  }

  /** Begins a new run at the oldest position of the runs that had this task's collections. */
  private static Resumption merged(
      Stored stored, Set<Namespace> snapshotRequests, boolean hasNewCollection) {
    Map<Namespace, Position> positions = new HashMap<>();
    Map<Namespace, CollectionCopy> snapshots = new TreeMap<>();
    CheckpointMerger merger = new CheckpointMerger(!hasNewCollection && snapshotRequests.isEmpty());
    for (Namespace name : stored.names()) {
      Run run = stored.run(name);
      if (run == null) {
        continue;
      }
      merger.add(run);
      positions.put(name, run.position(name));
      CollectionCopy snapshot = run.copy(name);
      if (snapshot != null) {
        snapshots.put(name, snapshot);
      } else if (run.hasListedCollections()) {
        // The collection was created after the run had listed the collections, so the stream has
        // delivered all its documents. Mark its snapshot as complete, or the next listing would
        // start one.
        snapshots.put(name, CollectionCopy.empty(null, Generation.NONE));
      }
    }
    Run catchAll = stored.catchAllRun();
    if (catchAll != null) {
      merger.add(catchAll);
    }
    snapshotRequests.forEach(
        name -> snapshots.put(name, CollectionCopy.pending(null, Generation.NONE, true)));
    Checkpoint oldest = merger.oldest();
    DeliveredChanges delivered =
        new DeliveredChanges(
            oldest.position(), positions, catchAll == null ? null : catchAll.catchAllPosition());
    Position newestDelivered = delivered.end();
    CopyState snapshot =
        merger.takesSnapshots
            ? new CopyState(
                true,
                merger.revision + 1,
                merger.hasListedCollections,
                snapshots,
                merger.earliestConsistentTime,
                merger.lastConsistentTime,
                false,
                CopyState.Edits.NONE)
            : CopyState.NONE;
    return new Resumption(
        Optional.empty(),
        Optional.of(oldest.in(merger.term).withScope(stored.scope()).with(snapshot)),
        newestDelivered == null || newestDelivered.compareTo(oldest.position()) <= 0
            ? new DeliveredChanges(oldest.position(), Map.of(), null)
            : delivered,
        snapshotRequests);
  }

  /** Combines the checkpoints of several runs. */
  private static final class CheckpointMerger {
    private @Nullable Checkpoint oldest;

    /** The latest landmark of the runs. A restore that undoes any of them undoes this one too. */
    private @Nullable Landmark landmark;

    /** The highest term of the runs. */
    private Term term = Term.NONE;

    /**
     * Whether every run has asked MongoDB for its list of collections, and no collection is new or
     * has a snapshot request. If not, the new run must list the collections again.
     */
    private boolean hasListedCollections;

    private boolean takesSnapshots;

    /** The highest version number of the runs' snapshot progress. */
    private long revision;

    /** The earliest cluster time at which the target may be reported to equal the source. */
    private long earliestConsistentTime;

    /** The last cluster time at which the target was reported to equal the source. */
    private long lastConsistentTime;

    CheckpointMerger(boolean hasListedCollections) {
      this.hasListedCollections = hasListedCollections;
    }

    void add(Run run) {
      Checkpoint it = run.checkpoint();
      if (oldest == null || it.position().compareTo(oldest.position()) < 0) {
        oldest = it;
      }
      term = it.term().compareTo(term) > 0 ? it.term() : term;
      Landmark reached = it.landmark();
      if (reached != null) {
        landmark = landmark == null ? reached : landmark.orLater(reached);
      }
      takesSnapshots |= it.copy().active();
      hasListedCollections &= run.hasListedCollections();
      revision = Math.max(revision, it.copy().revision());
      earliestConsistentTime = ClusterTime.later(earliestConsistentTime, it.copy().barrier());
      lastConsistentTime = ClusterTime.later(lastConsistentTime, it.copy().committed());
    }

    /** Returns the checkpoint with the oldest position, and with the latest landmark. */
    Checkpoint oldest() {
      if (oldest == null) {
        throw new IllegalStateException("no run to merge");
      }
      return landmark == null ? oldest : oldest.reaching(landmark);
    }
  }
}
