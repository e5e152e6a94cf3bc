package dev.millrace.engine;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Operation;
import dev.millrace.sink.Sink;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The parts and limits of a pipeline. Each start calls the suppliers for new connections.
 *
 * @param name unique in this process and in the checkpoint store
 * @param operations the operations that the target receives
 * @param readAheadBytes the limit for events that wait for delivery
 * @param transactionBytes transactions of the source up to this size stay in one batch
 * @param saveEvery the shortest interval between two saves of the position
 * @param stopWithin the time limit for a stop
 */
public record PipelinePlan(
    String name,
    SourceOpener source,
    Supplier<Sink> sink,
    Supplier<CheckpointStore> store,
    StartFrom startFrom,
    Set<Operation> operations,
    long readAheadBytes,
    long transactionBytes,
    Duration saveEvery,
    Duration stopWithin,
    CopyPlan copy) {}
