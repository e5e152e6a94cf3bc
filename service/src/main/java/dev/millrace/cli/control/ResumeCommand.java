package dev.millrace.cli.control;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine.Command;

@Command(
    name = "resume",
    description = "Resumes snapshots that `millrace pause` stopped.",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_REQUEST_REFUSED,
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {
      "",
      RequestCommand.FOOTER,
      "",
      "Example:",
      "  ./millrace resume users -f millrace.yaml"
    })
public final class ResumeCommand extends CollectionsRequestCommand {
  public ResumeCommand(Console console) {
    super(console, "resume");
  }
}
