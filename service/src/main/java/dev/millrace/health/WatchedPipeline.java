package dev.millrace.health;

import dev.millrace.engine.LastRun;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.oplog.OplogForecast;
import dev.millrace.verify.RetypedFields;
import java.util.Map;

/** A {@link RecordWatch}'s access to its pipeline. Thread-safe. */
interface WatchedPipeline {
  /**
   * What a watch compares with the time of its last reading.
   *
   * @param runs how many runs have begun
   * @param changes how many changes the target has stored
   * @param postponed how many tables have postponed changes, which can fill missing values
   * @param isShortOfOplog whether the pipeline is stopped on request, and its position in danger
   * @param retyped empty while the pipeline does not run
   */
  record Moment(
      PipelineState state,
      long runs,
      long changes,
      int postponed,
      boolean isShortOfOplog,
      RetypedFields retyped) {
    boolean isRunning() {
      return state instanceof PipelineState.Running;
    }

    boolean isAfter(LastRun ended) {
      return runs > ended.number() || (runs == ended.number() && !isRunning());
    }

    boolean isElsewhere() {
      return state instanceof PipelineState.Waiting;
    }
  }

  Moment now();

  /** The missing values that the newest run has counted, also if it has ended. */
  Map<Namespace, Map<MissingField, Long>> missingValues();

  /** Called after each reading. */
  void found(StoredRecords records, Moment began);

  /** Called after a reading has failed. */
  void failed();

  /**
   * @param askServers finds out whether a server is down
   */
  static WatchedPipeline of(Supervisor pipeline, Runnable askServers) {
    return new WatchedPipeline() {
      @Override
      public Moment now() {
        long left = pipeline.metrics().historyLeftSeconds();
        return new Moment(
            pipeline.state(),
            pipeline.runs(),
            pipeline.metrics().events(),
            pipeline.postponedChanges().size(),
            pipeline.stopInForce().isPresent() && left >= 0 && left < OplogForecast.SHORT_SECONDS,
            RetypedFields.of(pipeline.typeNotices()));
      }

      @Override
      public Map<Namespace, Map<MissingField, Long>> missingValues() {
        Map<Namespace, Map<MissingField, Long>> running = pipeline.missingValues();
        // Ask afterwards, because a run that has just ended reports no values.
        return pipeline.hasOpenRun()
            ? running
            : pipeline.lastRun().map(LastRun::missingValues).orElse(Map.of());
      }

      @Override
      public void found(StoredRecords records, Moment began) {
        if (!began.isRunning() && began.runs() == pipeline.runs()) {
          pipeline.foundInStore(records.checkpoint().map(Checkpoint::position));
        }
      }

      @Override
      public void failed() {
        if (now().isRunning()) {
          askServers.run();
        }
      }
    };
  }
}
