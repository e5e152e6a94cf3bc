package dev.millrace.cli.control;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "stop",
    description = {
      "Stops a pipeline until `millrace start`; other pipelines continue.",
      "When the command returns, the pipeline writes nothing more, and has no connection to its target. It keeps its tables and its resume position. The stop is stored beside that position, so it outlasts a reload, a restart of Millrace and a change of leader. The answer says if it could not be stored, if the target can still apply an unconfirmed batch, and how long MongoDB's oplog keeps the position."
    },
    exitCodeList = {
      "0:the pipeline is stopped, even if the stop could not be stored",
      ExitCode.HELP_REQUEST_REFUSED,
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {"", StopCommand.FOOTER, "", "Example:", "  ./millrace stop orders -f millrace.yaml"})
public final class StopCommand extends PipelinesCommand {
  static final String FOOTER =
      "The running instance does the work. This command does not apply to a copy of SOURCE TARGET.";

  /** More than an instance needs to store a stop, or to give that up. */
  private static final Duration STORES_WITHIN = Duration.ofMinutes(2);

  public StopCommand(Console console) {
    super(console, "stop");
  }

  @Override
  InstanceRequests connect(MillraceConfig config, List<String> pipelines) {
    if (options.hasAddresses()) {
      throw CommandFailure.usage(
          "this command needs the configuration of a running instance. To stop a copy, end its process with Ctrl-C or SIGTERM");
    }
    return InstanceRequests.toStop(config, console);
  }

  @Override
  Duration patience(PipelineConfig pipeline) {
    return pipeline.limits().stopWithin().plus(STORES_WITHIN);
  }

  @Override
  int exitCodeIfUnfinished() {
    return ExitCode.FAILED;
  }
}
