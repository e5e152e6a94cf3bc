package dev.millrace.cli.deadletters;

import dev.millrace.api.ApiJson;
import dev.millrace.api.DeadLetterInfo;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.common.Table;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.internal.advice.Shell;
import dev.millrace.progress.Wording;
import dev.millrace.wiring.Wiring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "list",
    description = "Lists the dead letters of a pipeline, sorted by collection and id.",
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace deadletters list --collection users -f millrace.yaml"})
final class DeadLettersList implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();
  @Mixin private DeadLetterSelection selection = new DeadLetterSelection();

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = {"List at most this many; 0 lists all. Default: ${DEFAULT-VALUE}."})
  private int limit;

  @Option(
      names = "--after",
      paramLabel = "PLACE",
      description = {
        "Continue after this dead letter, as printed below the previous list. Default: start with the first."
      })
  private @Nullable String after;

  @Option(
      names = "--json",
      description = {"Print JSON, one object per line."})
  private boolean json;

  DeadLettersList(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (limit < 0) {
      throw CommandFailure.usage(
          "--limit: found %d; expected a number of dead letters, or 0 for all".formatted(limit));
    }
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    try (DeadLetterStore store = new Wiring(config).letters(pipeline)) {
      print(store, selection.toFilter(pipeline));
    }
    return ExitCode.OK;
  }

  private void print(DeadLetterStore store, DeadLetterFilter filter) {
    Optional<DeadLetterId> cursor = Optional.ofNullable(after).map(DeadLettersList::parseCursor);
    long left = limit == 0 ? Long.MAX_VALUE : limit;
    List<DeadLetterInfo> all = new ArrayList<>();
    boolean more = true;
    while (more && left > 0) {
      int size = (int) Math.min(left, DeadLetterStore.PAGE);
      List<DeadLetter> page = store.page(filter, cursor, size);
      left -= page.size();
      more = page.size() == size;
      cursor = page.isEmpty() ? cursor : Optional.of(page.getLast().address());
      if (json) {
        page.forEach(deadLetter ->
            console
                .data()
                .println(ApiJson.MAPPER.writeValueAsString(DeadLetterInfo.of(deadLetter))));
      } else {
        page.forEach(deadLetter -> all.add(DeadLetterInfo.of(deadLetter)));
      }
    }
    if (!json) {
      summary(all, store.count(filter), more ? cursor : Optional.empty());
    }
  }

  private static DeadLetterId parseCursor(String text) {
    return DeadLetterId.parse(text)
        .orElseThrow(() ->
            CommandFailure.usage(
                "--after: found %s; expected the value printed below the previous list"
                    .formatted(text)));
  }

  private void summary(
      List<DeadLetterInfo> deadLetters, long count, Optional<DeadLetterId> cursor) {
    if (!deadLetters.isEmpty()) {
      Table.print(DeadLetterText.table(deadLetters), console.out());
    }
    if (count > deadLetters.size()) {
      console
          .out()
          .println(
              "showing %,d of %s"
                  .formatted(deadLetters.size(), Wording.counted(count, "dead letter")));
      cursor.ifPresent(last ->
          console.out().println("for the next ones, add: --after " + Shell.quoted(last.toText())));
    } else {
      console.out().println(count == 0 ? "no dead letters" : Wording.counted(count, "dead letter"));
    }
  }
}
