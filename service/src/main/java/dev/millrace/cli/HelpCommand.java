package dev.millrace.cli;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.model.Nearest;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "help",
    description = "Shows the options and an example of a command.",
    exitCodeList = {ExitCode.HELP_OK, "2:there is no such command"},
    footer = {"", "Example:", "  ./millrace help position set"})
final class HelpCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description =
          "A command, and its subcommand; or `options` for the options that most commands share. Default: list all commands.")
  private List<String> names = List.of();

  HelpCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (names.equals(List.of(SharedOptions.TOPIC))) {
      console.out().print(HelpLayout.sharedOptions());
      return ExitCode.OK;
    }
    CommandLine line = Main.commandLine(console, names.toArray(String[]::new));
    for (String name : names) {
      CommandLine below = line.getSubcommands().get(name);
      if (below == null) {
        throw unknown(line, name);
      }
      line = below;
    }
    line.usage(line.getOut());
    return ExitCode.OK;
  }

  private static CommandFailure unknown(CommandLine parent, String name) {
    String typed = parent.getCommandSpec().qualifiedName();
    String advice =
        Nearest.to(name, parent.getSubcommands().keySet())
            .map(near -> "did you mean " + near + "?")
            .orElse("see " + typed + " --help");
    return CommandFailure.usage("%s has no command %s; %s".formatted(typed, name, advice));
  }
}
