package dev.millrace.cli.status;

import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.NameList;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.cli.common.Table;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.wiring.Wiring;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

@Command(
    name = "status",
    description = {
      "Shows the state of each pipeline.",
      "If no instance answers, shows the stored resume positions. With SOURCE TARGET, it then shows how far the copy got."
    },
    exitCodeList = {
      "0:every pipeline is running; or the copy of SOURCE TARGET has ended, and its snapshots are complete",
      "1:a pipeline is not running, or no instance answers",
      ExitCode.HELP_USAGE,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {
      "",
      "Examples:",
      "  ./millrace status millrace.yaml",
      "  ./millrace status \"$MONGO_URI\" shop.db"
    })
public final class StatusCommand implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.Any();

  @Option(
      names = "--json",
      description = "Print one JSON object with `instance` and `pipelines`. Default: tables.")
  private boolean json;

  public StatusCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    MillraceConfig config =
        json
            ? options.loadEvenIfUnused(console, LogConfig.Level.WARN)
            : options.load(console, LogConfig.Level.WARN);
    List<PipelineConfig> selected = ConfigOptions.selected(config, pipelineOption.pipeline());
    RunningInstance instance;
    if (options.hasAddresses()) {
      options.refuseOtherDocuments(config);
      Instances.requireSameSource(config, selected.getFirst());
      Optional<RunningInstance> owner = Instances.owner(config, selected.getFirst());
      if (owner.isEmpty()) {
        return printCopy(config, selected.getFirst());
      }
      instance = owner.get();
    } else {
      instance = RunningInstance.of(config.http()).leading();
    }
    String name = options.hasAddresses() ? selected.getFirst().name() : pipelineOption.pipeline();
    Optional<JsonNode> answer = instance.pipelines();
    List<JsonNode> live =
        answer.stream()
            .flatMap(all -> all.values().stream())
            .filter(it -> name == null || it.path("name").asString("").equals(name))
            .toList();
    List<String> missing = new ArrayList<>(selected.stream().map(PipelineConfig::name).toList());
    live.forEach(it -> missing.remove(it.path("name").asString("")));
    if (answer.isEmpty() || (live.isEmpty() && name != null)) {
      if (!json) {
        console.out().println(whyNoLiveStatus(instance, answer.isPresent()) + ". Stored state:");
      }
      printStored(config, selected);
      return ExitCode.FAILED;
    }
    if (json) {
      printJson(instance.address(), live);
    } else {
      printOverview(live);
      // Addresses are no file that the instance could reload.
      SnapshotStatus copies =
          new SnapshotStatus(
              options.hasAddresses() ? config.with(List.of()) : config, console.out());
      for (JsonNode pipeline : live) {
        console.advice().about(pipeline.path("name").asString(""));
        copies.print(pipeline);
        AuditStatus.print(pipeline, console.out());
        printMessages(pipeline, "missing_values", "queries miss values");
        printMessages(pipeline, "postponed_changes", "changes of tables are postponed");
        if (pipeline.path("state").asString("").equals("running")
            && !pipeline.path("target_silent").asBoolean(false)) {
          selected.stream()
              .filter(it -> it.name().equals(pipeline.path("name").asString("")))
              .forEach(it -> NameList.print(it, console.out()));
        }
      }
    }
    for (String it : missing) {
      console.err().printf("The instance does not run pipeline %s: run `millrace reload`.%n", it);
    }
    return missing.isEmpty()
            && live.stream().allMatch(it -> it.path("state").asString("").equals("running"))
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  /** A copy that has ended is no error, unlike a service that is down. */
  private int printCopy(MillraceConfig config, PipelineConfig pipeline) {
    StoredStatus stored =
        StoredStatus.read(pipeline, new Wiring(config), new PipelineOwners(config.http()));
    if (json) {
      printJson(null, List.of(stored.json()));
    } else {
      stored.printCopy(console.out());
      printNames(stored, pipeline);
    }
    return stored.hasAllSnapshots() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void printOverview(List<JsonNode> pipelines) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PIPELINE", "STATE", "CHANGES", "LAG", "SAVED", "DETAIL"));
    for (JsonNode pipeline : pipelines) {
      String state = pipeline.path("state").asString("");
      rows.add(
          List.of(
              pipeline.path("name").asString(""),
              state,
              pipeline.path("events").asString("0"),
              seconds(pipeline.path("lag_seconds")),
              pipeline.path("saved_position_time").asString("-"),
              pipeline.path("detail").asString("")));
    }
    console.advice().about("");
    Table.print(rows, console.out());
    for (JsonNode pipeline : pipelines) {
      String advice = pipeline.path("advice").asString("");
      if (!advice.isEmpty()) {
        console.advice().about(pipeline.path("name").asString(""));
        console.out().println(pipeline.path("name").asString("") + ": what to do: " + advice);
      }
    }
  }

  private static String seconds(JsonNode node) {
    return node.isNumber() ? node.asString() + " s" : "-";
  }

  private static String whyNoLiveStatus(RunningInstance instance, boolean answers) {
    if (answers) {
      return "The instance at %s does not have this pipeline".formatted(instance.address());
    }
    return instance.hasKnownPort()
        ? "No running instance answers at " + instance.address()
        : "With http.port: 0, only the log of a running instance shows its port";
  }

  private void printStored(MillraceConfig config, List<PipelineConfig> pipelines) {
    Wiring wiring = new Wiring(config);
    PipelineOwners owners = new PipelineOwners(config.http());
    List<StoredStatus> stored =
        pipelines.stream().map(it -> StoredStatus.read(it, wiring, owners)).toList();
    if (json) {
      printJson(null, stored.stream().map(StoredStatus::json).toList());
    } else {
      Table.print(
          Stream.concat(Stream.of(StoredStatus.HEADINGS), stored.stream().map(StoredStatus::row))
              .toList(),
          console.out());
      for (int i = 0; i < pipelines.size(); i++) {
        printNames(stored.get(i), pipelines.get(i));
      }
    }
  }

  private void printNames(StoredStatus stored, PipelineConfig pipeline) {
    stored.checkpoint().ifPresent(any -> NameList.print(pipeline, console.out()));
  }

  private void printJson(@Nullable String address, List<JsonNode> pipelines) {
    ObjectNode status = JsonNodeFactory.instance.objectNode().put("instance", address);
    status.putArray("pipelines").addAll(pipelines);
    console.printJson(status.toString());
  }

  private void printMessages(JsonNode pipeline, String key, String heading) {
    JsonNode entries = pipeline.path(key);
    if (!entries.isEmpty()) {
      console
          .out()
          .printf(
              "%n%s in the target of pipeline %s:%n", heading, pipeline.path("name").asString(""));
      entries.values().forEach(it -> console.out().println(it.path("message").asString("")));
    }
  }
}
