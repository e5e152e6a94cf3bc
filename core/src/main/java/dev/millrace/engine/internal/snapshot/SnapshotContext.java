package dev.millrace.engine.internal.snapshot;

import dev.millrace.engine.CopyPlan;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Operation;
import dev.millrace.sink.Sink;
import java.util.function.LongSupplier;

/**
 * The state that the classes of this package share during one start of a pipeline.
 *
 * @param nanoClock as {@link System#nanoTime}
 */
public record SnapshotContext(
    CopyPlan plan,
    SnapshotRules rules,
    SnapshotProgress progress,
    Watermarks watermarks,
    Announcements announcements,
    SinkTraits sink,
    SuspendedCollections suspended,
    LongSupplier nanoClock) {
  SnapshotContext(
      CopyPlan plan,
      SnapshotRules rules,
      SnapshotProgress progress,
      Watermarks watermarks,
      Announcements announcements,
      SinkTraits sink,
      LongSupplier nanoClock) {
    this(
        plan,
        rules,
        progress,
        watermarks,
        announcements,
        sink,
        new SuspendedCollections(rules, progress, watermarks, sink, nanoClock),
        nanoClock);
  }

  public static SnapshotContext of(
      PipelinePlan plan, Checkpoint start, Sink sink, SnapshotRules rules, LongSupplier nanoClock) {
    return new SnapshotContext(
        plan.copy(),
        rules,
        new SnapshotProgress(start.copy()),
        new Watermarks(start.position()),
        new Announcements(),
        new SinkTraits(sink, plan.operations().contains(Operation.RENAME)),
        nanoClock);
  }
}
