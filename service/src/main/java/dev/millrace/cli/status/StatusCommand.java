package dev.millrace.cli.status;

import dev.millrace.api.ApiJson;
import dev.millrace.api.PipelineInfo;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceSearch;
import dev.millrace.cli.common.InstanceSearch.Result;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.NameList;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.common.Table;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.progress.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(
    name = "status",
    description = {
      "Shows the state of each pipeline, and its verdict: well, behind, or needs you.",
      "If no instance runs this configuration, shows the stored resume positions. With SOURCE TARGET, it then shows how far the copy got."
    },
    exitCodeList = {
      "0:every pipeline is running; or the copy of SOURCE TARGET has ended, and its snapshots are complete",
      "1:a pipeline is not running, or no instance runs this configuration",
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

  @Option(names = "--json", description = "Print one JSON object with `instance` and `pipelines`.")
  private boolean json;

  @Option(
      names = "--all",
      description =
          "List every collection. Default: a terminal shows those that need attention, and counts the rest.")
  private boolean all;

  private Output output = new Output(null, List.of());

  public StatusCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Listing listing = new Listing(console.out(), Terminal.isStdout(), all);
    int exitCode = print(listing);
    console
        .advice()
        .about(
            options.hasAddresses()
                ? ""
                : Objects.requireNonNullElse(pipelineOption.pipeline(), ""));
    listing.end();
    return exitCode;
  }

  private int print(Listing listing) {
    options.acceptTwoPipelines();
    MillraceConfig config =
        json
            ? options.loadEvenIfUnused(console, LogConfig.Level.WARN)
            : options.load(console, LogConfig.Level.WARN);
    List<PipelineConfig> selected = options.pipelines(config, pipelineOption.pipeline());
    int exitCode =
        options.hasAddresses() ? showEach(listing, config) : show(listing, config, selected);
    if (json) {
      console.printJson(ApiJson.MAPPER.writeValueAsString(output));
    }
    return exitCode;
  }

  /** Separate copies may run the collections and the views, or only one of them. */
  private int showEach(Listing listing, MillraceConfig config) {
    int exitCode = ExitCode.OK;
    for (PipelineConfig pipeline : config.pipelines()) {
      console.advice().about(pipeline.name());
      exitCode =
          Math.max(exitCode, show(listing, config.with(List.of(pipeline)), List.of(pipeline)));
    }
    return exitCode;
  }

  private int show(Listing listing, MillraceConfig config, List<PipelineConfig> selected) {
    RunningInstance instance;
    Set<String> outdated = Set.of();
    if (options.hasAddresses()) {
      options.refuseOtherDocuments(config);
      Instances.requireSameSource(config, selected.getFirst());
      Optional<RunningInstance> owner = Instances.owner(config, selected.getFirst());
      if (owner.isEmpty()) {
        return printCopy(listing, config, selected.getFirst());
      }
      instance = owner.get();
    } else {
      switch (InstanceSearch.of(config).atPort()) {
        case Result.Own own -> {
          instance = own.leader();
          outdated = own.outdated();
        }
        case Result.Absent absent -> {
          return printStored(listing, config, selected, whyNoLiveStatus(absent.asked(), false));
        }
        case Result.Unknown unknown -> throw unknown.refusal();
        case Result.Other other -> {
          console.err().println(other.refusal().getMessage());
          return printStored(
              listing, config, selected, "The instance at this port runs another configuration");
        }
      }
    }
    String name = options.hasAddresses() ? selected.getFirst().name() : pipelineOption.pipeline();
    // --json passes on what the instance sends, which can have fields that this version lacks.
    Optional<JsonNode> answer = instance.pipelinesWithRecords(config.http().token());
    List<JsonNode> sent =
        answer.stream()
            .flatMap(JsonNode::valueStream)
            .filter(it -> name == null || ApiJson.read(it, PipelineInfo.class).name().equals(name))
            .toList();
    List<PipelineInfo> live =
        sent.stream().map(it -> ApiJson.read(it, PipelineInfo.class)).toList();
    List<String> missing = new ArrayList<>(selected.stream().map(PipelineConfig::name).toList());
    live.forEach(it -> missing.remove(it.name()));
    if (answer.isEmpty() || (live.isEmpty() && name != null)) {
      return printStored(listing, config, selected, whyNoLiveStatus(instance, answer.isPresent()));
    }
    if (json) {
      addToJson(instance.address(), sent);
    } else {
      new Overview(console).print(live);
      // Addresses are no file that the instance could reload.
      SnapshotStatus copies =
          new SnapshotStatus(options.hasAddresses() ? config.with(List.of()) : config, listing);
      for (PipelineInfo pipeline : live) {
        console.advice().about(pipeline.name());
        pipeline.copy().ifPresent(it -> copies.print(pipeline, it));
        pipeline.audit().ifPresent(it -> AuditStatus.print(pipeline.name(), it, listing));
        printDeadLetters(pipeline);
        NoticeStatus.print(pipeline, instance, config.http().token(), listing);
        if (pipeline.state().equals("running") && !pipeline.targetSilent()) {
          selected.stream()
              .filter(it -> it.name().equals(pipeline.name()))
              .forEach(it -> NameList.print(it, listing.out(), listing::few));
        }
      }
    }
    for (String it : missing) {
      console.err().printf("The instance does not run pipeline %s: run `millrace reload`.%n", it);
    }
    List<String> edited =
        selected.stream().map(PipelineConfig::name).filter(outdated::contains).toList();
    edited.forEach(
        it -> console.err().println("MR-OTHER-INSTANCE: " + InstanceSearch.awaitsReload(it)));
    return missing.isEmpty()
            && edited.isEmpty()
            && live.stream().allMatch(it -> it.state().equals("running"))
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  /** A copy that has ended is no error, unlike a service that is down. */
  private int printCopy(Listing listing, MillraceConfig config, PipelineConfig pipeline) {
    StoredStatus stored = StoredStatus.read(pipeline, config);
    if (json) {
      addToJson(null, List.of(stored.json()));
    } else {
      stored.printCopy(listing);
      printNames(listing, stored, pipeline);
    }
    return stored.hasAllSnapshots() ? ExitCode.OK : ExitCode.FAILED;
  }

  private static String whyNoLiveStatus(RunningInstance instance, boolean answers) {
    if (answers) {
      return "The instance at %s does not have this pipeline".formatted(instance.address());
    }
    return instance.hasKnownPort()
        ? "No running instance answers at " + instance.address()
        : "With http.port: 0, only the log of a running instance shows its port";
  }

  /** Prints the stored state in place of a live one, and returns the exit code. */
  private int printStored(
      Listing listing, MillraceConfig config, List<PipelineConfig> pipelines, String why) {
    if (!json) {
      console.out().println(why + ". Stored state:");
    }
    List<StoredStatus> stored =
        pipelines.stream().map(it -> StoredStatus.read(it, config)).toList();
    if (json) {
      addToJson(null, stored.stream().map(StoredStatus::json).toList());
    } else {
      Table.print(
          Stream.concat(Stream.of(StoredStatus.HEADINGS), stored.stream().map(StoredStatus::row))
              .toList(),
          console.out());
      for (int i = 0; i < pipelines.size(); i++) {
        console.advice().about(pipelines.get(i).name());
        stored.get(i).printCollections(listing);
        printNames(listing, stored.get(i), pipelines.get(i));
      }
    }
    return ExitCode.FAILED;
  }

  private static void printNames(Listing listing, StoredStatus stored, PipelineConfig pipeline) {
    stored.checkpoint().ifPresent(any -> NameList.print(pipeline, listing.out(), listing::few));
  }

  /** The output of {@code --json}. */
  private record Output(@Nullable String instance, List<?> pipelines) {}

  private void addToJson(@Nullable String address, List<?> pipelines) {
    output =
        new Output(
            output.instance() == null ? address : output.instance(),
            Stream.concat(output.pipelines().stream(), pipelines.stream()).toList());
  }

  private void printDeadLetters(PipelineInfo pipeline) {
    long count = pipeline.deadLetters().orElse(0L);
    if (count > 0) {
      console
          .out()
          .printf(
              "%nthe target of pipeline %s has rejected %s: see `millrace deadletters list`%n",
              pipeline.name(), count == 1 ? "1 document" : "%,d documents".formatted(count));
    }
  }
}
