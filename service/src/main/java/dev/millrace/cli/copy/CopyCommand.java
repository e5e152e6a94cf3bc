package dev.millrace.cli.copy;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.NameList;
import dev.millrace.cli.common.OutOfMemoryExit;
import dev.millrace.cli.common.PipelineArguments;
import dev.millrace.cli.common.PositionFolders;
import dev.millrace.cli.common.SignalHook;
import dev.millrace.cli.common.StopDeadline;
import dev.millrace.cli.log.LogOptions;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigDraft;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.Supervisor;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Values;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "copy",
    description = {
      "Copies a database into a target, without a configuration file.",
      "Checks both sides, copies all that the source has at the start, and prints a summary. The same command resumes after an interruption, and later brings the target up to date: it then also DELETES what was deleted in the source. It only reads the source."
    },
    exitCodeList = {
      "0:all collections have arrived; the summary names skipped views and time series",
      "1:a check failed, or documents are missing in the target",
      "2:wrong arguments",
      "3:another process runs this pipeline (MR-RUNNING), or out of memory (MR-OUT-OF-MEMORY)",
      "4:lost the connection to a server",
      ExitCode.HELP_SIGNAL
    },
    footer = {
      "",
      "Examples:",
      "  ./millrace copy \"$MONGO_URI\" shop.db",
      "  ./millrace copy \"$MONGO_URI\" shop.db --follow --exclude 'sessions,tmp_*'"
    })
public final class CopyCommand implements Callable<Integer> {
  private static final Duration STOP_WITHIN = Duration.ofSeconds(25);

  private final Console console;

  @Mixin private PipelineArguments arguments = new PipelineArguments();

  @Option(
      names = "--follow",
      description = "After the copy, deliver every change until Ctrl-C or SIGTERM. Default: off.")
  private boolean follow;

  @Option(
      names = "--overwrite",
      description =
          "Make the tables equal to the source, whatever they contain: replace or DELETE other data. Default: off.")
  private boolean overwrite;

  @Option(
      names = "--retry-for",
      paramLabel = "DURATION",
      description =
          "Fail if an error prevents progress for this long. With --follow, there is no limit. Default: 30s.")
  private String retryFor = "30s";

  @Mixin private LogOptions logging = new LogOptions();

  private CopyCommand(Console console) {
    this.console = console;
  }

  public static CommandLine line(Console console) {
    return PipelineArguments.withAddressesInHelp(new CopyCommand(console));
  }

  @Override
  public Integer call() {
    long begun = System.nanoTime();
    Duration retryLimit =
        Values.duration(retryFor)
            .orElseThrow(() -> CommandFailure.usage("--retry-for needs " + Values.DURATION));
    logging.useLog(LogConfig.DEFAULT, LogConfig.Level.ERROR);
    MillraceConfig config = configuration();
    console.err().println("Checking the source and the target");
    CopyCheck.Passed checked = new CopyCheck(config).run(overwrite);
    checked.warnings().forEach(console.err()::println);

    logging.useLog(config.log(), LogConfig.Level.WARN);
    OutOfMemoryExit.useExitCode(ExitCode.OUT_OF_MEMORY);
    if (!follow) {
      // Otherwise small collections would be delivered again while a large one is still scanned.
      config = config.with(List.of(config.pipelines().getFirst().scanningOnce()));
    }
    RunningProgram program = start(overwrite ? overwriting(config, checked) : config);
    SignalHook onSignal = new SignalHook(() -> interrupted(program));
    onSignal.install();
    try (program) {
      console
          .err()
          .printf(
              "%s; details at %s%n",
              checked.before().active() ? "Continuing the earlier copy" : "Copying", program.url());
      Supervisor pipeline = program.supervisors().getFirst();
      CopySummary summary;
      try (CopyWatch watch =
          new CopyWatch(
              pipeline, follow ? Optional.empty() : Optional.of(retryLimit), console.err())) {
        summary =
            new CopySteps(config, pipeline, watch).run(checked, overwrite, console.err()::println);
      }
      PrintStream out = isPipe(config) ? console.err() : console.out();
      NameList.print(config.pipelines().getFirst(), out);
      summary.print(Duration.ofNanos(System.nanoTime() - begun), out);
      int exitCode = report(summary.gaps());
      return follow ? follow(pipeline, checked.scans()) : exitCode;
    } finally {
      onSignal.remove();
    }
  }

  private MillraceConfig configuration() {
    ConfigDraft draft;
    try {
      draft = arguments.draft(console.environment());
    } catch (MillraceException unreadable) {
      throw CopyCheck.refusal(unreadable.failure().code(), unreadable.failure().message());
    }
    if (!follow && isPipe(PipelineArguments.read(draft))) {
      // The program that reads the pipe has no data from an earlier run, so start from scratch.
      draft.set("checkpoint", "file:" + PositionFolders.temporaryFile(console.environment()));
    }
    return PipelineArguments.read(draft);
  }

  static MillraceConfig overwriting(MillraceConfig config, CopyCheck.Passed checked) {
    return config.with(List.of(config.pipelines().getFirst().overwriting(checked.foreign())));
  }

  private static boolean isPipe(MillraceConfig config) {
    return config.pipelines().getFirst().target().endsWithItsReader();
  }

  /** Takes a free port, so that a copy neither needs nor blocks that of {@code millrace run}. */
  private static RunningProgram start(MillraceConfig config) {
    return RunningProgram.start(
        config.alone(new HttpConfig(HttpConfig.LOOPBACK, 0)).withoutWarnings());
  }

  private int report(List<String> gaps) {
    if (gaps.isEmpty()) {
      return ExitCode.OK;
    }
    console
        .err()
        .printf(
            "%s: the target lacks documents. Remove these causes; %s:%n",
            CopyCodes.INCOMPLETE,
            follow ? "Millrace keeps trying" : "then run the same command again");
    gaps.forEach(gap -> console.err().println("  " + gap));
    return ExitCode.FAILED;
  }

  /** Waits until the pipeline ends, and returns the exit code. The pipeline logs its own error. */
  private int follow(Supervisor pipeline, boolean scans) {
    console.err().println((scans ? "Repeating the scan" : "Following changes") + " until Ctrl-C");
    return pipeline.end().join() instanceof PipelineState.Stopped stopped
        ? ExitCode.of(stopped.failure())
        : ExitCode.OK;
  }

  private void interrupted(RunningProgram program) {
    StopDeadline.start(STOP_WITHIN);
    program.close();
    console.err().println("Stopped. To continue, run the same command again.");
  }
}
