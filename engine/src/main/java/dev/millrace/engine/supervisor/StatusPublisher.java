package dev.millrace.engine.supervisor;

import dev.millrace.engine.CopyView;
import dev.millrace.engine.LastRun;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.pipeline.MetricsRecorder;
import dev.millrace.engine.pipeline.Pipeline;
import dev.millrace.engine.pipeline.SupervisorState;
import dev.millrace.engine.pipeline.SupervisorState.Active;
import dev.millrace.engine.pipeline.SupervisorState.Resting;
import dev.millrace.engine.pipeline.SupervisorStatus;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.model.Failure;
import dev.millrace.sink.Sink;
import dev.millrace.sink.parts.Retyping;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the status of a supervisor, and reports each change of its state to the metrics, the log
 * and the callers that wait. Only the supervising thread changes the status; any thread may read.
 */
final class StatusPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private final String pipeline;
  private final MetricsRecorder metrics;
  private final CompletableFuture<PipelineState> firstStartOutcome = new CompletableFuture<>();
  private final CompletableFuture<PipelineState> end = new CompletableFuture<>();
  private volatile SupervisorStatus status = SupervisorStatus.waiting(0);
  private volatile Runnable whenRestChanges = () -> {};

  /** Whether a successor has the metrics, so that a late change must not reach them. */
  private volatile boolean hasSuccessor;

  StatusPublisher(String pipeline, MetricsRecorder metrics) {
    this.pipeline = pipeline;
    this.metrics = metrics;
  }

  /** Takes over the metrics, the number of runs, and a stop on request. */
  void continueAfter(StatusPublisher predecessor) {
    predecessor.hasSuccessor = true;
    SupervisorStatus last = predecessor.status;
    if (last.state() instanceof Resting) {
      status = last;
    } else {
      status = SupervisorStatus.waiting(last.runs());
      metrics.restarts.increment();
      metrics.interruptions.restartedOnRequest();
    }
  }

  /**
   * @param listener runs when the pipeline enters or leaves the state {@link Resting}
   */
  void whenRestChanges(Runnable listener) {
    whenRestChanges = listener;
  }

  SupervisorStatus get() {
    return status;
  }

  /** See {@link Supervisor#begun}. */
  CompletableFuture<PipelineState> firstStartOutcome() {
    return firstStartOutcome;
  }

  /** See {@link Supervisor#end}. */
  CompletableFuture<PipelineState> end() {
    return end;
  }

  void become(PipelineState next) {
    become(new Active(next));
  }

  void become(SupervisorState next) {
    publish(status.withState(next));
  }

  void beginRun(Pipeline run) {
    publish(status.withRun(run));
  }

  void endRun(Pipeline run, boolean keepsView) {
    Sink sink = run.opened().sink();
    LastRun ended =
        new LastRun(
            status.runs(),
            run.opened().term(),
            run.copy(),
            sink.parts().deadLetters(),
            sink.parts().missingValues(),
            sink.parts().retyping().map(Retyping::typeNotices).orElse(List.of()));
    status = status.afterRun(keepsView ? ended.copy() : CopyView.NONE, ended);
  }

  private void publish(SupervisorStatus changed) {
    boolean wasResting = status.state() instanceof Resting;
    boolean isResting = changed.state() instanceof Resting;
    PipelineState shown = changed.state().shown();
    if (!hasSuccessor) {
      metrics.became(changed.state());
    }
    status = changed;
    if (isResting != wasResting) {
      whenRestChanges.run();
    }
    if (!(isResting && wasResting)) {
      log(changed.state());
    }
    if (!(shown instanceof PipelineState.Waiting || shown instanceof PipelineState.Starting)) {
      firstStartOutcome.complete(shown);
    }
    if (shown instanceof PipelineState.Stopped
        || (shown instanceof PipelineState.Ended && !isResting)) {
      end.complete(shown);
    }
  }

  private void log(SupervisorState state) {
    switch (state) {
      case Resting any -> LOG.info("pipeline {}: stopped on request", pipeline);
      case Active(PipelineState.Stopped s) ->
          CodedLog.error(
              LOG,
              s.failure().code(),
              "pipeline {}: failed: {}. What to do: {}",
              pipeline,
              s.detail(),
              s.advice());
      case Active(PipelineState.Retrying r) when r.failure() instanceof Failure.Again ->
          LOG.info("pipeline {}: {}", pipeline, r.failure().message());
      case Active(PipelineState.Retrying r) ->
          CodedLog.warn(LOG, r.failure(), "pipeline {}: retrying: {}", pipeline, r.detail());
      case Active(PipelineState.Starting s) ->
          // Do not repeat the error, which the previous log line has.
          LOG.info(
              "pipeline {}: starting{}",
              pipeline,
              s.attempt() == 1 ? "" : " attempt " + s.attempt());
      case Active(PipelineState other) ->
          LOG.info("pipeline {}: {} {}", pipeline, other.name(), other.detail());
    }
  }
}
