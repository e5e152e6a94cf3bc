package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the checkpoint from which a restart would resume. That is the last acknowledged one if the
 * target keeps checkpoints, and otherwise the last one that the checkpoint store saved.
 */
public final class DurableState {
  private static final int MAX_UNSAVED = 64;

  private final Supplier<@Nullable Checkpoint> saved;
  private final SinkFacts sink;
  private final ArrayDeque<Point> unsaved = new ArrayDeque<>();
  private Point newest;

  private CopyState delivered;

  private record Point(Checkpoint checkpoint, long covered, boolean idle) {}

  /**
   * @param saved returns the checkpoint that the store saved last, or null
   */
  public DurableState(SinkFacts sink, Checkpoint start, Supplier<@Nullable Checkpoint> saved) {
    this.sink = sink;
    this.saved = saved;
    this.newest = new Point(start, ClusterTime.NONE, false);
    this.delivered = start.copy();
  }

  /**
   * Records that the target has stored a batch.
   *
   * @param covered the checkpoint covers all events up to this time
   */
  void acknowledged(Checkpoint checkpoint, long covered) {
    delivered = checkpoint.copy();
    Point point = new Point(checkpoint, covered, false);
    if (sink.has(KEEPS_CHECKPOINT)) {
      newest = point;
      return;
    }
    if (unsaved.size() >= MAX_UNSAVED) {
      unsaved.removeLast();
    }
    unsaved.addLast(point);
  }

  /** Records that the position advanced without a batch. */
  void moved(Checkpoint checkpoint, long covered) {
    if (sink.has(KEEPS_CHECKPOINT)) {
      newest = new Point(newest.checkpoint(), covered, true);
      return;
    }
    Point last = unsaved.peekLast();
    if (last != null && last.idle()) {
      unsaved.removeLast();
    }
    unsaved.addLast(new Point(checkpoint, covered, true));
  }

  private Point newest() {
    Checkpoint stored = sink.has(KEEPS_CHECKPOINT) ? null : saved.get();
    while (stored != null
        && !unsaved.isEmpty()
        && !unsaved.getFirst().checkpoint().supersedes(stored)) {
      newest = unsaved.removeFirst();
    }
    return newest;
  }

  /** The snapshot progress that the target has acknowledged, whether or not it is saved. */
  CopyState delivered() {
    return delivered;
  }

  /** The snapshot progress from which a restart would resume. */
  CopyState copy() {
    return newest().checkpoint().copy();
  }

  /** The cluster time up to which all events are delivered, and a restart would not repeat them. */
  long covered() {
    return newest().covered();
  }
}
