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

/**
 * A pipeline's parts, opened and put together, with nothing running yet: one stage each for
 * reading, delivering, saving and watching, and those that read copies.
 */
final class PipelineParts implements AutoCloseable {
  private final ResourceStack closer;
  private final PipelineStart opened;
  private final EventQueue handoff;
  private final ReadRequests desk;
  private final SnapshotCoordinator beside;
  private final ReadStage reader;
  private final SaveStage saver;
  private final DeliverStage deliverer;
  private final HistoryWatch watch;
  private final List<SnapshotReadStage> copiers = new ArrayList<>();

  /**
   * Opens everything.
   *
   * @param tenure the leadership it runs in, which it begins if this is its first start
   * @param nanoClock as {@link System#nanoTime}
   * @throws dev.millrace.model.MillraceException when any of it cannot be opened; nothing is left
   *     open then
   */
  static PipelineParts open(
      PipelinePlan plan,
      LeadershipTerm tenure,
      MetricsRecorder metrics,
      PipelineStart.Beginning beginning,
      SnapshotRules rules,
      LongSupplier nanoClock) {
    ResourceStack closer = new ResourceStack();
    try {
      PipelineStart opened = PipelineStart.open(plan, tenure, metrics, beginning, closer);
      SnapshotContext context =
          SnapshotContext.of(plan, opened.start(), opened.sink(), rules, nanoClock);
      return new PipelineParts(plan, opened, context, metrics, closer);
    } catch (RuntimeException | Error e) {
      closer.close();
      throw e;
    }
  }

  private PipelineParts(
      PipelinePlan plan,
      PipelineStart opened,
      SnapshotContext context,
      MetricsRecorder metrics,
      ResourceStack closer) {
    this.closer = closer;
    this.opened = opened;
    LongSupplier nanoClock = context.nanoClock();
    CopySource copySource = opened.copySource();
    handoff = new EventQueue(plan.readAheadBytes());
    desk = new ReadRequests(handoff::wake);
    reader = new ReadStage(opened.source(), handoff, metrics);
    long saveEvery = plan.saveEvery().toMillis();
    saver =
        new SaveStage(plan.name(), opened.store(), metrics, nanoClock, saveEvery, handoff::wake);
    DurableState durable = new DurableState(context.sink(), opened.start(), saver::saved);
    beside =
        new SnapshotCoordinator(
            context,
            handoff,
            desk,
            durable,
            name -> copySource != null && copySource.follows(name));
    Sequencer sequencer = new Sequencer(opened.start(), handoff, beside, plan.operations());
    deliverer =
        new DeliverStage(
            opened, handoff, sequencer, beside, saver, metrics, plan.transactionBytes());
    if (copySource != null) {
      copiers.add(new SnapshotReadStage(copySource, desk, false));
      for (int i = 0; i < plan.copy().parallelism(); i++) {
        copiers.add(new SnapshotReadStage(copySource, desk, true));
      }
    }
    watch = new HistoryWatch(plan.name(), () -> history(plan, copySource), metrics, nanoClock);
  }

  /** Reads how far back the history goes; opened for that alone where nothing is copied. */
  private CopySource history(PipelinePlan plan, @Nullable CopySource copySource) {
    return copySource != null
        ? copySource
        : closer.keep(plan.source().copying(CopyState.Edits.NONE));
  }

  PipelineStart opened() {
    return opened;
  }

  EventQueue handoff() {
    return handoff;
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

  /** One for all but chunks, first; then those that read chunks. Empty where nothing is copied. */
  List<SnapshotReadStage> copiers() {
    return copiers;
  }

  HistoryWatch watch() {
    return watch;
  }

  SnapshotCoordinator beside() {
    return beside;
  }

  /** Reads nothing more; what was read can still be delivered. */
  void stopReading() {
    reader.stop();
    desk.close();
    watch.stop();
  }

  /** Closes in reverse. */
  @Override
  public void close() {
    closer.close();
    beside.requests().close();
  }
}
