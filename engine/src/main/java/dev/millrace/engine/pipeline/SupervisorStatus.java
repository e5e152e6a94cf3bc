package dev.millrace.engine.pipeline;

import dev.millrace.engine.CopyView;
import dev.millrace.engine.LastRun;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.pipeline.SupervisorState.Active;
import dev.millrace.engine.pipeline.SupervisorState.Resting;
import java.time.Instant;
import java.util.Optional;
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
 *     instance loses leadership, the pipeline is stopped on request, or the supervisor is closed,
 *     because another instance or a command may then change the snapshots.
 * @param lastRun empty before the first run of this leadership has ended
 */
public record SupervisorStatus(
    SupervisorState state,
    Instant since,
    long runs,
    @Nullable Pipeline running,
    CopyView lastCopyView,
    Optional<LastRun> lastRun) {

  public static SupervisorStatus waiting(long earlierRuns) {
    return new SupervisorStatus(
        new Active(new PipelineState.Waiting("")),
        Instant.now(),
        earlierRuns,
        null,
        CopyView.NONE,
        Optional.empty());
  }

  public SupervisorStatus withState(SupervisorState next) {
    PipelineState before = state.shown();
    // Keep `since` across successive attempts to start, so that they show as one outage.
    boolean continues =
        (next.getClass() == state.getClass() && next.shown().name().equals(before.name()))
            || (isTrying(next.shown()) && isTrying(before));
    boolean isElsewhere = next.shown() instanceof PipelineState.Waiting;
    return new SupervisorStatus(
        next,
        continues ? since : Instant.now(),
        runs,
        running,
        isElsewhere || next instanceof Resting ? CopyView.NONE : lastCopyView,
        isElsewhere ? Optional.empty() : lastRun);
  }

  public SupervisorStatus withRun(Pipeline pipeline) {
    Active next = new Active(new PipelineState.Running(pipeline.opened().term()));
    return new SupervisorStatus(next, Instant.now(), runs + 1, pipeline, lastCopyView, lastRun);
  }

  public SupervisorStatus afterRun(CopyView finalView, LastRun ended) {
    return new SupervisorStatus(state, since, runs, null, finalView, Optional.of(ended));
  }

  public Optional<Resting> resting() {
    return state instanceof Resting it ? Optional.of(it) : Optional.empty();
  }

  public CopyView copy() {
    return running == null ? lastCopyView : running.copy();
  }

  private static boolean isTrying(PipelineState state) {
    return state instanceof PipelineState.Starting || state instanceof PipelineState.Retrying;
  }
}
