package dev.millrace.api;

import dev.millrace.verify.MissingValueReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An element of {@code /api/pipelines}. docs/reference/http.md describes the fields. */
public record PipelineInfo(
    String name,
    String source,
    String sink,
    String state,
    String since,
    boolean targetSilent,
    String detail,
    String advice,
    long events,
    long bytesIn,
    long bytesOut,
    long parcels,
    long parcelsInPart,
    Optional<Long> lagSeconds,
    Optional<Long> streamLagSeconds,
    long scanPauseSeconds,
    long queueBytes,
    Optional<Long> deadLetters,
    List<MissingValueReport.Entry> missingValues,
    List<PostponedChange> postponedChanges,
    List<ColumnTypeNotice> columnTypes,
    long restarts,
    long retries,
    Optional<String> position,
    Optional<String> positionTime,
    Optional<String> savedPosition,
    Optional<String> savedPositionTime,
    Optional<Long> savedAgeSeconds,
    long saves,
    Optional<SnapshotInfo> copy,
    Optional<AuditInfo> audit,
    List<View> views,
    Optional<HealthInfo> health,
    Optional<Stop> stop,
    Optional<Time> time) {
  /** The state in words for people. The values of {@code state} are fixed by the API. */
  public String stateLabel() {
    return stop.isPresent() ? "stopped on request" : labelOf(state);
  }

  /** As {@link #stateLabel}, for a pipeline that is not stopped on request. */
  public static String labelOf(String state) {
    return state.equals("stopped") ? "failed" : state;
  }

  /** A stop on request. */
  public record Stop(String since, boolean stored) {}

  /** Where the pipeline has spent its recent time. */
  public record Time(Map<String, Double> shares, Optional<String> slowestTable) {}

  public record PostponedChange(String code, String message) {}

  /**
   * @param state {@code changed} or {@code needs_command}
   * @param time when the type has changed
   */
  public record ColumnTypeNotice(
      String collection, String field, String state, Optional<String> time, String message) {}

  public record View(
      String name,
      String method,
      String description,
      List<String> missingIndexes,
      Optional<Double> busyShare,
      Optional<Long> lastUpdateMillis) {}
}
