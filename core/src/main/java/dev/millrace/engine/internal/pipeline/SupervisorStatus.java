package dev.millrace.engine.internal.pipeline;

import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What a supervisor shows to other threads. It is one value, so that a new run's state, number and
 * snapshot progress appear together.
 *
 * @param since when the state began
 * @param runs how many runs have begun
 * @param running the present run; null from its end, which precedes the next state, until the next
 *     run
 * @param lastCopyView the snapshot progress at the end of the last run. It is cleared when this
 *     instance loses leadership or the supervisor is closed, because another instance may then
 *     advance the snapshots.
 */
public record SupervisorStatus(
    PipelineState state,
    Instant since,
    long runs,
    @Nullable Pipeline running,
    CopyView lastCopyView) {

  public static SupervisorStatus waiting(long earlierRuns) {
    return new SupervisorStatus(
        new PipelineState.Waiting(""), Instant.now(), earlierRuns, null, CopyView.NONE);
  }

  public SupervisorStatus withState(PipelineState next) {
    // Keep `since` across successive attempts to start, so that they show as one outage.
    boolean continues = next.name().equals(state.name()) || (isTrying(next) && isTrying(state));
    CopyView view = next instanceof PipelineState.Waiting ? CopyView.NONE : lastCopyView;
    return new SupervisorStatus(next, continues ? since : Instant.now(), runs, running, view);
  }

  public SupervisorStatus withRun(Pipeline pipeline) {
    PipelineState next = new PipelineState.Running(pipeline.opened().term());
    return new SupervisorStatus(next, Instant.now(), runs + 1, pipeline, lastCopyView);
  }

  public SupervisorStatus afterRun(CopyView finalView) {
    return new SupervisorStatus(state, since, runs, null, finalView);
  }

  public CopyView copy() {
    return running == null ? lastCopyView : running.copy();
  }

  private static boolean isTrying(PipelineState state) {
    return state instanceof PipelineState.Starting || state instanceof PipelineState.Retrying;
  }
}
