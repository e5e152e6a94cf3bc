package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Confirmation;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.MillraceConfig;
import dev.millrace.sink.internal.KeptRows;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "snapshot",
    description = {
      "Takes a new snapshot of collections, and deletes rows whose documents no longer exist.",
      "Streaming continues meanwhile. The next commit point waits for the snapshot."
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
  private final Console console;

  @Option(
      names = "--keep-rows",
      description =
          "Do not delete the rows that `operations` or `on_drop: keep` keeps. Default: Millrace warns, asks in a terminal, and deletes them.")
  private boolean keepsRows;

  public SnapshotCommand(Console console) {
    super(console, "snapshot");
    this.console = console;
  }

  @Override
  ApiRequest body() {
    return new ApiRequest.Snapshot(collections(), keepsRows);
  }

  @Override
  void warn(MillraceConfig config, @Nullable String pipeline) {
    KeptRows kept = ConfigFileOptions.one(config, pipeline).keptRows();
    if (!keepsRows && kept.any()) {
      console
          .err()
          .println(
              "This snapshot will DELETE every row whose document no longer exists, also the rows that the settings keep (%s). To keep them, add --keep-rows."
                  .formatted(kept.settings()));
      if (Confirmation.isRefused()) {
        throw CommandFailure.usage("the snapshot was not confirmed, so nothing has changed");
      }
    }
  }
}
