package dev.millrace.cli.position;

import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Event;
import dev.millrace.source.Source;
import dev.millrace.wiring.Wiring;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "skip",
    description = {
      "Skips the next change of a stopped pipeline: the target never receives it.",
      "Use it for a change that the target always rejects. Prints the skipped change. A later update of the same document delivers the whole document."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:the pipeline has no stored position, or no change follows it",
      ExitCode.HELP_USAGE,
      ExitCode.HELP_RUNNING,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace position skip millrace.yaml"})
final class PositionSkip implements Callable<Integer> {

  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();

  PositionSkip(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    options.refuseOtherDocuments(config);
    options.refuseForgottenSettings(config);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    try (StoppedPipeline stopped = StoppedPipeline.open(new Wiring(config), pipeline)) {
      stopped.requireStopped();
      stopped.change(begun -> skip(stopped, begun, new Wiring(config), pipeline));
    }
    return ExitCode.OK;
  }

  private void skip(StoppedPipeline stopped, Begun begun, Wiring wiring, PipelineConfig pipeline) {
    Optional<Checkpoint> from = stopped.fenceTarget(begun);
    if (from.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "MR-POSITION-NONE",
          "pipeline %s has no stored position, so there is no next change to skip"
              .formatted(pipeline.name()));
    }
    try (Source source =
        wiring.source(pipeline).open(from, pipeline.source().start(), from.get().copy().edits())) {
      Change.Streamed next = next(source);
      console.out().println("skipped     " + describe(next));
      stopped.move(begun, from, next.event().position(), source, console);
    }
  }

  private static Change.Streamed next(Source source) {
    long present = ClusterTime.NONE;
    long reached = ClusterTime.NONE;
    // An idle deployment advances its change stream only every ten seconds. Wait for that, to be
    // sure that no change follows.
    while (!ClusterTime.isAfter(reached, present)) {
      Batch batch = source.poll(1_000);
      Iterator<Change.Streamed> changes = batch.changes();
      if (changes.hasNext()) {
        return changes.next();
      }
      present = present == ClusterTime.NONE ? batch.sourceTime().getValue() : present;
      reached = ClusterTime.later(reached, batch.frontier());
    }
    throw new CommandFailure(
        ExitCode.FAILED,
        "MR-POSITION-LAST",
        "no change follows the stored position, so there is nothing to skip");
  }

  /** Names the operation, collection and id, but never the document's content. */
  private static String describe(Change.Streamed change) {
    Event event = change.event();
    String where = event.operation().wireName() + " in " + event.namespace();
    if (!(change instanceof Change.OnDocument one)) {
      return where;
    }
    JsonBuffer id = new JsonBuffer();
    BsonJson.value(one.id().type(), one.id().bytes(), one.id().offset(), JsonMode.RELAXED, id);
    return where + ", _id " + id;
  }
}
