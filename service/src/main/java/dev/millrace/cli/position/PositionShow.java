package dev.millrace.cli.position;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceSearch;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.wiring.Wiring;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "show",
    description = "Shows the stored resume position of one pipeline, or of all.",
    exitCodeList = {ExitCode.HELP_OK, ExitCode.HELP_USAGE, ExitCode.HELP_UNREACHABLE},
    footer = {"", "Example:", "  ./millrace position show millrace.yaml"})
final class PositionShow implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.Any();

  PositionShow(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    options.acceptTwoPipelines();
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    for (PipelineConfig pipeline : options.pipelines(config, pipelineOption.pipeline())) {
      try (CheckpointStore store = new Wiring(config).store(pipeline)) {
        print(pipeline, store.read(), InstanceSearch.of(config));
      }
    }
    return ExitCode.OK;
  }

  private void print(PipelineConfig pipeline, Optional<Stored> stored, InstanceSearch search) {
    Optional<Checkpoint> checkpoint = stored.flatMap(Stored::checkpoint);
    console.out().println(pipeline.name());
    line("position", checkpoint.map(c -> PositionText.describe(c.position())).orElse("none"));
    stored.ifPresent(s -> line("term", s.term().toString()));
    checkpoint.map(Checkpoint::deployment).ifPresent(d -> line("deployment", d));
    checkpoint.map(Checkpoint::scope).ifPresent(s -> line("follows", s));
    line(
        "instance",
        stored
            .flatMap(it -> search.runningOwner(it, pipeline.name()))
            .map(Owner::address)
            .or(() ->
                stored.flatMap(Stored::stop).map(it -> "none: stopped on request at " + it.time()))
            .orElse("not running"));
  }

  private void line(String label, String value) {
    console.out().println("  %-11s %s".formatted(label, value.isEmpty() ? "unknown" : value));
  }
}
