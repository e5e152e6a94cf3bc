package dev.millrace.cli.position;

import dev.millrace.cli.common.CommandGroup;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "position",
    description = "Shows or changes the resume position of a pipeline.",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_RUNNING,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {
      "",
      "Stop the pipeline with `millrace stop` before you change its position.",
      "",
      "Example:",
      "  ./millrace position show millrace.yaml"
    })
public final class PositionCommand extends CommandGroup {
  public static CommandLine with(Console console) {
    return new CommandLine(new PositionCommand())
        .addSubcommand(new PositionShow(console))
        .addSubcommand(new PositionSet(console))
        .addSubcommand(new PositionSkip(console));
  }
}
