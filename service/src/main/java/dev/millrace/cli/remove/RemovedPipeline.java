package dev.millrace.cli.remove;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.owner.Namesakes;
import dev.millrace.owner.Writer;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.targets.Target;
import dev.millrace.wiring.OwnerCheck;
import dev.millrace.wiring.Wiring;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the records of the pipeline to remove are.
 *
 * @param pipeline its settings. If the file no longer has it, they are borrowed from the pipelines
 *     whose checkpoint store and target have records of its name
 * @param isConfigured whether the file has it
 * @param hasTarget false if only a checkpoint store has its records. The target in {@code pipeline}
 *     is then another pipeline's, and must not be used
 */
record RemovedPipeline(
    MillraceConfig config, PipelineConfig pipeline, boolean isConfigured, boolean hasTarget) {
  private static final Logger LOG = LoggerFactory.getLogger(RemovedPipeline.class);

  static RemovedPipeline configured(MillraceConfig config, PipelineConfig pipeline) {
    return new RemovedPipeline(config, pipeline, true, true);
  }

  /** Finds the pipeline in the file, or else its records. Changes and creates nothing. */
  static RemovedPipeline find(MillraceConfig config, String name) {
    return config.pipelines().stream()
        .filter(it -> it.name().equals(name))
        .findAny()
        .map(it -> configured(config, it))
        .orElseGet(() -> new RecordSearch(config, name).find());
  }

  String name() {
    return pipeline.name();
  }

  TargetRecords openRecords(CheckpointStore store) {
    return !hasTarget
        ? TargetRecords.NONE
        : recordsIn(pipeline.target(), name())
            .orElseGet(() ->
                new UnknownRecords(
                    pipeline.target(),
                    () -> new Wiring(config).sink(pipeline),
                    Removal.stateOf(store)));
  }

  static Optional<TargetRecords> recordsIn(Target target, String name) {
    return target
        .parts()
        .removals()
        .flatMap(it -> MongoFailures.opened("the target", () -> it.open(name)));
  }

  Optional<DeadLetterStore> openDeadLetters() {
    return hasTarget
        ? MongoFailures.opened(
            "the dead letters",
            () -> pipeline.target().parts().deadLetters().map(it -> it.open(name())))
        : Optional.empty();
  }

  /**
   * Refuses records that belong to another pipeline of this name. Call it before taking a term,
   * which would stop that pipeline.
   */
  void refuseOtherPipeline(Removal removal, Inventory inventory) {
    if (hasTarget
        && pipeline.target().traits().exclusive().isPresent()
        && !inventory.tables().isEmpty()) {
      new OwnerCheck(new Wiring(config), pipeline).refuseOtherPipeline();
    }
    List<PipelineConfig> readers = isConfigured ? List.of(pipeline) : config.pipelines();
    Writer writer = removal.writer(name()).orElse(null);
    if (writer != null && readers.stream().noneMatch(it -> mayBeReadBy(writer, it, inventory))) {
      throw Failure.fatal(
          "MR-POSITION-FOREIGN",
          "the records belong to %s, which reads another MongoDB, so Millrace deletes none. To remove that pipeline, give a file that has it. If its MongoDB was replaced by another at the same address, drop its tables first"
              .formatted(writer.description()));
    }
    if (!isConfigured && removal.mayRunWithAnotherStore()) {
      throw new CommandFailure(
          ExitCode.RUNNING,
          "MR-RUNNING",
          "pipeline %s may be running: its target has no record of a stop, and its checkpoint store is not in this file. Stop it, and give a file that still has the pipeline"
              .formatted(name()));
    }
  }

  private boolean mayBeReadBy(Writer writer, PipelineConfig reader, Inventory inventory) {
    SourceOpener source = new Wiring(config).source(reader);
    String hosts = source.origin(CopyState.Edits.NONE).hosts();
    boolean hasSameHosts = writer.hosts().isEmpty() || writer.hosts().equals(hosts);
    // Without the first case, the records of a server that was replaced could never be deleted.
    return (hasSameHosts && inventory.tables().isEmpty())
        || !Namesakes.hasOtherSource(writer, deploymentOf(source), hosts);
  }

  /** Returns the empty text if MongoDB does not answer. It may have been shut down for good. */
  private static String deploymentOf(SourceOpener opener) {
    try (Source source = opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE)) {
      return source.deployment();
    } catch (MillraceException e) {
      LOG.debug("cannot read the id of the source, so its hosts identify it", e);
      return "";
    }
  }
}
