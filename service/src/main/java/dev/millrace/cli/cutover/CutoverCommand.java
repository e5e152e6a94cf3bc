package dev.millrace.cli.cutover;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.OwnerSettings;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.verify.Comparison;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.settings.Values;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "cutover",
    description = {
      "Completes a move to another MongoDB, and ends the pipeline for good.",
      "Stop all writers of the source first. The command waits for the last change, copies time series, compares documents and definitions, and turns on unique indexes, TTL and validators. It prints the configuration for a rollback on stdout.",
      "The pipeline need not run. After a crash or an error, run the command again."
    },
    exitCodeList = {
      "0:applications can use the target; with --dry-run, nothing prevents the cut-over",
      "1:the source is still written to, the target is not complete, or a check is not possible",
      "2:wrong arguments or configuration; or this target cannot replace the source",
      ExitCode.HELP_UNREACHABLE,
      ExitCode.HELP_SIGNAL
    },
    footer = {
      "",
      "Example:",
      "  ./millrace cutover --dry-run millrace.yaml",
      "  ./millrace cutover millrace.yaml > rollback.yaml"
    })
public final class CutoverCommand implements Callable<Integer> {

  private final Console console;

  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();

  @Option(
      names = "--dry-run",
      description = {"Show the steps and obstacles, and change none of your collections."})
  private boolean dryRun;

  @Option(
      names = "--quiet-for",
      paramLabel = "TIME",
      description = {"How long the source must be without writes. Default: ${DEFAULT-VALUE}."})
  private String quietFor = "10s";

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = {
        "How long to wait for snapshots and the last change. Default: ${DEFAULT-VALUE}."
      })
  private String wait = "10m";

  @Option(
      names = "--ignore-late-writes",
      description = {
        "Complete a cut-over, or print its result again, although the source was, or may have been, written to after the pipeline ended. The target LACKS these writes."
      })
  private boolean ignoreLateWrites;

  @Option(
      names = "--block-writes",
      description = {
        "Make the source reject writes to ALL its databases (setUserWriteBlockMode). The block stays if the pipeline ends; the command prints how to undo it."
      })
  private boolean blockWrites;

  @Option(
      names = "--compare-all",
      description = {
        "Compare all documents. Default: only those that have changed since a dry run or the audit compared them."
      })
  private boolean compareAll;

  public CutoverCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    CutoverSteps.Choices choices =
        new CutoverSteps.Choices(
            duration("--quiet-for", quietFor),
            duration("--wait", wait),
            ignoreLateWrites,
            compareAll);
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    options.refuseOtherDocuments(config);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    Comparison.obstacle(pipeline)
        .ifPresent(why -> {
          throw CommandFailure.usage(why);
        });
    // Refuse a pipeline that keeps deleted or dropped documents in the target. The comparison would
    // accept them, although the source no longer has them.
    KeptRows kept = pipeline.keptRows();
    if (kept.any()) {
      throw CommandFailure.usage(
          "the target of pipeline %s keeps documents that the source no longer has (%s). Remove `source.operations`, run the pipeline again, and DELETE these documents with `millrace snapshot`"
              .formatted(pipeline.name(), kept.settings()));
    }
    try (CutoverSteps steps = new CutoverSteps(new Wiring(config), pipeline, choices, console)) {
      steps.refuseScans();
      steps.refuseAnotherMove();
      OwnerSettings.of(new Wiring(config), pipeline).requireSame();
      try (BlockedWrites block = new BlockedWrites(steps.cutover(), console.err()::println)) {
        block.begin(pipeline, blockWrites, dryRun);
        if (dryRun) {
          steps.rehearse();
        } else {
          steps.run(block::endPipeline);
        }
      }
    }
    return ExitCode.OK;
  }

  private static Duration duration(String option, String text) {
    return Values.duration(text)
        .orElseThrow(() ->
            CommandFailure.usage(
                "%s: found %s; expected %s".formatted(option, text, Values.DURATION)));
  }
}
