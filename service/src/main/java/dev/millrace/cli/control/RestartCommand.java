package dev.millrace.cli.control;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "restart",
    description = {
      "Starts a failed or stopped pipeline again, or restarts a running one.",
      "Other pipelines continue. The pipeline uses the configuration file as it is now. If it is `retrying`, it tries again at once. A stop by `millrace stop` ends."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:the pipeline failed again, or the instance refused",
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {
      "",
      RequestCommand.FOOTER,
      "",
      "Example:",
      "  ./millrace restart orders -f millrace.yaml"
    })
public final class RestartCommand extends PipelinesCommand {
  public RestartCommand(Console console) {
    super(console, "restart");
  }

  @Override
  InstanceRequests connect(MillraceConfig config, List<String> pipelines) {
    return InstanceRequests.toApply(config, options, console);
  }

  @Override
  Duration patience(PipelineConfig pipeline) {
    return Duration.ZERO;
  }
}
