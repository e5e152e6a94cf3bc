package dev.millrace.cli.control;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine.Command;

@Command(
    name = "pause",
    description = {
      "Pauses the snapshot of collections; streaming continues.",
      "The next commit point waits until you run `millrace resume`. To stop all writes, use `millrace stop`."
    },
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
      "  ./millrace pause users -f millrace.yaml"
    })
public final class PauseCommand extends CollectionsRequestCommand {
  public PauseCommand(Console console) {
    super(console, "pause");
  }
}
