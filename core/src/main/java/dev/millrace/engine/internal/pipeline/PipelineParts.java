package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.internal.snapshot.DurableState;
import dev.millrace.engine.internal.snapshot.ReadRequests;
import dev.millrace.engine.internal.snapshot.Sequencer;
import dev.millrace.engine.internal.snapshot.SnapshotContext;
import dev.millrace.engine.internal.snapshot.SnapshotCoordinator;
import dev.millrace.engine.internal.snapshot.SnapshotRules;
import dev.millrace.model.CopyState;
import dev.millrace.source.CopySource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates and connects the stages of a pipeline, without threads, so that tests can step them. */
final class PipelineParts implements AutoCloseable {
  private final ResourceStack resources;
  private final PipelineStart opened;
  private final EventQueue queue;
  private final ReadRequests reads;
  private final SnapshotCoordinator coordinator;
  private final ReadStage reader;
  private final SaveStage saver;
  private final DeliverStage deliverer;
  private final HistoryWatch watch;
  private final List<SnapshotReadStage> snapshotReaders = new ArrayList<>();

  /**
   * Opens all connections. If one fails, closes the others.
   *
   * @param nanoClock as {@link System#nanoTime}
   */
  static PipelineParts open(
      PipelinePlan plan,
      LeadershipTerm leadershipTerm,
      MetricsRecorder metrics,
      PipelineStart.Beginning beginning,
      SnapshotRules rules,
      LongSupplier nanoClock) {
    ResourceStack resources = new ResourceStack();
    try {
      PipelineStart opened =
          PipelineStart.open(plan, leadershipTerm, metrics, beginning, resources);
      SnapshotContext context =
          SnapshotContext.of(plan, opened.start(), opened.sink(), rules, nanoClock);
      return new PipelineParts(plan, opened, context, metrics, resources);
    } catch (RuntimeException | Error e) {
      resources.close();
      throw e;
    }
  }

  private PipelineParts(
      PipelinePlan plan,
      PipelineStart opened,
      SnapshotContext context,
      MetricsRecorder metrics,
      ResourceStack resources) {
    this.resources = resources;
    this.opened = opened;
    LongSupplier nanoClock = context.nanoClock();
    CopySource copySource = opened.copySource();
    queue = new EventQueue(plan.readAheadBytes());
    reads = new ReadRequests(queue::wake);
    reader = new ReadStage(opened.source(), queue, metrics);
    long saveEvery = plan.saveEvery().toMillis();
    saver = new SaveStage(plan.name(), opened.store(), metrics, nanoClock, saveEvery, queue::wake);
    DurableState durable = new DurableState(context.sink(), opened.start(), saver::saved);
    coordinator =
        new SnapshotCoordinator(
            context, queue, reads, durable, name -> copySource != null && copySource.follows(name));
    Sequencer sequencer = new Sequencer(opened.start(), queue, coordinator, plan.operations());
    deliverer =
        new DeliverStage(
            opened, queue, sequencer, coordinator, saver, metrics, plan.transactionBytes());
    if (copySource != null) {
      snapshotReaders.add(new SnapshotReadStage(copySource, reads, false));
      for (int i = 0; i < plan.copy().parallelism(); i++) {
        snapshotReaders.add(new SnapshotReadStage(copySource, reads, true));
      }
    }
    watch = new HistoryWatch(plan.name(), () -> history(plan, copySource), metrics, nanoClock);
  }

  /** The source for {@link HistoryWatch}. A pipeline without snapshots opens one just for that. */
  private CopySource history(PipelinePlan plan, @Nullable CopySource copySource) {
    return copySource != null
        ? copySource
        : resources.keep(plan.source().copying(CopyState.Edits.NONE));
  }

  PipelineStart opened() {
    return opened;
  }

  EventQueue queue() {
    return queue;
  }

  ReadStage reader() {
    return reader;
  }

  DeliverStage deliverer() {
    return deliverer;
  }

  SaveStage saver() {
    return saver;
  }

  /** The stage for short requests, followed by those for chunks. Empty without snapshots. */
  List<SnapshotReadStage> snapshotReaders() {
    return snapshotReaders;
  }

  HistoryWatch watch() {
    return watch;
  }

  SnapshotCoordinator coordinator() {
    return coordinator;
  }

  /** Stops all readers. Queued changes can still be delivered. */
  void stopReading() {
    reader.stop();
    reads.close();
    watch.stop();
  }

  @Override
  public void close() {
    resources.close();
    coordinator.requests().close();
  }
}
