package dev.millrace.engine.pipeline;

import dev.millrace.engine.PipelineState;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.RequestedStop;
import dev.millrace.owner.Run;
import java.util.Optional;

/**
 * The state of a supervisor. It has one state more than {@link PipelineState}, whose cases the
 * library and the HTTP API have promised.
 */
public sealed interface SupervisorState {
  PipelineState shown();

  /** Any state in which no stop on request is in force. */
  record Active(PipelineState shown) implements SupervisorState {}

  /**
   * The pipeline is stopped on request. It has no connections, and keeps its tables.
   *
   * @param lead the state ends with this leadership. After that, the stored stop decides
   * @param run stays open during the stop. That shows the pipelines on this machine that the tables
   *     are in use, even if the stop could not be stored. Empty if the run had ended before
   * @param mayStore false if the stored state is another process's, which a new term would fence
   */
  record Resting(RequestedStop stop, Lead lead, Optional<Run> run, boolean mayStore)
      implements SupervisorState {
    @Override
    public PipelineState shown() {
      return new PipelineState.Ended();
    }

    public Resting with(RequestedStop next) {
      return new Resting(next, lead, run, mayStore);
    }

    public void closeRun() {
      run.ifPresent(Run::close);
    }
  }
}
