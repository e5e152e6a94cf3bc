package dev.millrace.demo;

import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The pipeline that a demo watches, in this process or in another. */
public interface WatchedPipeline {
  /** Returns the last known status. */
  PipelineStatus status();

  /** The address of the web page, for a browser on this machine. */
  String page();

  /**
   * @param events changes delivered since the process started
   * @param position all changes up to it are delivered; null if unknown
   * @param snapshotDone whether all snapshots are complete
   * @param estimated the total rows of the snapshots; 0 if unknown
   */
  record PipelineStatus(
      String state,
      String detail,
      long events,
      long lagSeconds,
      @Nullable Position position,
      boolean snapshotDone,
      long copied,
      long estimated) {
    public PipelineStatus withEvents(long events) {
      return new PipelineStatus(
          state, detail, events, lagSeconds, position, snapshotDone, copied, estimated);
    }

    /**
     * Keeps the counts of this pipeline, but stops with the other, and has delivered only what both
     * have.
     */
    public PipelineStatus waitingFor(PipelineStatus other) {
      if (other.isStopped()) {
        return other;
      }
      boolean isOtherAhead = position == null || other.hasDelivered(position.clusterTime());
      return new PipelineStatus(
          state,
          detail,
          events,
          Math.max(lagSeconds, other.lagSeconds),
          isOtherAhead ? position : other.position,
          snapshotDone && other.snapshotDone,
          copied,
          estimated);
    }

    public boolean isRunning() {
      return state.equals("running");
    }

    public boolean isStopped() {
      return state.equals("stopped");
    }

    /** Whether the target has the snapshot and all changes up to this cluster time. */
    boolean hasDelivered(long time) {
      return snapshotDone
          && position != null
          && Long.compareUnsigned(position.clusterTime(), time) >= 0;
    }

    /** From 0 to 1. */
    double snapshotProgress() {
      return snapshotDone ? 1 : estimated <= 0 ? 0 : Math.min(1, (double) copied / estimated);
    }
  }

  /** Watches the pipelines of this process; see {@link PipelineStatus#waitingFor}. */
  static WatchedPipeline of(List<Supervisor> pipelines, String page) {
    return new WatchedPipeline() {
      @Override
      public PipelineStatus status() {
        return pipelines.stream()
            .map(WatchedPipeline::statusOf)
            .reduce(PipelineStatus::waitingFor)
            .orElseThrow();
      }

      @Override
      public String page() {
        return page;
      }
    };
  }

  private static PipelineStatus statusOf(Supervisor pipeline) {
    PipelineState state = pipeline.state();
    CopyView copy = pipeline.copy();
    boolean pending = copy.collections().stream().anyMatch(c -> c.status().isPending());
    return new PipelineStatus(
        state.name(),
        state.detail(),
        pipeline.metrics().events(),
        pipeline.metrics().lagSeconds(),
        pipeline.metrics().deliveredPosition(),
        copy.active() && copy.listed() && !pending,
        copy.collections().stream().mapToLong(CopyView.Collection::copied).sum(),
        copy.collections().stream().mapToLong(c -> Math.max(0, c.estimated())).sum());
  }
}
