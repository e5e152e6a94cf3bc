package dev.millrace.health;

import dev.millrace.engine.PipelineState;
import dev.millrace.engine.Supervisor;
import dev.millrace.source.internal.oplog.OplogForecast;

/**
 * What a {@link RecordWatch} compares with the time of its last reading.
 *
 * @param runs how many runs have begun
 * @param changes how many changes the target has stored
 * @param isShortOfOplog whether the pipeline is stopped on request, and its position in danger
 */
record PipelineMoment(PipelineState state, long runs, long changes, boolean isShortOfOplog) {
  static PipelineMoment of(Supervisor pipeline) {
    long left = pipeline.metrics().historyLeftSeconds();
    return new PipelineMoment(
        pipeline.state(),
        pipeline.runs(),
        pipeline.metrics().events(),
        pipeline.stopInForce().isPresent() && left >= 0 && left < OplogForecast.SHORT_SECONDS);
  }

  boolean isRunning() {
    return state instanceof PipelineState.Running;
  }

  boolean isElsewhere() {
    return state instanceof PipelineState.Waiting;
  }
}
