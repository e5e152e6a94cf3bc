package dev.millrace.cli.run;

import dev.millrace.engine.PipelineState;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.progress.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says what a stop, a start or a reload has done to a pipeline. */
final class ReloadAnswers {
  static final String EDITS_KEPT =
      " (and keeps the changes of `collections add` and `collections remove`)";

  private ReloadAnswers() {}

  /**
   * @param historyLeftSeconds how long the oplog keeps the resume position; -1 if unknown
   */
  static String stopped(String pipeline, RequestedStop stop, long historyLeftSeconds) {
    String lasts =
        stop.storeError()
            .map(
                "The stop could not be stored (%s). So a restart of Millrace or a change of leader can start the pipeline, and a waiting pipeline can take its tables. To store the stop, run `millrace stop` again when that problem is over. To continue, run `millrace start`"
                    ::formatted)
            .orElse("The stop is stored, and lasts until you run `millrace start`");
    String oplog =
        historyLeftSeconds < 0
            ? "Millrace cannot tell how long MongoDB's oplog keeps the resume position. If it is lost"
            : "MongoDB's oplog keeps the resume position for about %s. After that"
                .formatted(Wording.time(historyLeftSeconds));
    return "pipeline %s is stopped on request: it writes nothing more, and has no connection to its target%s. %s. %s, the pipeline needs a new snapshot"
        .formatted(
            pipeline,
            stop.hasOpenBatch()
                ? ". But if the target has not confirmed the last batch, it can still apply that"
                : "",
            lasts,
            oplog);
  }

  static MillraceException stillStopping(String pipeline) {
    return Failure.transientFailure(
        "MR-NOT-RUNNING",
        "pipeline %s is still stopping: run the command again in a few seconds".formatted(pipeline),
        null);
  }

  static String started(String pipeline, PipelineState state, boolean overwrites) {
    // With --overwrite, a position that cannot be used only makes the pipeline start afresh.
    boolean continues =
        state instanceof PipelineState.Running
            || (overwrites
                && state instanceof PipelineState.Retrying it
                && it.failure() instanceof Failure.PositionLost);
    String started =
        "pipeline %s was started%s".formatted(pipeline, continues ? "" : stateSuffix(state));
    if (overwrites) {
      return started
          + ". It makes its tables equal to the source, and DELETES all other rows; `millrace status` shows the progress";
    }
    return continues ? started + ", and delivers again; `millrace status` shows its lag" : started;
  }

  static String stateSuffix(PipelineState state) {
    if (state instanceof PipelineState.Running || state.detail().isEmpty()) {
      return "";
    }
    String verb = state instanceof PipelineState.Stopped ? "has failed" : "is " + state.name();
    return " and %s (%s)".formatted(verb, state.detail());
  }

  /** Names the effect of discarding these results of {@code collections add} and {@code remove}. */
  static String discarded(CopyState.Edits edits) {
    List<String> effects = new ArrayList<>();
    if (!edits.added().isEmpty()) {
      effects.add(
          "the added %s: only the collections that the file includes get further changes"
              .formatted(String.join(", ", edits.added())));
    }
    if (!edits.removed().isEmpty()) {
      effects.add(
          "the removal of %s: the collections that the file includes get a new snapshot"
              .formatted(String.join(", ", edits.removed())));
    }
    return " (but the reload discards %s)".formatted(String.join("; and ", effects));
  }

  /**
   * @param error why the end of the pipeline's stop could not be stored
   */
  static String removed(String pipeline, Optional<String> error) {
    return pipeline
        + " was removed"
        + error
            .map(
                " (its stored stop remains, so it keeps its tables from other pipelines until you use the command `remove` on it: %s)"
                    ::formatted)
            .orElse("");
  }
}
