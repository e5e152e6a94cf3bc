package dev.millrace.cli.cluster;

import dev.millrace.cli.common.CommandGroup;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "cluster",
    description = "Shows the instances of a cluster, or removes one.",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_RUNNING,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace cluster status millrace.yaml"})
public final class ClusterCommand extends CommandGroup {
  public static CommandLine with(Console console) {
    return new CommandLine(new ClusterCommand())
        .addSubcommand(new ClusterStatus(console))
        .addSubcommand(new ClusterRemove(console));
  }
}
