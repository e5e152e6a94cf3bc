package dev.millrace.cli.deadletters;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceUpdates;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.admin.DeadLetterPages;
import dev.millrace.progress.Wording;
import dev.millrace.wiring.Wiring;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "discard",
    description = {
      "Deletes dead letters permanently; the target does not receive their documents.",
      "The next change of a document delivers it again."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace deadletters discard --id 42 -f millrace.yaml"})
final class DeadLettersDiscard implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();
  @Mixin private DeadLetterSelection selection = new DeadLetterSelection();

  @Option(
      names = "--all",
      description = {"All dead letters of the pipeline. Required without --collection and --id."})
  private boolean all;

  @Option(
      names = "--yes",
      description = {"Required to delete more than one dead letter."})
  private boolean yes;

  DeadLettersDiscard(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    selection.requireSelectionOrAll(all);
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    DeadLetterFilter filter = selection.toFilter(pipeline);
    try (DeadLetterStore store = new Wiring(config).letters(pipeline)) {
      long count = store.count(filter);
      if (count == 0 && !all) {
        throw selection.noMatchError(pipeline);
      }
      boolean mayBeLastCopy = count > 0 && pipeline.keptRows().any();
      if (mayBeLastCopy) {
        console
            .err()
            .println(
                "This can DELETE the last copy of a document that MongoDB no longer has, and that the settings keep (%s)."
                    .formatted(pipeline.keptRows().settings()));
      }
      long discarded =
          yes
              ? DeadLetterPages.discard(store, filter)
              : discardOne(store, filter, count, mayBeLastCopy);
      console.out().println("%,d discarded".formatted(discarded));
    }
    InstanceUpdates.recordsChanged(config.http());
    return ExitCode.OK;
  }

  /** Reads the dead letter before it asks, so that those which arrive meanwhile stay. */
  private int discardOne(DeadLetterStore store, DeadLetterFilter filter, long count, boolean asks) {
    List<DeadLetter> one = store.page(filter, Optional.empty(), 2);
    long matching = Math.max(count, one.size());
    if (matching > 1 || (asks && console.confirmation().isRefused())) {
      throw CommandFailure.usage(
          "this permanently deletes %s: add --yes to confirm"
              .formatted(Wording.counted(matching, "dead letter")));
    }
    int discarded = count == 0 ? 0 : store.discard(one);
    if (discarded < count) {
      throw CommandFailure.usage(
          "nothing was deleted, because the dead letter has changed or was removed meanwhile: run `millrace deadletters list`");
    }
    return discarded;
  }
}
