package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.CopyPlan.Overwrite;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.internal.owner.Origin;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.owner.internal.Namesakes;
import dev.millrace.owner.internal.OwnSource;
import dev.millrace.owner.internal.OwnerStore;
import dev.millrace.owner.internal.Owners;
import dev.millrace.owner.internal.Ownership;
import dev.millrace.owner.internal.OwningSink;
import dev.millrace.owner.internal.Run;
import dev.millrace.owner.internal.SeizingSink;
import dev.millrace.owner.internal.Writer;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Settles at a start which tables the pipeline has lost, and which it takes with {@code
 * --overwrite}.
 */
final class StartOwners {
  private final Sink sink;
  private final Ownership ownership;

  /** The source's collections whose tables {@code --overwrite} takes from other pipelines. */
  private final Map<Namespace, UUID> toSeize = new HashMap<>();

  /** The dropped collections of a predecessor, whose tables {@code --overwrite} empties. */
  private final Map<Namespace, UUID> leftOver = new HashMap<>();

  private StartOwners(Sink sink, Ownership ownership) {
    this.sink = sink;
    this.ownership = ownership;
  }

  /**
   * Refuses a new pipeline whose name is in use for another source. If each has its checkpoint in
   * its own source, the new one would otherwise raise the target's term, which stops the owner.
   */
  static void refuseNamesakeBeforeFence(PipelinePlan plan, Sink sink) {
    OwnerStore store = sink instanceof OwningSink it ? it.ownersBeforeFence().orElse(null) : null;
    if (store == null
        || plan.copy().overwrite() != null
        || store.read().writers().stream()
            .noneMatch(it -> it.pipeline().equals(store.pipeline()))) {
      return;
    }
    try (Source source =
        plan.source().open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)) {
      String hosts = Origin.of(plan.source(), CopyState.Edits.NONE).hosts();
      Namesakes.refuse(store, Owners.read(store), source.deployment(), hosts);
    }
  }

  /** Registers the pipeline in the fenced target. Empty if the target records no owners. */
  static Optional<StartOwners> register(
      PipelinePlan plan,
      Run run,
      Sink sink,
      Source source,
      Optional<Checkpoint> stored,
      CopyState.Edits edits,
      boolean overwrites) {
    if (!(sink instanceof OwningSink owning)) {
      return Optional.empty();
    }
    return owning
        .owners()
        .map(store -> {
          Origin origin = Origin.of(plan.source(), edits);
          Writer self = Writer.starting(store, source, origin, keepsRows(plan, sink), run.id());
          Ownership ownership =
              new Ownership(
                  store,
                  new OwnSource(self, origin.subset(), () -> OwnSource.list(plan.source(), edits)),
                  origin.follows(),
                  plan.copy().isOn(),
                  overwrites,
                  stored);
          if (stored.isEmpty() && !overwrites) {
            // With a checkpoint, the source has already been compared with the stored one.
            Namesakes.refuse(store, ownership.owners(), source.deployment(), origin.hosts());
          }
          ownership.register();
          StartOwners start = new StartOwners(sink, ownership);
          if (overwrites && ownership.owners().hasOthers()) {
            start.findTablesToSeize(plan.source(), edits);
          }
          return start;
        });
  }

  static boolean keepsRows(PipelinePlan plan, Sink sink) {
    return (sink instanceof OwningSink it && it.softDeletes())
        || new KeptRows(plan.operations(), sink.keepsDropped()).any();
  }

  /** A neighbour keeps a table if this source has nothing to put there. */
  private void findTablesToSeize(SourceOpener opener, CopyState.Edits edits) {
    try (CopySource source = opener.copying(edits)) {
      CopySource.Listing listed = source.list(ClusterTime.NONE);
      leftOver.putAll(ownership.ofPredecessors(it -> !listed.collections().containsKey(it)));
      listed
          .copyable()
          .forEach((name, it) -> {
            if (!ownership.owners().othersOf(name).isEmpty()) {
              toSeize.put(name, it.uuid());
            }
          });
    }
  }

  /**
   * Schedules snapshots of the lost and the seized tables. Forgets the tables that were found in
   * the target, if they are a neighbour's.
   */
  CopyState withoutForeignTables(CopyState progress) {
    Map<Namespace, CollectionCopy> known = new HashMap<>(progress.collections());
    boolean hasForgotten =
        known
            .entrySet()
            .removeIf(it ->
                it.getValue().isFound()
                    && ownership.owners().isForeign(it.getKey())
                    && !ownership.isOfPredecessor(it.getKey()));
    // again() raises the revision, so that the stores write the shorter list.
    CopyState next =
        ownership
            .owners()
            .withoutForeignTables(hasForgotten ? progress.with(known).again(Set.of()) : progress);
    return next.active() ? Refills.replacing(next, toSeize.keySet()) : next;
  }

  /**
   * Returns the request with the tables whose rows it removes, because they are other pipelines'.
   */
  Overwrite including(Overwrite request) {
    Set<Namespace> foreign = new HashSet<>(request.foreign());
    foreign.addAll(toSeize.keySet());
    foreign.removeIf(ownership::inheritsKeptRows);
    return new Overwrite(foreign, request.all());
  }

  /** Whether {@code --overwrite} takes this table with its kept rows. */
  boolean inheritsKeptRows(Namespace name) {
    return toSeize.containsKey(name) && ownership.inheritsKeptRows(name);
  }

  /**
   * Call it when the first checkpoint is stored. After a crash, a table that was taken earlier
   * would look like the pipeline's own, and get no snapshot.
   */
  Ownership complete(CopyState progress) {
    toSeize.putAll(leftOver);
    ownership.seize(toSeize);
    ownership.inherit(progress);
    ownership.findOutdated(progress, sink::collections);
    ((OwningSink) sink).guardWith(ownership.guard());
    return ownership;
  }

  /** What a start has to do after it has taken rows from other pipelines. */
  record Seizure(CopyState progress, Overwrite request) {}

  /**
   * Takes over the rows of the source's collections. Such a sink does not record whether their
   * owner kept rows, so only this pipeline's settings decide.
   */
  static Seizure seizeRows(
      SeizingSink sink,
      boolean keepsRows,
      CopySource source,
      CopyState progress,
      Overwrite request) {
    Set<Namespace> seized =
        sink.seize(source.list(ClusterTime.NONE).copyable().keySet(), keepsRows);
    Set<Namespace> foreign = new HashSet<>(request.foreign());
    if (keepsRows) {
      foreign.removeAll(seized);
    }
    return new Seizure(Refills.replacing(progress, seized), new Overwrite(foreign, request.all()));
  }
}
