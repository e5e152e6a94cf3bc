package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.CommandGroup;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOption;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "collections",
    description = "Adds collections to a running pipeline, or removes them.",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_REQUEST_REFUSED,
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {
      "",
      "The change survives a restart and a reload. `millrace status` shows where it differs from the configuration file. If you change the pipeline's collections in the file, `millrace reload` discards it and applies the file.",
      "",
      "Example:",
      "  ./millrace collections add users -f millrace.yaml"
    })
public final class CollectionsCommand extends CommandGroup {
  public static CommandLine with(Console console) {
    return new CommandLine(new CollectionsCommand())
        .addSubcommand(new Add(console))
        .addSubcommand(new Remove(console));
  }

  @Command(
      name = "add",
      description = {
        "Adds collections to a running pipeline and delivers their existing documents.",
        "When the snapshot completes, Millrace deletes rows and documents in the target that do not exist in the source. Streaming continues meanwhile. The next commit point waits for the snapshot."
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
        "  ./millrace collections add users -f millrace.yaml"
      })
  static final class Add extends RequestCommand {
    @Parameters(
        paramLabel = "NAME",
        arity = "1..*",
        description = {
          "Collections, named as in the configuration: `users`, or `shop.users` if the pipeline replicates all databases. * matches any text. Required."
        })
    private List<String> names = List.of();

    Add(Console console) {
      super(console, "collections", new ConfigFileOptions(), new PipelineOption.One());
    }

    @Override
    ApiRequest body() {
      return new ApiRequest.AddOrRemove(withoutAddresses(names), List.of());
    }
  }

  @Command(
      name = "remove",
      description = {
        "Stops replicating collections; their data in the target stays.",
        "Later commit points do not include them."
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
        "  ./millrace collections remove orders_old -f millrace.yaml"
      })
  static final class Remove extends RequestCommand {
    @Parameters(
        paramLabel = "NAME",
        arity = "1..*",
        description = {
          "Collections, named as in the configuration: `users`, or `shop.users` if the pipeline replicates all databases. Required."
        })
    private List<String> names = List.of();

    Remove(Console console) {
      super(console, "collections", new ConfigFileOptions(), new PipelineOption.One());
    }

    @Override
    ApiRequest body() {
      return new ApiRequest.AddOrRemove(List.of(), withoutAddresses(names));
    }
  }
}
