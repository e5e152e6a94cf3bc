package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.CopyPlan.Overwrite;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.internal.owner.Origin;
import dev.millrace.internal.owner.OwnerStore;
import dev.millrace.internal.owner.Ownership;
import dev.millrace.internal.owner.OwningSink;
import dev.millrace.internal.owner.Run;
import dev.millrace.internal.owner.SeizingSink;
import dev.millrace.internal.owner.Writer;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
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
  private final OwningSink sink;
  private final Ownership ownership;

  /** The source's collections whose tables {@code --overwrite} takes from other pipelines. */
  private final Map<Namespace, UUID> toSeize = new HashMap<>();

  /** The dropped collections of a predecessor, whose tables {@code --overwrite} empties. */
  private final Map<Namespace, UUID> leftOver = new HashMap<>();

  private StartOwners(OwningSink sink, Ownership ownership) {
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
      Writer self =
          new Writer(store.pipeline(), source.deployment(), hosts, "", false, Run.UNKNOWN);
      new Ownership(store, self, any -> true, Optional.empty()).refuseNamesake();
    }
  }

  /** Registers the pipeline in the fenced target. Empty if the target records no owners. */
  static Optional<StartOwners> register(
      PipelinePlan plan,
      Run run,
      Sink sink,
      StartFacts.History history,
      CopyState.Edits edits,
      boolean overwrites) {
    if (!(sink instanceof OwningSink owning)) {
      return Optional.empty();
    }
    return owning
        .owners()
        .map(store -> {
          Origin origin = Origin.of(plan.source(), edits);
          boolean keepsRows =
              owning.softDeletes() || new KeptRows(plan.operations(), sink.keepsDropped()).any();
          Writer self =
              new Writer(
                  store.pipeline(),
                  history.deployment(),
                  origin.hosts(),
                  Writer.rulesIn(history.scope()),
                  keepsRows,
                  run.id());
          Ownership ownership = new Ownership(store, self, origin.follows(), history.stored());
          if (history.stored().isEmpty() && !overwrites) {
            // With a checkpoint, the source has already been compared with the stored one.
            ownership.refuseNamesake();
          }
          ownership.register();
          StartOwners start = new StartOwners(owning, ownership);
          if (overwrites && ownership.owners().hasOthers()) {
            start.findTablesToSeize(plan.source(), edits);
          }
          return start;
        });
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

  /** Also forgets the tables that were found in the target, if they are a neighbour's. */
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
    return ownership
        .owners()
        .withoutForeignTables(hasForgotten ? progress.with(known).again(Set.of()) : progress);
  }

  /** Returns the request with the tables that it takes from other pipelines. */
  Overwrite including(Overwrite request) {
    Set<Namespace> foreign = new HashSet<>(request.foreign());
    foreign.addAll(toSeize.keySet());
    return new Overwrite(foreign, request.all());
  }

  /**
   * Call it when the first checkpoint is stored. After a crash, a table that was taken earlier
   * would look like the pipeline's own, and get no snapshot.
   */
  Ownership complete() {
    toSeize.putAll(leftOver);
    ownership.seize(toSeize);
    sink.guardWith(ownership.guard());
    return ownership;
  }

  /** Takes over the rows of the source's collections, and returns the request that sweeps them. */
  static Overwrite seizeRows(
      SeizingSink sink, CopySource source, CopyState progress, Overwrite request) {
    Set<Namespace> foreign =
        new HashSet<>(sink.seize(source.list(ClusterTime.NONE).copyable().keySet()));
    // A known collection gets a snapshot anyway. As a foreign one, it would lose its kept rows.
    foreign.removeAll(progress.collections().keySet());
    foreign.addAll(request.foreign());
    return new Overwrite(foreign, request.all());
  }
}
