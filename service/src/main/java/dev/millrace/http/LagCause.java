package dev.millrace.http;

import dev.millrace.api.PipelineInfo;
import dev.millrace.internal.time.Activity;
import dev.millrace.model.Namespace;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What limits a pipeline, by the measured shares of its recent time.
 *
 * @param shares empty while the pipeline does not run
 * @param tableShares empty if the target cannot tell
 */
record LagCause(Map<Activity, Double> shares, Map<Namespace, Double> tableShares) {
  /** Below this part of the waits for the target, the server is slow, and not one table. */
  private static final double OF_ONE_TABLE = 1 / 3.0;

  static LagCause of(PipelineHandle pipeline) {
    return new LagCause(pipeline.activityShares(), pipeline.tableShares());
  }

  private double share(Activity activity) {
    return shares.getOrDefault(activity, 0.0);
  }

  /**
   * The activity with the largest share. Empty if that is idling, because then no work limits the
   * pipeline.
   */
  private Optional<Activity> largest() {
    return shares.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .filter(it -> it != Activity.IDLE);
  }

  private Optional<Namespace> slowestTable() {
    return tableShares.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .filter(it -> largest().equals(Optional.of(Activity.WRITING)))
        .filter(it -> it.getValue() >= OF_ONE_TABLE * share(Activity.WRITING))
        .map(Map.Entry::getKey);
  }

  /** The words that follow the lag in a sentence; empty if nothing was measured. */
  String explanation() {
    return largest()
        .map(it ->
            ": %d %% of the time goes to %s".formatted(Math.round(100 * share(it)), described(it)))
        .orElse("");
  }

  private String described(Activity activity) {
    return switch (activity) {
      case WRITING ->
          "waiting for the target"
              + slowestTable().map(", and the table of %s is the slowest"::formatted).orElse("");
      case LOOKING_UP -> "looking up the documents of updates in MongoDB";
      case CONVERTING -> "converting documents in Millrace";
      case READING, IDLE -> "reading from MongoDB";
    };
  }

  String advice() {
    return largest()
        .map(it ->
            switch (it) {
              case WRITING ->
                  "Check the target's load and locks, and the triggers and indexes of its tables.";
              case LOOKING_UP ->
                  "Check MongoDB's load and its distance. With post-images, `full_document: post_image_when_available` needs no lookups.";
              case CONVERTING ->
                  "Give Millrace more CPU and memory, or divide the collections among pipelines.";
              case READING, IDLE ->
                  "Check MongoDB's load, its replication lag and the network. For a view, check its indexes.";
            })
        .orElse("");
  }

  Optional<PipelineInfo.Time> info() {
    if (shares.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Double> rounded = new LinkedHashMap<>();
    for (Activity each : Activity.values()) {
      rounded.put(each.word(), Math.round(1_000 * share(each)) / 1_000.0);
    }
    return Optional.of(new PipelineInfo.Time(rounded, slowestTable().map(Namespace::toString)));
  }
}
