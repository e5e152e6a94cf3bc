package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that sends one request for each pipeline that its arguments name. */
abstract class PipelinesCommand implements Callable<Integer> {
  final Console console;
  private final String action;
  @Mixin ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption.One pipelineOption = new PipelineOption.One();

  @Parameters(
      paramLabel = "PIPELINE",
      arity = "0..*",
      description = {"Names of pipelines, the same as --pipeline. Default: the only pipeline."})
  private List<String> arguments = List.of();

  /**
   * @param action the last segment of the API path
   */
  PipelinesCommand(Console console, String action) {
    this.console = console;
    this.action = action;
  }

  /** Finds the instance, or refuses the command. */
  abstract InstanceRequests connect(MillraceConfig config, List<String> pipelines);

  /**
   * Whether the followers of a cluster must apply the file too, so that a failover does not undo an
   * edit.
   */
  boolean reloadsFollowers() {
    return false;
  }

  ApiRequest body() {
    return new ApiRequest.Empty();
  }

  /** How much longer the command waits if the instance answers that it is still at work. */
  abstract Duration patience(PipelineConfig pipeline);

  /** The exit code if the instance is still at work after that. */
  int exitCodeIfUnfinished() {
    return ExitCode.OK;
  }

  @Override
  public Integer call() {
    List<String> names = options.takeFileFrom(arguments);
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    List<PipelineConfig> selected = new ArrayList<>();
    names.forEach(name -> selected.add(ConfigFileOptions.one(config, name)));
    if (names.isEmpty() || pipelineOption.pipeline() != null) {
      selected.add(ConfigFileOptions.one(config, pipelineOption.pipeline()));
    }
    int exitCode = ExitCode.OK;
    List<PipelineConfig> distinct = selected.stream().distinct().toList();
    try (InstanceRequests requests =
        connect(config, distinct.stream().map(PipelineConfig::name).toList())) {
      for (PipelineConfig pipeline : distinct) {
        console.advice().about(pipeline.name());
        var response =
            requests.awaitResult(
                requests.ask(Instances.path(pipeline.name(), action), body()), patience(pipeline));
        exitCode = Math.max(exitCode, requests.finish(response));
        exitCode = response.isPending() ? Math.max(exitCode, exitCodeIfUnfinished()) : exitCode;
        if (reloadsFollowers()
            && !requests.reloadFollowers(Instances.path(pipeline.name(), "reload"))) {
          exitCode = ExitCode.FAILED;
        }
      }
    }
    return exitCode;
  }
}
