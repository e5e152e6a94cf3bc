package dev.millrace.engine.pipeline;

import static dev.millrace.targets.TargetTraits.Flag.SOFT_DELETES;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Namesakes;
import dev.millrace.owner.OccupiedTables;
import dev.millrace.owner.OwnSource;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.owner.Ownership;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.owner.Writer;
import dev.millrace.sink.Sink;
import dev.millrace.sink.parts.Owning;
import dev.millrace.sink.parts.Seizing;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.source.CopyPlan.Overwrite;
import dev.millrace.source.CopySource;
import dev.millrace.source.Origin;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a starting pipeline apart from others in the same target. A {@link PipelineStart} calls the
 * methods in the order of this file: the two refusals in its first phase, {@link #settle} as its
 * third, and {@link #takeTables} at its end. There are three kinds of ownership:
 *
 * <ul>
 *   <li>The target of a sink with {@link Exclusivity} belongs to one pipeline as a whole.
 *   <li>That of a sink with {@link Owning} records an owner for each table.
 *   <li>A sink with {@link Seizing} takes over rows with {@code --overwrite}, and records no
 *       owners.
 * </ul>
 */
final class StartOwners {
  private final PipelinePlan plan;
  private final LeadershipTerm leadershipTerm;
  private final SinkParts parts;

  /** Null without {@code --overwrite}, or if an earlier start has applied it. */
  private final @Nullable Overwrite overwrite;

  /**
   * What the other pipelines mean to this start. {@link #takeTables} completes it.
   *
   * @param progress the snapshot progress, with snapshots of the lost and the seized tables
   * @param overwrite the user's request, with the tables whose rows are other pipelines'
   * @param ownership empty if the target records no owners
   */
  record Settlement(
      CopyState progress,
      @Nullable Overwrite overwrite,
      Optional<Ownership> ownership,
      Seizure seizure) {
    /** Whether {@code --overwrite} takes this table with its kept rows. */
    boolean inheritsKeptRows(Namespace name) {
      return seizure.listed().containsKey(name) && ownership.orElseThrow().inheritsKeptRows(name);
    }
  }

  /**
   * The tables that {@code --overwrite} takes from other pipelines, with their collections' UUIDs.
   *
   * @param listed those of the source's collections
   * @param leftOver those of a predecessor's dropped collections, which it empties
   */
  record Seizure(Map<Namespace, UUID> listed, Map<Namespace, UUID> leftOver) {
    static final Seizure NONE = new Seizure(Map.of(), Map.of());

    Map<Namespace, UUID> all() {
      Map<Namespace, UUID> all = new HashMap<>(listed);
      all.putAll(leftOver);
      return all;
    }
  }

  StartOwners(PipelinePlan plan, LeadershipTerm leadershipTerm, Sink sink) {
    this.plan = plan;
    this.leadershipTerm = leadershipTerm;
    this.parts = sink.parts();
    this.overwrite = pendingOverwrite(plan, leadershipTerm);
  }

  private static @Nullable Overwrite pendingOverwrite(
      PipelinePlan plan, LeadershipTerm leadershipTerm) {
    return leadershipTerm.hasStarted ? null : plan.copy().overwrite();
  }

  /** Describes the starting pipeline to its sink. Asks no server. */
  static PipelineIdentity identity(PipelinePlan plan, LeadershipTerm leadershipTerm) {
    return new PipelineIdentity(
        plan.source(), plan.operations(), pendingOverwrite(plan, leadershipTerm) != null);
  }

  /** Whether this start applies {@code --overwrite}. */
  boolean overwrites() {
    return overwrite != null;
  }

  /**
   * Refuses a target that is another pipeline's as a whole, because a new term can stop that one.
   */
  void refuseOtherPipelineBeforeTerm(CheckpointStore store) {
    if (!overwrites()) {
      parts.exclusivity().ifPresent(it -> leadershipTerm.refuseOtherPipeline(it, store));
    }
  }

  /**
   * Refuses a namesake of a running pipeline that keeps its position in the target. Both use one
   * record there, so a new term would stop the owner.
   */
  void refuseNamesakeBeforeTerm(CheckpointStore positions) {
    Optional<OwnerStore> readable = ownersBeforeFence();
    if (readable.isEmpty()) {
      return;
    }
    leadershipTerm
        .checkpointOfOtherHolder(positions)
        .filter(any -> hasRegistered(readable.get()))
        .ifPresent(stored -> {
          CopyState.Edits edits = stored.copy().edits();
          Namesakes.refuseUnlessMoved(
              readable.get(),
              deployment(edits),
              plan.source().origin(edits).hosts(),
              () -> OwnSource.list(plan.source(), edits));
        });
  }

  /**
   * Refuses a new pipeline whose name is in use for another source. If each has its checkpoint in
   * its own source, the new one would otherwise raise the target's term, which stops the owner.
   */
  void refuseNamesakeBeforeFence() {
    ownersBeforeFence()
        .filter(StartOwners::hasRegistered)
        .ifPresent(store -> {
          String deployment = deployment(CopyState.Edits.NONE);
          String hosts = plan.source().origin(CopyState.Edits.NONE).hosts();
          Namesakes.refuse(store, Owners.read(store), deployment, hosts);
        });
  }

  /** Empty if this start cannot look for a namesake yet, or may replace it. */
  private Optional<OwnerStore> ownersBeforeFence() {
    return parts
        .owning()
        .filter(it -> it.isReadableBeforeFence() && !overwrites())
        .map(Owning::owners);
  }

  private static boolean hasRegistered(OwnerStore store) {
    return store.read().writers().stream().anyMatch(it -> it.pipeline().equals(store.pipeline()));
  }

  private String deployment(CopyState.Edits edits) {
    try (Source source = plan.source().open(Optional.empty(), new StartFrom.Now(), edits)) {
      return source.deployment();
    }
  }

  /**
   * Registers the pipeline in the fenced target, and schedules the snapshots that owners cause. A
   * sink with {@link Seizing} already takes over its rows here.
   */
  Settlement settle(OpenedSource source, CheckpointStore positions) {
    Optional<OwnerStore> store = parts.owning().map(Owning::owners);
    Settlement ofTables =
        store.isPresent()
            ? settleTables(register(store.get(), source, positions), source.progress())
            : new Settlement(source.progress(), overwrite, Optional.empty(), Seizure.NONE);
    return seizeRows(ofTables, source.reader());
  }

  private Ownership register(OwnerStore store, OpenedSource source, CheckpointStore positions) {
    CopyState.Edits edits = source.progress().edits();
    Optional<Checkpoint> stored = source.history().stored();
    Origin origin = plan.source().origin(edits);
    Writer self =
        Writer.starting(store, source.stream(), origin, keepsRows(), leadershipTerm.run().id());
    Ownership ownership =
        new Ownership(
            store,
            new OwnSource(self, origin.subset(), () -> OwnSource.list(plan.source(), edits)),
            origin.follows(),
            plan.copy().isOn(),
            overwrites(),
            stored);
    if (stored.isEmpty() && !overwrites()) {
      // With a checkpoint, the source has already been compared with the stored one.
      Namesakes.refuse(store, ownership.owners(), source.stream().deployment(), origin.hosts());
    }
    if (!overwrites()) {
      Namesakes.refuseLooserRules(store, ownership.owners(), self, origin.follows());
    }
    if (stored.isEmpty()) {
      MissingPosition.check(plan, positions, ownership.owners());
    }
    ownership.register();
    return ownership;
  }

  private boolean keepsRows() {
    return plan.keptRows().anyWith(plan.sink().target().has(SOFT_DELETES));
  }

  private Settlement settleTables(Ownership ownership, CopyState progress) {
    Seizure seizure =
        overwrites() && ownership.owners().hasOthers()
            ? findTablesToSeize(ownership, progress.edits())
            : Seizure.NONE;
    Set<Namespace> seized = seizure.listed().keySet();
    CopyState own = withoutForeignTables(ownership, progress);
    Set<Namespace> replaced = new HashSet<>(seized);
    if (overwrites()) {
      replaced.addAll(occupiedTables(ownership, progress).seize());
    }
    return new Settlement(
        own.active() ? Refills.replacing(own, replaced) : own,
        overwrite == null ? null : including(overwrite, seized, ownership),
        Optional.of(ownership),
        seizure);
  }

  private OccupiedTables occupiedTables(Ownership ownership, CopyState progress) {
    Owning owning = parts.owning().orElseThrow();
    return new OccupiedTables(
        ownership,
        owning,
        progress,
        parts.suspended().keySet(),
        plan.sink().target()::keepsHistoryOf);
  }

  /** A neighbour keeps a table if this source has nothing to put there. */
  private Seizure findTablesToSeize(Ownership ownership, CopyState.Edits edits) {
    try (CopySource source = plan.source().copying(edits)) {
      CopySource.Listing listing = source.list(ClusterTime.NONE);
      Map<Namespace, UUID> leftOver =
          ownership.ofPredecessors(it -> !listing.collections().containsKey(it));
      Map<Namespace, UUID> listed = new HashMap<>(OwnSource.uuidsIn(listing));
      listed.keySet().removeIf(it -> ownership.owners().othersOf(it).isEmpty());
      return new Seizure(listed, leftOver);
    }
  }

  /**
   * Schedules snapshots of the lost tables. Forgets the tables that were found in the target, if
   * they are a neighbour's.
   */
  private static CopyState withoutForeignTables(Ownership ownership, CopyState progress) {
    Map<Namespace, CollectionCopy> known = new HashMap<>(progress.collections());
    boolean hasForgotten =
        known
            .entrySet()
            .removeIf(it ->
                it.getValue().isFound()
                    && ownership.owners().isForeign(it.getKey())
                    && !ownership.isOfPredecessor(it.getKey()));
    // again() raises the revision, so that the stores write the shorter list.
    return ownership
        .owners()
        .withoutForeignTables(hasForgotten ? progress.with(known).again(Set.of()) : progress);
  }

  /**
   * Returns the request with the tables whose rows it removes, because they are other pipelines'.
   */
  private static Overwrite including(
      Overwrite request, Set<Namespace> seized, Ownership ownership) {
    Set<Namespace> foreign = new HashSet<>(request.foreign());
    foreign.addAll(seized);
    foreign.removeIf(ownership::inheritsKeptRows);
    return new Overwrite(foreign, request.all());
  }

  /**
   * Lets a sink with {@link Seizing} take over the rows of the source's collections. It does not
   * record whether their owner kept rows, so only this pipeline's settings decide.
   */
  private Settlement seizeRows(Settlement before, @Nullable CopySource reader) {
    Overwrite request = before.overwrite();
    Seizing seizing = parts.seizing().orElse(null);
    if (request == null || reader == null || seizing == null) {
      return before;
    }
    boolean keepsRows = keepsRows();
    Set<Namespace> seized =
        seizing.seize(reader.list(ClusterTime.NONE).copyable().keySet(), keepsRows);
    Set<Namespace> foreign = new HashSet<>(request.foreign());
    if (keepsRows) {
      foreign.removeAll(seized);
    }
    return new Settlement(
        Refills.replacing(before.progress(), seized),
        new Overwrite(foreign, request.all()),
        before.ownership(),
        before.seizure());
  }

  /**
   * Takes the seized tables, and those that pass from a predecessor. Call it when the first
   * checkpoint is stored. After a crash, a table that was taken earlier would look like the
   * pipeline's own, and get no snapshot. A table without an owner is claimed later, by the first
   * batch that writes it.
   *
   * @param snapshots the snapshot progress in that checkpoint
   * @return empty if the target records no owners
   */
  Optional<Ownership> takeTables(Settlement settled, CopyState snapshots) {
    settled
        .ownership()
        .ifPresent(ownership -> {
          ownership.seize(settled.seizure().all());
          OccupiedTables occupied = occupiedTables(ownership, snapshots);
          ownership.inherit(snapshots, occupied);
          ownership.findOutdated(snapshots, parts::collections);
          parts.owning().orElseThrow().guardWith(ownership.guard(occupied));
        });
    return settled.ownership();
  }
}
