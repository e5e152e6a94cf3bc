package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "snapshot",
    description = {
      "Takes a new snapshot of collections, and deletes rows whose documents no longer exist.",
      "The rows that the settings keep stay. Streaming continues meanwhile. The next commit point waits for the snapshot."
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
      "  ./millrace snapshot users -f millrace.yaml"
    })
public final class SnapshotCommand extends CollectionsRequestCommand {
  @Option(
      names = "--overwrite",
      description =
          "Also DELETE the rows that `operations` or `on_drop: keep` keeps. With NAME, also empty a table whose changed filter matches no document.")
  private boolean overwrite;

  @Option(names = "--keep-rows", description = "The opposite of --overwrite. Default: on.")
  private boolean keepsRows;

  public SnapshotCommand(Console console) {
    super(console, "snapshot");
  }

  @Override
  ApiRequest body() {
    if (overwrite && keepsRows) {
      throw CommandFailure.usage(
          "--overwrite deletes the rows that --keep-rows keeps: give only one of them");
    }
    return ApiRequest.Snapshot.of(collections(), overwrite);
  }
}
