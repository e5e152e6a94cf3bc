package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "start",
    description = {
      "Starts a pipeline after `millrace stop`, or after it has failed.",
      "The pipeline uses the configuration file as it is now, and resumes where it stopped. Without --overwrite, a running pipeline just continues."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:the pipeline failed again, or the instance or one of its followers refused",
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {"", StopCommand.FOOTER, "", "Example:", "  ./millrace start orders -f millrace.yaml"})
public final class StartCommand extends PipelinesCommand {
  private static final Duration STARTS_WITHIN = Duration.ofMinutes(2);

  @Option(
      names = "--overwrite",
      description =
          "At this start, accept another, a restored or an emptied MongoDB, take over the tables of other pipelines and programs, and make the tables equal to the source: DELETE the rows whose documents it lacks. Only for one pipeline. The consent ends with a change of leader, a reload of the pipeline or a restart.")
  private boolean overwrite;

  public StartCommand(Console console) {
    super(console, "start");
  }

  @Override
  InstanceRequests connect(MillraceConfig config, List<String> pipelines) {
    if (options.hasAddresses()) {
      throw CommandFailure.usage(
          "this command needs the configuration of a running instance. To continue a copy, run `millrace copy`");
    }
    if (overwrite && pipelines.size() > 1) {
      throw CommandFailure.usage("--overwrite DELETES rows, so it applies to one pipeline only");
    }
    return InstanceRequests.toApply(config, options, console);
  }

  @Override
  boolean reloadsFollowers() {
    return true;
  }

  @Override
  ApiRequest body() {
    return new ApiRequest.Start(overwrite);
  }

  @Override
  Duration patience(PipelineConfig pipeline) {
    return STARTS_WITHIN;
  }
}
