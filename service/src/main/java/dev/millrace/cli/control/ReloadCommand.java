package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOption;
import picocli.CommandLine.Command;

@Command(
    name = "reload",
    description = {
      "Applies the changed configuration file to the running instance.",
      "Restarts the pipelines whose settings changed; the others continue. Starts new pipelines and stops removed ones. Keeps the changes of `collections add` and `collections remove`, unless you have changed that pipeline's collections in the file."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:refused: the change requires a restart of Millrace, or would leave a table without a writer; nothing was changed",
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {
      "",
      "The instance reads the file that it was started with; FILE must be that file, or have the same pipelines. Changes of http, log and cluster require a restart of Millrace.",
      "",
      RequestCommand.FOOTER,
      "",
      "Example:",
      "  ./millrace reload millrace.yaml"
    })
public final class ReloadCommand extends RequestCommand {
  public ReloadCommand(Console console) {
    super(console, "reload", new ConfigOptions(), new PipelineOption.Any());
  }

  @Override
  ApiRequest body() {
    return new ApiRequest.Empty();
  }

  @Override
  boolean appliesFile() {
    return true;
  }
}
