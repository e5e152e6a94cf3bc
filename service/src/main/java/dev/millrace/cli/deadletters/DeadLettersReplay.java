package dev.millrace.cli.deadletters;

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
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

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
    try (InstanceRequests requests = new InstanceRequests(config, options, console)) {
      return replay(pipeline, requests);
    }
  }

  private int replay(PipelineConfig pipeline, InstanceRequests requests) {
    String path = Instances.path(pipeline.name(), "deadletters/replay");
    Map<String, Object> body = selection.body();
    body.put("limit", DeadLetterStore.PAGE);
    Tally tally = new Tally();
    while (true) {
      Response response = requests.ask(path, body);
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
      tally.add(response.body());
      JsonNode next = response.body().path("next");
      if (!next.isString()) {
        break;
      }
      body.put("after", next.asString());
    }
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
    private final List<List<String>> remaining = new ArrayList<>();

    void add(JsonNode page) {
      replayed += page.path("replayed").asLong(0);
      accepted += page.path("ended").asLong(0);
      unknown += page.path("unknown").asLong(0);
      for (JsonNode letter : page.path("letters").values()) {
        if (remaining.size() < SHOWN) {
          remaining.add(
              DeadLetterText.row(
                  letter.path("collection").asString(""),
                  letter.path("id").asString(""),
                  letter.path("at").asString(""),
                  letter.path("code").asString(""),
                  letter.path("reason").asString("")));
        }
      }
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
                "%,d of them cannot be replayed, because their _id is unknown; take a new snapshot of the collection with `millrace snapshot --keep-rows`"
                    .formatted(unknown));
      }
      if (!remaining.isEmpty()) {
        remaining.addFirst(List.of("COLLECTION", "ID", "AT", "CODE", "REASON"));
        Table.print(remaining, console.out());
      }
      if (left > SHOWN) {
        console.out().println("showing the first %d of %,d".formatted(SHOWN, left));
      }
      return left == 0 ? ExitCode.OK : ExitCode.FAILED;
    }
  }
}
