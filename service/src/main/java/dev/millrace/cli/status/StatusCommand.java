package dev.millrace.cli.status;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.cli.common.Table;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.wiring.Wiring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

@Command(
    name = "status",
    description = {
      "Shows the state of each pipeline.",
      "If no instance answers, shows the stored resume positions."
    },
    exitCodeList = {
      "0:every pipeline is running",
      "1:a pipeline is not running, or no instance answers",
      ExitCode.L2,
      ExitCode.L4
    },
    footer = {"", "Example:", "  ./millrace status millrace.yaml"})
public final class StatusCommand implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();

  public StatusCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    RunningInstance instance = RunningInstance.of(config.http()).leading();
    Optional<JsonNode> running = instance.pipelines();
    if (running.isPresent()) {
      boolean all = live(running.get());
      SnapshotStatus copies = new SnapshotStatus(config, console.out());
      for (JsonNode pipeline : running.get().values()) {
        copies.print(pipeline);
        AuditStatus.print(pipeline, console.out());
      }
      return all ? ExitCode.OK : ExitCode.FAILED;
    }
    String silence =
        instance.hasKnownPort()
            ? "No running instance answers at " + instance.address()
            : "With http.port: 0, only the log of a running instance shows its port";
    console.out().println(silence + ". Stored state:");
    stored(config);
    return ExitCode.FAILED;
  }

  private boolean live(JsonNode pipelines) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PIPELINE", "STATE", "CHANGES", "LAG", "SAVED", "DETAIL"));
    boolean all = true;
    for (JsonNode pipeline : pipelines.values()) {
      String state = pipeline.path("state").asString("");
      all &= state.equals("running");
      rows.add(
          List.of(
              pipeline.path("name").asString(""),
              state,
              pipeline.path("events").asString("0"),
              seconds(pipeline.path("lag_seconds")),
              pipeline.path("saved_position_time").asString("-"),
              pipeline.path("detail").asString("")));
    }
    Table.print(rows, console.out());
    for (JsonNode pipeline : pipelines.values()) {
      String advice = pipeline.path("advice").asString("");
      if (!advice.isEmpty()) {
        console.out().println(pipeline.path("name").asString("") + ": what to do: " + advice);
      }
    }
    return all;
  }

  private static String seconds(JsonNode node) {
    return node.isNumber() ? node.asString() + " s" : "-";
  }

  private void stored(MillraceConfig config) {
    Wiring wiring = new Wiring(config);
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PIPELINE", "STATE", "SAVED", "POSITION"));
    for (PipelineConfig pipeline : config.pipelines()) {
      try (CheckpointStore store = wiring.store(pipeline)) {
        Optional<Stored> found = store.read();
        Optional<Checkpoint> checkpoint = found.flatMap(Stored::checkpoint);
        rows.add(
            List.of(
                pipeline.name(),
                found.isEmpty() ? "never started" : state(found.get(), config),
                checkpoint.map(c -> ClusterTime.iso(c.position().clusterTime())).orElse("-"),
                checkpoint.map(c -> c.position().data()).orElse("-")));
      }
    }
    Table.print(rows, console.out());
  }

  private static String state(Stored stored, MillraceConfig config) {
    return new PipelineOwners(config.http())
        .running(stored)
        .map(owner -> "running at " + owner.address())
        .orElse("not running");
  }
}
