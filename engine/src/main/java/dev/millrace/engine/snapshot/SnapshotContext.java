package dev.millrace.engine.snapshot;

import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Checkpoint;
import dev.millrace.source.CopyPlan;
import java.util.function.LongSupplier;

/**
 * The state that the classes of this package share during one start of a pipeline.
 *
 * @param nanoClock as {@link System#nanoTime}
 */
public record SnapshotContext(
    CopyPlan plan,
    MemoryShare memory,
    SnapshotRules rules,
    SnapshotProgress progress,
    Watermarks watermarks,
    Announcements announcements,
    SinkFacts sink,
    SuspendedCollections suspended,
    Removals removals,
    LongSupplier nanoClock) {

  public static SnapshotContext of(
      CopyPlan plan,
      MemoryShare memory,
      Checkpoint start,
      SinkFacts sink,
      SnapshotRules rules,
      LongSupplier nanoClock) {
    SnapshotProgress progress =
        new SnapshotProgress(
            start.copy(), Freshness.of(start, sink.suspended().keySet(), sink.bookmarks()));
    Watermarks watermarks = new Watermarks(start.position());
    SuspendedCollections suspended =
        new SuspendedCollections(rules, progress, watermarks, sink, nanoClock);
    Announcements announcements = new Announcements();
    Removals removals = new Removals(sink, progress, announcements);
    return new SnapshotContext(
        plan,
        memory,
        rules,
        progress,
        watermarks,
        announcements,
        sink,
        suspended,
        removals,
        nanoClock);
  }
}
