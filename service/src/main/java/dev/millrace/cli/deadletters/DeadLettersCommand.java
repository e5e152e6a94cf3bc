package dev.millrace.cli.deadletters;

import dev.millrace.cli.common.CommandGroup;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "deadletters",
    description = {
      "Lists, shows, replays or discards dead letters: documents that the target rejected.",
      "Millrace removes a dead letter when its document is deleted, or the target accepts a newer version."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {
      "",
      "`replay` requires a running instance. The other commands connect to the target directly.",
      "",
      "Example:",
      "  ./millrace deadletters list -f millrace.yaml"
    })
public final class DeadLettersCommand extends CommandGroup {
  public static CommandLine with(Console console) {
    return new CommandLine(new DeadLettersCommand())
        .addSubcommand(new DeadLettersList(console))
        .addSubcommand(new DeadLettersShow(console))
        .addSubcommand(new DeadLettersReplay(console))
        .addSubcommand(new DeadLettersDiscard(console));
  }
}
