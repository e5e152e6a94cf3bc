package dev.millrace.cli.position;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.CopyState;
import dev.millrace.model.Position;
import dev.millrace.settings.Values;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.wiring.Wiring;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Changes the resume position. It first opens the change stream there, to check that the oplog has
 * it.
 */
@Command(
    name = "set",
    description = {
      "Changes the resume position of a stopped pipeline; this can skip or repeat changes.",
      "With a later position, the target never receives the changes in between. With an earlier one, it receives changes again."
    },
    customSynopsis = "millrace position set (--now | --time=TIME | --token=TOKEN) [OPTIONS] [FILE]",
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:MongoDB no longer has this position in its oplog, or refuses",
      ExitCode.HELP_USAGE,
      ExitCode.HELP_RUNNING,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {
      "",
      "Example:",
      "  ./millrace position set --time 2026-11-21T12:00:00Z millrace.yaml"
    })
final class PositionSet implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();

  @ArgGroup(exclusive = true, multiplicity = "1")
  private Target target = new Target();

  PositionSet(Console console) {
    this.console = console;
  }

  /** The options that name the new position; exactly one is required. */
  static final class Target {
    @Option(
        names = "--token",
        paramLabel = "TOKEN",
        description = {
          "Resume after this resume token: hexadecimal text that starts with 82. Required without --now and --time."
        })
    @Nullable String token;

    @Option(
        names = "--time",
        paramLabel = "TIME",
        description = {
          "Resume from this cluster time, such as 2026-01-01T00:00:00Z, or Unix seconds. Required without --now and --token."
        })
    @Nullable String time;

    @Option(
        names = "--now",
        description = {
          "Resume from now, and skip all undelivered changes. Required without --time and --token."
        })
    boolean now;

    StartFrom start() {
      if (token != null) {
        if (!Position.looksLikeToken(token)) {
          throw CommandFailure.usage(
              "--token is not a resume token: use hexadecimal text that starts with 82, as in `millrace position show`");
        }
        return new StartFrom.After(Position.of(token));
      }
      if (time != null) {
        return Values.time(time)
            .map(StartFrom.At::new)
            .orElseThrow(() ->
                CommandFailure.usage(
                    "--time is not a time: use a form such as 2026-01-01T00:00:00Z, or a Unix time in seconds"));
      }
      return new StartFrom.Now();
    }
  }

  @Override
  public Integer call() {
    StartFrom start = target.start();
    MillraceConfig config = options.loadEvenIfUnused(console, LogConfig.Level.WARN);
    options.refuseOtherDocuments(config);
    options.refuseForgottenSettings(config);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    try (StoppedPipeline stopped = StoppedPipeline.open(new Wiring(config), pipeline)) {
      stopped.requireStopped();
      try (Source source =
          new Wiring(config).source(pipeline).open(Optional.empty(), start, CopyState.Edits.NONE)) {
        Position position =
            start instanceof StartFrom.After after ? after.position() : source.opened();
        stopped.change(begun -> stopped.move(begun, begun.checkpoint(), position, source, console));
      }
    }
    return ExitCode.OK;
  }
}
