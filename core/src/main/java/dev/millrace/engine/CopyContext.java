package dev.millrace.engine;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Operation;
import dev.millrace.sink.Sink;
import java.util.function.LongSupplier;

/**
 * What all that goes on beside the stream shares, for one start. Belongs to the delivering thread.
 *
 * @param nanoClock as {@link System#nanoTime}
 */
record CopyContext(
    CopyPlan plan,
    CopyRules rules,
    CopyProgress ledger,
    Watermarks watermarks,
    Announcements announcements,
    SinkTraits sink,
    SuspendedCollections suspended,
    LongSupplier nanoClock) {
  CopyContext(
      CopyPlan plan,
      CopyRules rules,
      CopyProgress ledger,
      Watermarks watermarks,
      Announcements announcements,
      SinkTraits sink,
      LongSupplier nanoClock) {
    this(
        plan,
        rules,
        ledger,
        watermarks,
        announcements,
        sink,
        new SuspendedCollections(rules, ledger, watermarks, sink, nanoClock),
        nanoClock);
  }

  /** As a start begins. */
  static CopyContext of(
      PipelinePlan plan, Checkpoint start, Sink sink, CopyRules rules, LongSupplier nanoClock) {
    return new CopyContext(
        plan.copy(),
        rules,
        new CopyProgress(start.copy()),
        new Watermarks(start.position()),
        new Announcements(),
        new SinkTraits(sink, plan.operations().contains(Operation.RENAME)),
        nanoClock);
  }
}
