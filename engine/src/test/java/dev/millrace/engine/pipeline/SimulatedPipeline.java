package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.snapshot.EngineFault;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Failure;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine as a simulation runs it, for one leadership: production's {@link Attempts} and stages,
 * without their threads. The caller steps the stages, in any order.
 */
public final class SimulatedPipeline implements AutoCloseable {
  private final PipelinePlan plan;
  private final EngineFault fault;
  private final LongSupplier nanoClock;
  private final Attempts attempts;
  private final MetricsRecorder metrics = new MetricsRecorder();
  private @Nullable PipelineParts parts;

  /** What a stage's step came to. */
  public enum Step {
    WORKED,
    IDLE,
    DONE
  }

  /** One stage. */
  public interface Steps {
    Step step();
  }

  public SimulatedPipeline(
      PipelinePlan plan,
      String instance,
      Lead lead,
      EarlierStarts earlierStarts,
      EngineFault fault,
      LongSupplier nanoClock) {
    this.plan = plan;
    this.fault = fault;
    this.nanoClock = nanoClock;
    this.attempts =
        new Attempts(
            new LeadershipTerm(
                new Owner(instance, ""), lead, new SupervisorRequests(() -> {}), new StopWriter()),
            fault.restartPolicy(lead),
            earlierStarts);
  }

  /**
   * Opens all parts, as {@code Supervisor} does for each attempt.
   *
   * @return the stages by role, the delivering one first
   */
  public Map<String, Steps> open() {
    parts = null;
    PipelineParts opened = attempts.open(plan, metrics, fault.rules(), nanoClock);
    parts = opened;
    Map<String, Steps> stages = new LinkedHashMap<>();
    stages.put("deliver", steps(opened.deliverer()));
    stages.put("save", steps(opened.saver()));
    stages.put("read", steps(opened.reader()));
    int snapshotReaders = 0;
    for (SnapshotReadStage snapshotter : opened.snapshotReaders()) {
      stages.put(snapshotReaders == 0 ? "errands" : "copy" + snapshotReaders, steps(snapshotter));
      snapshotReaders++;
    }
    return stages;
  }

  private static Steps steps(Stage stage) {
    return () -> Step.valueOf(stage.step().name());
  }

  private PipelineParts parts() {
    PipelineParts opened = parts;
    if (opened == null) {
      throw new IllegalStateException("not open");
    }
    return opened;
  }

  /** As {@link Pipeline#finish} begins: nothing more is read. */
  public void stopReading() {
    parts().stopReading();
  }

  /** Then what is durable is saved. */
  public void drain(boolean orderly) {
    parts().saver().drain(orderly);
  }

  /** And everything is closed. */
  public void closeParts() {
    parts().close();
  }

  public Attempts.Next failed(Failure failure) {
    return fault.stopsFor(failure)
        ? new Attempts.Next.Stop(failure)
        : attempts.failed(failure, plan.copy(), false);
  }

  /** Ends the leadership. */
  @Override
  public void close() {
    attempts.run().close();
  }

  public CompletableFuture<Void> request(CopyRequest request) {
    CompletableFuture<Void> answer = parts().coordinator().requests().submit(request);
    parts().queue().wake();
    return answer;
  }

  public CopyView view() {
    PipelineParts opened = parts;
    return opened == null ? CopyView.NONE : opened.coordinator().view();
  }
}
