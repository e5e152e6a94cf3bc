package dev.millrace.cli.deadletters;

import dev.millrace.api.ApiJson;
import dev.millrace.api.DeadLetterInfo;
import dev.millrace.api.DeadLetterInfo.Replayed;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.common.Table;
import dev.millrace.cli.control.InstanceRequests;
import dev.millrace.cli.control.RequestCommand;
import dev.millrace.client.RunningInstance.Response;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "replay",
    description = {
      "Sends the documents of dead letters to the target again, in their current version.",
      "It never overwrites newer changes. Prints which documents the target still rejects, and why."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:the target still rejects a document or is too slow, or the running instance refused",
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {
      "",
      RequestCommand.FOOTER,
      "",
      "Example:",
      "  ./millrace deadletters replay --all -f millrace.yaml"
    })
final class DeadLettersReplay implements Callable<Integer> {
  private static final int SHOWN = 20;
  private static final Duration PAGE_WITHIN = Duration.ofMinutes(10);

  private final Console console;
  @Mixin private ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();
  @Mixin private DeadLetterSelection selection = new DeadLetterSelection();

  @Option(
      names = "--all",
      description = {"All dead letters of the pipeline. Required without --collection and --id."})
  private boolean all;

  DeadLettersReplay(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    selection.requireSelectionOrAll(all);
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    try (InstanceRequests requests =
        InstanceRequests.about(pipeline.name(), config, options, console)) {
      return replay(pipeline, requests);
    }
  }

  private int replay(PipelineConfig pipeline, InstanceRequests requests) {
    String path = Instances.path(pipeline.name(), "deadletters/replay");
    Tally tally = new Tally();
    Optional<String> after = Optional.empty();
    do {
      Response response = requests.ask(path, selection.request(DeadLetterStore.PAGE, after));
      if (response.isPending()) {
        console
            .err()
            .println("waiting for the target; %,d replayed so far".formatted(tally.replayed));
        response = requests.awaitResult(response, PAGE_WITHIN);
      }
      if (response.isPending()) {
        console
            .out()
            .println(
                "the replay is incomplete, because the target is too slow: %,d replayed, up to %,d are under way, and the others were not sent. Check `millrace status`, then repeat the command"
                    .formatted(tally.replayed, DeadLetterStore.PAGE));
        return ExitCode.FAILED;
      }
      Replayed page = ApiJson.read(response.body(), Replayed.class);
      tally.add(page);
      after = page.next();
    } while (after.isPresent());
    if (tally.replayed == 0 && !all) {
      throw selection.noMatchError(pipeline);
    }
    int exitCode = tally.printSummary();
    if (exitCode != ExitCode.OK && pipeline.keptRows().any()) {
      console
          .out()
          .println(
              "a dead letter whose document no longer exists cannot be replayed. It stays, because the settings keep such documents (%s): see `millrace deadletters list`"
                  .formatted(pipeline.keptRows().settings()));
    }
    return exitCode;
  }

  /** Adds up the results of all replay requests. */
  private final class Tally {
    private long replayed;
    private long accepted;
    private long unknown;
    private final List<DeadLetterInfo> remaining = new ArrayList<>();

    void add(Replayed page) {
      replayed += page.replayed();
      accepted += page.ended();
      unknown += page.unknown();
      page.letters().stream().limit(SHOWN - remaining.size()).forEach(remaining::add);
    }

    int printSummary() {
      long left = replayed - accepted;
      console
          .out()
          .println(
              replayed == 0
                  ? "no dead letters"
                  : "%,d replayed: %,d accepted, %,d still rejected"
                      .formatted(replayed, accepted, left));
      if (unknown > 0) {
        console
            .out()
            .println(
                "%,d of them cannot be replayed, because their _id is unknown or their collection was renamed; take a new snapshot of the collection with `millrace snapshot`"
                    .formatted(unknown));
      }
      if (!remaining.isEmpty()) {
        Table.print(DeadLetterText.table(remaining), console.out());
      }
      if (left > SHOWN) {
        console.out().println("showing the first %d of %,d".formatted(SHOWN, left));
      }
      return left == 0 ? ExitCode.OK : ExitCode.FAILED;
    }
  }
}
