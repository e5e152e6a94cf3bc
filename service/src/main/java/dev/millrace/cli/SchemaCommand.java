package dev.millrace.cli;

import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.ConfigSchema;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
    name = "schema",
    description = {
      "Prints the JSON Schema of the configuration file, for editors.",
      "It includes the targets of plugins. `millrace check` finds further errors, such as settings that contradict each other."
    },
    exitCodeList = {ExitCode.HELP_OK},
    footer = {
      "",
      "Example:",
      "  ./millrace schema > millrace.schema.json",
      "",
      "Then begin millrace.yaml with this line:",
      "  # yaml-language-server: $schema=millrace.schema.json"
    })
final class SchemaCommand implements Callable<Integer> {
  private final Console console;

  SchemaCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    console.out().println(ConfigSchema.generate().toPrettyString());
    return ExitCode.OK;
  }
}
