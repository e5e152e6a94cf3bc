package dev.millrace.cli;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.settings.Words;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "completion",
    description = "Prints a script that completes commands and options in a shell.",
    exitCodeList = {ExitCode.HELP_OK, "2:there is no script for this shell"},
    footer = {
      "",
      "Example for ~/.bashrc or ~/.zshrc:",
      "  source <(millrace completion bash)",
      "",
      "Example for fish:",
      "  ./millrace completion fish > ~/.config/fish/completions/millrace.fish"
    })
final class CompletionCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(
      paramLabel = "SHELL",
      arity = "0..1",
      description = "bash, zsh or fish. Default: bash, whose script also works in zsh.")
  private String shell = "bash";

  CompletionCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    CommandLine all = Main.commandLine(console);
    String script =
        switch (Words.plain(shell)) {
          case "bash", "zsh" -> AutoComplete.bash(all.getCommandName(), all);
          case "fish" -> FishCompletion.script(all.getCommandSpec());
          default ->
              throw CommandFailure.usage("SHELL: found " + shell + "; expected bash, zsh or fish");
        };
    console.out().print(script);
    return ExitCode.OK;
  }
}
