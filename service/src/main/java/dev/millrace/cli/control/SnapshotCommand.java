package dev.millrace.cli.control;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine.Command;

@Command(
    name = "snapshot",
    description = {
      "Takes a new snapshot of collections, and deletes rows whose documents no longer exist.",
      "Streaming continues meanwhile. The next commit point waits for the snapshot."
    },
    exitCodeList = {ExitCode.L0, ExitCode.L1_ASKED, ExitCode.L2_ASKED, ExitCode.L4_ASKED},
    footer = {
      "",
      RequestCommand.FOOTER,
      "",
      "Example:",
      "  ./millrace snapshot users -f millrace.yaml"
    })
public final class SnapshotCommand extends CollectionsRequestCommand {
  public SnapshotCommand(Console console) {
    super(console, "snapshot");
  }
}
