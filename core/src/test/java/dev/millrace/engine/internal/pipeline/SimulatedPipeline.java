package dev.millrace.engine.internal.pipeline;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.internal.snapshot.EngineFault;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Failure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine as a simulation runs it, for one leadership: the parts and the decisions of {@code
 * Supervisor} and {@link Pipeline}, without their threads. Whoever holds it steps the stages, in
 * whatever order.
 */
public final class SimulatedPipeline {
  private final PipelinePlan plan;
  private final EngineFault fault;
  private final LongSupplier nanoClock;
  private final Owner owner;
  private final Lead lead;
  private final RestartPolicy attempts;
  private final MetricsRecorder metrics = new MetricsRecorder();
  private LeadershipTerm leadershipTerm;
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

  /** What to do after a failure. */
  public sealed interface Next {
    /** Open it again after a pause. */
    record After(Duration pause) implements Next {}

    /** Stay down while this instance leads. */
    record Stop(Failure failure) implements Next {}
  }

  public SimulatedPipeline(
      PipelinePlan plan, String instance, Lead lead, EngineFault fault, LongSupplier nanoClock) {
    this.plan = plan;
    this.owner = new Owner(instance, "");
    this.lead = lead;
    this.fault = fault;
    this.nanoClock = nanoClock;
    this.attempts = new RestartPolicy(lead);
    this.leadershipTerm = new LeadershipTerm(owner, lead);
  }

  /** It ran in an earlier leadership of this process. */
  public void ranBefore() {
    if (fault.remembersThatItRan()) {
      attempts.ranBefore();
    }
  }

  /**
   * Opens all parts, as {@code Supervisor} does for each attempt.
   *
   * @return the stages by role, the delivering one first
   */
  public Map<String, Steps> open() {
    parts = null;
    PipelineParts opened =
        PipelineParts.open(
            plan, leadershipTerm, metrics, attempts.beginning(), fault.rules(), nanoClock);
    attempts.begun(opened.opened().start().position());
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

  /** As {@link Pipeline#stop} begins: nothing more is read. */
  public void stopReading() {
    parts().stopReading();
  }

  /** Then what is durable is saved. */
  public void drain(boolean orderly) {
    parts().saver().drain(orderly);
  }

  /** And everything is closed. */
  public void close() {
    parts().close();
  }

  /**
   * What {@code Supervisor} does after an attempt that ended so, or could not be opened, while it
   * leads.
   */
  public Next failed(Failure failure) {
    PipelineParts opened = parts;
    DeliverStage.Reached came = opened == null ? null : opened.deliverer().reached();
    if (leadershipTerm.hasRunBefore()) {
      ranBefore();
    }
    if (fault.stopsFor(failure)) {
      return new Next.Stop(failure);
    }
    return switch (attempts.next(failure, plan.copy(), came)) {
      case RestartPolicy.Next.After after -> new Next.After(after.pause());
      case RestartPolicy.Next.TakeBack back -> {
        leadershipTerm = new LeadershipTerm(owner, lead);
        yield new Next.After(back.pause());
      }
      case RestartPolicy.Next.Stop stop -> new Next.Stop(stop.failure());
    };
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
