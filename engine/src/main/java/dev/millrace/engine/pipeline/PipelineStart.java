package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.scope.RecordedPrivateFields;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.pipeline.StartFacts.History;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.Ownership;
import dev.millrace.sink.Sink;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener.Connecting;
import dev.millrace.source.internal.exact.DocumentTimes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections and the first checkpoint of one start of a pipeline.
 *
 * <p>A former leader must not write at the same time as this one. So a start has four phases, and
 * delivers nothing before their end:
 *
 * <ol>
 *   <li>{@link FencedTarget} acquires the term, fences the target and reads its checkpoint.
 *   <li>{@link OpenedSource} opens the change stream there.
 *   <li>{@link StartOwners} settles which tables the pipeline has lost, and which it will take.
 *   <li>{@link FirstCheckpoint} decides on snapshots, and saves them with the start position. Only
 *       then does {@link StartOwners#takeTables} change the recorded owners.
 * </ol>
 *
 * @param lead this instance's leadership, which is checked before each batch is sent
 * @param copySource reads the documents for snapshots; null if the pipeline takes no snapshots
 * @param start the target has everything up to this checkpoint
 * @param documentTimes controls the past cluster times as of which the source looks up the
 *     documents of update events; empty if the source or the target does not support such lookups
 * @param ownership empty if the target records no owners of tables
 */
public record PipelineStart(
    Lead lead,
    Term term,
    CheckpointStore store,
    Sink sink,
    Source source,
    @Nullable CopySource copySource,
    Checkpoint start,
    Optional<DocumentTimes> documentTimes,
    Optional<Ownership> ownership) {
  private static final Logger LOG = LoggerFactory.getLogger(PipelineStart.class);

  /**
   * Runs the four phases.
   *
   * @param resources receives each connection, so that the caller can close it after an error
   */
  static PipelineStart open(
      PipelinePlan plan,
      LeadershipTerm leadershipTerm,
      MetricsRecorder metrics,
      Beginning beginning,
      ResourceStack resources) {
    // Connect to the source early. This is safe before fencing, because it reads no change.
    try (Connecting connecting = plan.source().connect()) {
      FencedTarget target = FencedTarget.open(plan, leadershipTerm, metrics, beginning, resources);
      target
          .stored()
          .flatMap(it -> RecordedPrivateFields.refusal(it, plan.settings()))
          .ifPresent(it -> {
            throw new MillraceException(it, null);
          });
      OpenedSource source = OpenedSource.open(plan, connecting, target, beginning, resources);
      StartOwners.Settlement settled = target.owners().settle(source, target.store());
      FirstCheckpoint first = FirstCheckpoint.decideAndSave(plan, target, source, settled, metrics);
      Optional<Ownership> ownership =
          target.owners().takeTables(settled, first.checkpoint().copy());

      plan.holds().begin(target.stored(), first.checkpoint());
      leadershipTerm.hasStarted = true;
      logStart(plan, source.history(), target.term());
      return new PipelineStart(
          leadershipTerm.lead(),
          target.term(),
          target.store(),
          target.sink(),
          source.stream(),
          source.reader(),
          first.checkpoint(),
          first.documentTimes(),
          ownership);
    }
  }

  private static void logStart(PipelinePlan plan, History history, Term term) {
    String reason = history.stored().isPresent() ? "stored position" : "first start";
    // The key in an event's token includes the shard key, which can be a private field.
    LOG.info(
        "pipeline {}: term {}, starting from position {} ({})",
        plan.name(),
        term,
        history.opened().withoutDocumentKey(),
        history.isLost() ? "changes were lost, new snapshot of all collections" : reason);
  }

  /** The database and the collections of the source, for messages. */
  String followed() {
    return new StoredScope(source.scope()).selection();
  }

  /** Whether a filter excludes some documents of this collection from snapshots. */
  boolean filters(Namespace collection) {
    return copySource != null && copySource.filters(collection);
  }
}
