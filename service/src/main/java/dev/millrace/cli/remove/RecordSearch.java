package dev.millrace.cli.remove;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.owner.Holdings;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.targets.Target;
import dev.millrace.wiring.Wiring;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Looks for the records of a pipeline that the file no longer has, in the targets and checkpoint
 * stores of the file's other pipelines. Changes and creates nothing.
 */
record RecordSearch(MillraceConfig config, String name) {
  /**
   * @throws CommandFailure if none of these places has records of the name
   */
  RemovedPipeline find() {
    // A term stays for ever, so a target that has nothing else must not hide another one.
    Optional<PipelineConfig> withTarget =
        targetWhere(RecordSearch::hasMoreThanTerm)
            .or(() -> targetWhere(it -> it.read().isPresent()));
    Stream<PipelineConfig> outsideTargets =
        config.pipelines().stream()
            .filter(it -> !(it.checkpoint() instanceof CheckpointConfig.InSink))
            .map(it -> borrowing(it, it.checkpoint(), withTarget.orElse(it).target()));
    // The store in the target comes last, because a target can have a term without being the store.
    Stream<PipelineConfig> inTarget =
        withTarget.stream()
            .filter(it -> it.target().parts().anyPositions().isPresent())
            .map(it -> borrowing(it, storeInTargetOf(it), it.target()));
    return Stream.concat(outsideTargets, inTarget)
        .filter(this::hasState)
        .findFirst()
        .or(() -> withTarget.map(it -> borrowing(it, it.checkpoint(), it.target())))
        .or(this::inEarlierStore)
        .map(it -> new RemovedPipeline(config, it, false, withTarget.isPresent()))
        .orElseThrow(this::notFound);
  }

  /** Includes the earlier store, where a pipeline of an older release keeps its position too. */
  private static CheckpointConfig storeInTargetOf(PipelineConfig other) {
    return other.checkpoint() instanceof CheckpointConfig.InSink own
        ? own
        : new CheckpointConfig.InSink();
  }

  private Optional<PipelineConfig> inEarlierStore() {
    return config.pipelines().stream()
        .flatMap(it ->
            it.checkpoint() instanceof CheckpointConfig.InSink(var earlier)
                ? earlier.map(store -> borrowing(it, store, it.target())).stream()
                : Stream.empty())
        .filter(this::hasState)
        .findFirst();
  }

  private Optional<PipelineConfig> targetWhere(Predicate<TargetRecords> condition) {
    for (PipelineConfig each : config.pipelines()) {
      // An exclusive place has the records of its own pipeline, whatever name is asked for.
      if (each.target().parts().removals().isPresent()
          && each.target().traits().exclusive().isEmpty()) {
        try (TargetRecords records =
            RemovedPipeline.recordsIn(each.target(), name).orElse(TargetRecords.NONE)) {
          if (condition.test(records)) {
            return Optional.of(each);
          }
        }
      }
    }
    return Optional.empty();
  }

  private static boolean hasMoreThanTerm(TargetRecords records) {
    return records.read().flatMap(CheckpointStore.Stored::checkpoint).isPresent()
        || records
            .owners()
            .filter(it -> new Holdings(it, Optional.empty()).isRecorded())
            .isPresent();
  }

  private boolean hasState(PipelineConfig pipeline) {
    try (CheckpointStore store = new Wiring(config).store(pipeline)) {
      return Removal.stateOf(store).isPresent();
    }
  }

  private PipelineConfig borrowing(PipelineConfig other, CheckpointConfig store, Target target) {
    return new PipelineConfig(name, other.source(), store, target, other.limits(), other.copy());
  }

  private CommandFailure notFound() {
    return CommandFailure.usage(
        "the configuration has no pipeline %s, and Millrace found no records of it beside those of %s. Give a file that still has the pipeline"
            .formatted(
                name,
                config.pipelines().stream()
                    .map(PipelineConfig::name)
                    .collect(Collectors.joining(", "))));
  }
}
