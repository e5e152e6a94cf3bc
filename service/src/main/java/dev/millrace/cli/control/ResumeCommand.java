package dev.millrace.cli.control;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine.Command;

@Command(
    name = "resume",
    description = "Resumes snapshots that `millrace pause` stopped.",
    exitCodeList = {ExitCode.L0, ExitCode.L1_ASKED, ExitCode.L2_ASKED, ExitCode.L4_ASKED},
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
