package dev.millrace.engine;

import static dev.millrace.targets.TargetTraits.Flag.KEEPS_DROPPED;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Operation;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.internal.holds.Holds;
import dev.millrace.targets.SinkOpener;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The parts and limits of a pipeline. Each start opens new connections.
 *
 * @param name unique in this process and in the checkpoint store
 * @param operations the operations that the target receives
 * @param readAheadBytes the limit for events that wait for delivery
 * @param transactionBytes transactions of the source up to this size stay in one batch
 * @param saveEvery the shortest interval between two saves of the position
 * @param stopWithin the time limit for a stop
 * @param memory can lower the limits, if the pipeline shares the heap; not part of the public API
 * @param settings the settings whose change does not affect data that is already written.
 *     Checkpoints store them, so that a start can warn of a change
 * @param gather the longest pause between two reads of a steady stream; zero for none
 * @param holds the collections that must not be delivered; not part of the public API
 */
public record PipelinePlan(
    String name,
    SourceOpener source,
    SinkOpener sink,
    Supplier<CheckpointStore> store,
    StartFrom startFrom,
    Set<Operation> operations,
    long readAheadBytes,
    long transactionBytes,
    Duration saveEvery,
    Duration stopWithin,
    CopyPlan copy,
    MemoryShare memory,
    List<LastingSetting> settings,
    Duration gather,
    Holds holds) {
  /**
   * Creates the plan of a pipeline that reads each change at once. Its buffers always have their
   * full size, and its checkpoints record no settings.
   */
  public PipelinePlan(
      String name,
      SourceOpener source,
      SinkOpener sink,
      Supplier<CheckpointStore> store,
      StartFrom startFrom,
      Set<Operation> operations,
      long readAheadBytes,
      long transactionBytes,
      Duration saveEvery,
      Duration stopWithin,
      CopyPlan copy) {
    this(
        name,
        source,
        sink,
        store,
        startFrom,
        operations,
        readAheadBytes,
        transactionBytes,
        saveEvery,
        stopWithin,
        copy,
        MemoryShare.unlimited(),
        List.of(),
        Duration.ZERO,
        Holds.NONE);
  }

  /** Returns a copy that stores these settings in its checkpoints. */
  public PipelinePlan storing(List<LastingSetting> lasting) {
    return new PipelinePlan(
        name,
        source,
        sink,
        store,
        startFrom,
        operations,
        readAheadBytes,
        transactionBytes,
        saveEvery,
        stopWithin,
        copy,
        memory,
        lasting,
        gather,
        holds);
  }

  /** The rows that stay in the target although their documents no longer exist. */
  public KeptRows keptRows() {
    return new KeptRows(operations, sink.target().has(KEEPS_DROPPED));
  }

  /** Returns a copy that reads a steady stream in rounds, with at most this pause between them. */
  public PipelinePlan gathering(Duration pause) {
    return new PipelinePlan(
        name,
        source,
        sink,
        store,
        startFrom,
        operations,
        readAheadBytes,
        transactionBytes,
        saveEvery,
        stopWithin,
        copy,
        memory,
        settings,
        pause,
        holds);
  }

  /** Returns a copy that delivers no document of a collection that is held back. */
  public PipelinePlan holding(Holds collections) {
    return new PipelinePlan(
        name,
        source,
        sink,
        store,
        startFrom,
        operations,
        readAheadBytes,
        transactionBytes,
        saveEvery,
        stopWithin,
        copy,
        memory,
        settings,
        gather,
        collections);
  }

  /** Returns a copy whose buffers are limited by this share of the memory budget. */
  public PipelinePlan within(MemoryShare share) {
    return with(sink, store, share);
  }

  /** Returns a copy that opens its sink and its checkpoint store with these. */
  public PipelinePlan opening(SinkOpener otherSink, Supplier<CheckpointStore> otherStore) {
    return with(otherSink, otherStore, memory);
  }

  private PipelinePlan with(SinkOpener sink, Supplier<CheckpointStore> store, MemoryShare share) {
    return new PipelinePlan(
        name,
        source,
        sink,
        store,
        startFrom,
        operations,
        readAheadBytes,
        transactionBytes,
        saveEvery,
        stopWithin,
        copy,
        share,
        settings,
        gather,
        holds);
  }
}
