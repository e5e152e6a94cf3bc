package dev.millrace.engine.pipeline;

import static dev.millrace.source.SourceTraits.Flag.OF_VIEWS;

import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.snapshot.DurableState;
import dev.millrace.engine.snapshot.ReadRequests;
import dev.millrace.engine.snapshot.ReplayStream;
import dev.millrace.engine.snapshot.Sequencer;
import dev.millrace.engine.snapshot.SinkFacts;
import dev.millrace.engine.snapshot.SnapshotContext;
import dev.millrace.engine.snapshot.SnapshotCoordinator;
import dev.millrace.engine.snapshot.SnapshotLog;
import dev.millrace.engine.snapshot.SnapshotRules;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The connected stages of a pipeline, without threads, so that tests can step them.
 *
 * @param snapshotReaders first the stage for short requests, such as listing the collections, then
 *     those that read snapshot rows; empty if the pipeline takes no snapshots
 */
record PipelineParts(
    ResourceStack resources,
    PipelineStart opened,
    EventQueue queue,
    ReadRequests reads,
    SnapshotCoordinator coordinator,
    ReadStage reader,
    SaveStage saver,
    DeliverStage deliverer,
    List<SnapshotReadStage> snapshotReaders)
    implements AutoCloseable {

  /**
   * Opens all connections. If one fails, closes the others.
   *
   * @param nanoClock as {@link System#nanoTime}
   */
  static PipelineParts open(
      PipelinePlan plan,
      LeadershipTerm leadershipTerm,
      MetricsRecorder metrics,
      Beginning beginning,
      SnapshotRules rules,
      LongSupplier nanoClock) {
    ResourceStack resources = new ResourceStack();
    resources.<AutoCloseable>keep(plan.memory()::release);
    try {
      PipelineStart opened =
          PipelineStart.open(plan, leadershipTerm, metrics, beginning, resources);
      SinkFacts sink = new SinkFacts(opened.sink(), plan.keptRows());
      SnapshotContext context =
          SnapshotContext.of(plan.copy(), plan.memory(), opened.start(), sink, rules, nanoClock);
      return connect(plan, opened, context, metrics, resources);
    } catch (RuntimeException | Error e) {
      resources.close();
      throw e;
    }
  }

  private static PipelineParts connect(
      PipelinePlan plan,
      PipelineStart opened,
      SnapshotContext context,
      MetricsRecorder metrics,
      ResourceStack resources) {
    LongSupplier nanoClock = context.nanoClock();
    CopySource copySource = opened.copySource();
    opened
        .source()
        .parts()
        .memoryLimits()
        .ifPresent(it -> {
          it.limitMemory(plan.memory()::fraction);
          it.beforeLargeDocument(() -> BatchFiller.awaitTurn(plan.memory()));
        });
    EventQueue queue = new EventQueue(() -> plan.memory().ofReadAhead(plan.readAheadBytes()));
    ReadRequests reads = new ReadRequests(queue::wake, copySource);
    ReadRounds rounds = new ReadRounds(plan.gather(), nanoClock);
    ReadStage reader = new ReadStage(opened.source(), queue, metrics, plan.memory(), rounds);
    long saveEvery = plan.saveEvery().toMillis();
    SaveStage saver =
        new SaveStage(
            plan.name(), opened.store(), metrics, metrics.reach, nanoClock, saveEvery, queue::wake);
    DurableState durable = new DurableState(context.sink(), opened.start(), saver::saved);
    SnapshotLog log =
        new SnapshotLog(
            plan.name(),
            opened.followed(),
            new StoredScope(opened.source().scope()).hasViews(),
            opened::filters,
            context);
    SnapshotCoordinator coordinator =
        new SnapshotCoordinator(
            context,
            queue,
            reads,
            resources.keep(new ReplayStream(after -> openStream(plan, opened.start().at(after)))),
            durable,
            log,
            name -> copySource != null && copySource.follows(name),
            plan.holds(),
            opened.start());
    opened.source().traits().scanEvery().ifPresent(coordinator::scanEvery);
    if (opened.source().traits().has(OF_VIEWS)) {
      coordinator.followViews();
    }
    metrics.tablesReached(coordinator.freshness());
    Sequencer sequencer = new Sequencer(opened.start(), queue, coordinator, plan.operations());
    DeliverStage deliverer =
        new DeliverStage(
            opened, queue, reads, sequencer, coordinator, saver, metrics, plan, nanoClock);
    List<SnapshotReadStage> snapshotReaders = new ArrayList<>();
    if (copySource != null) {
      snapshotReaders.add(new SnapshotReadStage(copySource, reads, false));
      for (int i = 0; i < plan.copy().parallelism(); i++) {
        snapshotReaders.add(new SnapshotReadStage(copySource, reads, true));
      }
    }
    return new PipelineParts(
        resources, opened, queue, reads, coordinator, reader, saver, deliverer, snapshotReaders);
  }

  private static Source openStream(PipelinePlan plan, Checkpoint after) {
    Source source = plan.source().open(Optional.of(after), plan.startFrom(), after.copy().edits());
    if (after.position().isOfScan() || source.opened().isOfScan()) {
      source.close();
      throw Failure.fatal("MR-SCAN-REFUSED", "a scan has no changes to read again");
    }
    source.parts().memoryLimits().ifPresent(it -> it.limitMemory(plan.memory()::fraction));
    return source;
  }

  /** Stops all readers. Queued changes can still be delivered. */
  void stopReading() {
    reader.stop();
    reads.close();
  }

  @Override
  public void close() {
    resources.close();
    coordinator.requests().close();
  }
}
