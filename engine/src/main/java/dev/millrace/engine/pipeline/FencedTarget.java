package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.sweep.SecondOpinion;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.targets.SinkContext;
import java.util.Optional;

/**
 * The first phase of a {@link PipelineStart}. After it, this instance has the term, and the target
 * rejects the writes of earlier leaders.
 *
 * @param stored the checkpoint to resume from; empty at the first start
 * @param times up to which time each table has all changes; empty without a checkpoint
 */
record FencedTarget(
    CheckpointStore store,
    Sink sink,
    StartOwners owners,
    Term term,
    Optional<Checkpoint> stored,
    Optional<Freshness> times) {

  static FencedTarget open(
      PipelinePlan plan,
      LeadershipTerm leadershipTerm,
      MetricsRecorder metrics,
      Beginning beginning,
      ResourceStack resources) {
    CheckpointStore store = resources.keep(plan.store().get());
    try {
      return fence(plan, store, leadershipTerm, metrics, beginning, resources);
    } catch (MillraceException e) {
      // The warnings about the oplog need the position of a stopped pipeline.
      leadershipTerm
          .findStoredStop(store, e)
          .flatMap(CheckpointStore.Stored::checkpoint)
          .ifPresent(it -> metrics.resumesFrom(it.position()));
      throw e;
    }
  }

  private static FencedTarget fence(
      PipelinePlan plan,
      CheckpointStore store,
      LeadershipTerm leadershipTerm,
      MetricsRecorder metrics,
      Beginning beginning,
      ResourceStack resources) {
    // Before a sweep deletes rows, SecondOpinion checks in the source that a sample of their
    // documents no longer exists. It connects only then.
    SecondOpinion sweeps = new SecondOpinion(plan.source()::copying);
    SinkContext context =
        SinkContext.of(plan.name())
            .withSweeps(sweeps)
            .withIdentity(StartOwners.identity(plan, leadershipTerm));
    Sink sink = resources.keep(openSink(plan, context, leadershipTerm, store));
    resources.keep(sweeps);

    StartOwners owners = new StartOwners(plan, leadershipTerm, sink);
    owners.refuseOtherPipelineBeforeTerm(store);
    owners.refuseNamesakeBeforeTerm(store);
    Begun begun =
        leadershipTerm.acquireAndFence(
            store, sink, beginning != Beginning.STORED, owners::refuseNamesakeBeforeFence);

    Optional<Checkpoint> stored = begun.checkpoint();
    // Record the position now, so that the status shows it even if the source cannot be opened.
    stored.ifPresent(checkpoint -> metrics.resumesFrom(checkpoint.position()));
    // A suspended table is complete at most up to its bookmark.
    Optional<Freshness> times =
        stored.map(
            it -> Freshness.of(it, sink.parts().suspended().keySet(), sink.parts().bookmarks()));
    times.ifPresent(metrics::tablesReached);
    return new FencedTarget(store, sink, owners, begun.term(), stored, times);
  }

  private static Sink openSink(
      PipelinePlan plan,
      SinkContext context,
      LeadershipTerm leadershipTerm,
      CheckpointStore store) {
    try {
      return plan.sink().open(context);
    } catch (MillraceException e) {
      leadershipTerm.lookForStoredPosition(store, e);
      throw e;
    }
  }
}
