package dev.millrace.cli.deadletters;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.wiring.Wiring;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "show",
    description = "Shows a dead letter with its document.",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {
      "",
      "Example:",
      "  ./millrace deadletters list -f millrace.yaml",
      "  ./millrace deadletters show 42 -f millrace.yaml"
    })
final class DeadLettersShow implements Callable<Integer> {
  /** Limits the output, because one id can match a dead letter in each collection. */
  private static final int MAX_SHOWN = 100;

  private final Console console;
  @Mixin private ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();
  @Mixin private DeadLetterSelection selection = new DeadLetterSelection();

  @Parameters(
      paramLabel = "ID",
      arity = "0..1",
      description = {"The same as --id. Required without --id."})
  private @Nullable String positional;

  DeadLettersShow(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if ((positional == null) == (selection.id == null)) {
      throw CommandFailure.usage(
          "name one dead letter by the ID that `millrace deadletters list` prints");
    }
    selection.id = positional == null ? selection.id : positional;
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    try (DeadLetterStore store = new Wiring(config).letters(pipeline)) {
      List<DeadLetter> deadLetters =
          store.page(selection.toFilter(pipeline), Optional.empty(), MAX_SHOWN);
      if (deadLetters.isEmpty()) {
        throw selection.noMatchError(pipeline);
      }
      for (DeadLetter deadLetter : deadLetters) {
        print(store.find(deadLetter.address()).orElse(deadLetter));
      }
    }
    return ExitCode.OK;
  }

  private void print(DeadLetter deadLetter) {
    line("collection", deadLetter.namespace().toString());
    line("id", deadLetter.id());
    if (!deadLetter.change().isEmpty()) {
      line("change", deadLetter.change());
    }
    line("at", deadLetter.at());
    line("version", deadLetter.version());
    line("code", deadLetter.code());
    line("reason", deadLetter.reason());
    String document = deadLetter.document();
    line("document", document == null ? "not stored" : document);
    if (deadLetter.key().isEmpty()) {
      line(
          "replay",
          "not possible, because the _id is unknown or the collection was renamed; use `millrace snapshot`");
    }
  }

  private void line(String label, String value) {
    PrintStream out =
        label.equals("replay") || label.equals("reason") ? console.out() : console.data();
    out.println("%-11s %s".formatted(label, DeadLetterText.plain(value)));
  }
}
