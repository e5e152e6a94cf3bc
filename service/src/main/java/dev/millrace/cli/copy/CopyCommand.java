package dev.millrace.cli.copy;

import static dev.millrace.targets.TargetTraits.Flag.ENDS_WITH_ITS_READER;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.FieldArgument;
import dev.millrace.cli.common.HiddenFields;
import dev.millrace.cli.common.NameList;
import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.cli.common.OutOfMemoryExit;
import dev.millrace.cli.common.PipelineArguments;
import dev.millrace.cli.common.PositionFolders;
import dev.millrace.cli.common.SignalHook;
import dev.millrace.cli.common.StopDeadline;
import dev.millrace.cli.log.HeldWarnings;
import dev.millrace.cli.log.LogOptions;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigDraft;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.internal.log.Remark;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Values;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "copy",
    description = {
      "Copies one or more databases into a target, without a configuration file.",
      "Checks both sides, copies all that the source has at the start, and prints a summary. Repeat it to resume, or to update the target: it then also deletes what the source has deleted. It only reads the source."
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
      "  ./millrace copy \"$MONGO_URI\" shop.db --follow --exclude 'sessions,tmp_*'",
      "  ./millrace copy \"$MONGO_URI\" shop.db --mask email --omit users:password",
      "  ./millrace copy \"$MONGO_URI\" shop.db --collections '*' --views sales",
      "  ./millrace copy \"$MONGO_URI\" tenants.db --databases 'tenant_*'"
    })
public final class CopyCommand implements Callable<Integer> {
  private static final Duration STOP_WITHIN = Duration.ofSeconds(25);

  private final Console console;

  @Mixin private PipelineArguments arguments = new PipelineArguments();

  @Option(
      names = "--follow",
      description = "After the copy, deliver every change until Ctrl-C or SIGTERM.")
  private boolean follow;

  @Option(
      names = "--overwrite",
      description =
          "Make the tables equal to the source, whatever they contain: replace or DELETE other data.")
  private boolean overwrite;

  @Option(
      names = FieldArgument.REVEAL,
      paramLabel = "FIELD",
      split = FieldArgument.COMMA,
      splitSynopsisLabel = ",",
      description =
          "Give up these fields of an earlier --mask, --hash or --omit, such as a misspelt one. The target then gets their values, unless another option hides them. Needed only once. Default: none.")
  private List<String> revealed = new ArrayList<>();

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
    arguments.hintAtDatabases().ifPresent(console.err()::println);
    console.err().println("Checking the source and the target");
    // No pipeline starts unless all pass.
    List<Part> parts =
        config.pipelines().stream().map(it -> check(config.with(List.of(it)))).toList();
    printWarnings(parts);

    logging.useLog(config.log(), LogConfig.Level.WARN);
    HeldWarnings held = logging.holdWarnings(config.log());
    parts.forEach(it -> held.omit(it.checked().warnings()));
    OutOfMemoryExit.useExitCode(ExitCode.OUT_OF_MEMORY);
    Instant began = Instant.now();
    RunningProgram program = start(config.with(parts.stream().map(Part::pipeline).toList()));
    SignalHook onSignal = new SignalHook(() -> interrupted(program, held));
    onSignal.install();
    try (program) {
      console
          .err()
          .printf(
              "%s; details at %s%n",
              parts.stream().anyMatch(it -> it.checked().before().active())
                  ? "Continuing the earlier copy"
                  : "Copying",
              program.url());
      List<CopySummary> summaries =
          parts.stream().map(it -> await(it, program, began, retryLimit, held)).toList();
      printHeld(held, summaries);
      PrintStream out = isPipe(config) ? console.err() : console.out();
      config.pipelines().forEach(it -> NameList.print(it, out, all -> all));
      CopySummary.print(
          summaries, Duration.ofNanos(System.nanoTime() - begun), console.advice(), out);
      int exitCode = report(summaries);
      console.advice().about("");
      return follow ? follow(program, parts.getFirst().checked().scans()) : exitCode;
    } finally {
      printHeld(held, List.of());
      onSignal.remove();
    }
  }

  /** One pipeline of the copy, in a configuration of its own. */
  private record Part(MillraceConfig config, CopyCheck.Passed checked) {
    PipelineConfig pipeline() {
      return config.pipelines().getFirst();
    }
  }

  private Part check(MillraceConfig config) {
    PipelineConfig pipeline = config.pipelines().getFirst();
    console.advice().about(pipeline.name());
    CopyCheck.Passed checked =
        new CopyCheck(config, revealed.stream().map(arguments::revealed).toList()).run(overwrite);
    arguments.refuseAmbiguousNames(
        checked.collections(), checked.hiddenBefore(), console.environment());
    if (!checked.before().collections().keySet().containsAll(checked.collections())) {
      arguments.underNameOfCollections(console.environment()).ifPresent(this::refuseRevealingViews);
    }
    if (!overwrite) {
      arguments.refuseForgottenSettings(config);
    }
    // Repeated scans would deliver small collections again while a large one is still scanned.
    MillraceConfig planned = follow ? config : config.with(List.of(pipeline.scanningOnce()));
    return new Part(overwrite ? overwriting(planned, checked) : planned, checked);
  }

  /**
   * Views have a pipeline of their own, so its checkpoint does not show what the copy of the
   * collections hides. A new view could deliver those values.
   */
  private void refuseRevealingViews(MillraceConfig ofCollections) {
    HiddenFields.of(ofCollections)
        .filter(HiddenFields::areShown)
        .ifPresent(hidden -> {
          throw CopyCheck.refusal(
              CopyCodes.OCCUPIED,
              "a view could show private fields that pipeline %s hides in this target. %s\nTo copy the views without these rules on purpose, add --pipeline with a new name."
                  .formatted(ofCollections.pipelines().getFirst().name(), hidden.remedy()));
        });
  }

  /** Prints a warning about the servers once, although each pipeline has it. */
  private void printWarnings(List<Part> parts) {
    Set<Remark> printed = new HashSet<>();
    for (Part part : parts) {
      console.advice().about(part.pipeline().name());
      new NoticePrinter(console.err())
          .print(part.checked().warnings().stream().filter(printed::add).toList());
    }
    console.advice().about("");
  }

  private CopySummary await(
      Part part, RunningProgram program, Instant began, Duration retryLimit, HeldWarnings held) {
    Supervisor pipeline =
        program.supervisors().stream()
            .filter(it -> it.name().equals(part.pipeline().name()))
            .findFirst()
            .orElseThrow();
    try (CopyWatch watch =
        new CopyWatch(
            pipeline, follow ? Optional.empty() : Optional.of(retryLimit), console.err())) {
      if (follow) {
        // This wait may never end, so it must hide neither a warning nor the other pipeline's stop.
        watch.whileBlocked(() -> {
          printHeld(held, List.of());
          program.supervisors().forEach(CopyWatch::requireNotStopped);
        });
      }
      return new CopySteps(part.config(), pipeline, watch)
          .run(part.checked(), overwrite, began, console.err()::println);
    } catch (CommandFailure | MillraceException e) {
      console.advice().about(pipeline.name());
      throw e;
    }
  }

  private MillraceConfig configuration() {
    ConfigDraft draft;
    try {
      draft = arguments.draft(console.environment(), this::forgetPositionOfPipe);
    } catch (MillraceException unreadable) {
      throw CopyCheck.refusal(unreadable.failure().code(), unreadable.failure().message());
    }
    // Only the draft has found the names of the pipelines.
    arguments.advise(console);
    return PipelineArguments.read(draft);
  }

  /** The program that reads a pipe has no data from an earlier run, so start from scratch. */
  private void forgetPositionOfPipe(ConfigDraft draft) {
    if (!follow && isPipe(PipelineArguments.read(draft))) {
      draft.set("checkpoint", "file:" + PositionFolders.temporaryFile(console.environment()));
    }
  }

  static MillraceConfig overwriting(MillraceConfig config, CopyCheck.Passed checked) {
    return config.with(List.of(config.pipelines().getFirst().overwriting(checked.foreign())));
  }

  private static boolean isPipe(MillraceConfig config) {
    return config.pipelines().getFirst().target().traits().has(ENDS_WITH_ITS_READER);
  }

  /** Takes a free port, so that a copy neither needs nor blocks that of {@code millrace run}. */
  private static RunningProgram start(MillraceConfig config) {
    return RunningProgram.startJob(
        config.alone(new HttpConfig(HttpConfig.LOOPBACK, 0)).withoutWarnings());
  }

  private int report(List<CopySummary> summaries) {
    if (summaries.stream().allMatch(it -> it.gaps().isEmpty())) {
      return ExitCode.OK;
    }
    console
        .err()
        .printf(
            "%s: the target lacks documents. Remove these causes; %s:%n",
            CopyCodes.INCOMPLETE,
            follow ? "Millrace keeps trying" : "then run the same command again");
    for (CopySummary summary : summaries) {
      console.advice().about(summary.pipeline().name());
      new NoticePrinter(console.err()).print("  ", summary.gaps());
    }
    return ExitCode.FAILED;
  }

  /** Waits until a pipeline ends, and returns the exit code. The pipeline logs its own error. */
  private int follow(RunningProgram program, boolean scans) {
    console.err().println((scans ? "Repeating the scan" : "Following changes") + " until Ctrl-C");
    CompletableFuture<?>[] ends =
        program.supervisors().stream().map(Supervisor::end).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.anyOf(ends).join() instanceof PipelineState.Stopped stopped
        ? ExitCode.of(stopped.failure())
        : ExitCode.OK;
  }

  private void printHeld(HeldWarnings held, List<CopySummary> summaries) {
    List<Remark> warnings = new ArrayList<>(held.release());
    summaries.forEach(it -> it.columns().removeCovered(warnings));
    summaries.forEach(it -> it.types().removeCovered(warnings));
    // A new printer measures the terminal, which is too costly for each poll of a blocked copy.
    if (!warnings.isEmpty()) {
      new NoticePrinter(console.err()).print("WARN ", warnings);
    }
  }

  private void interrupted(RunningProgram program, HeldWarnings held) {
    StopDeadline deadline = StopDeadline.start(STOP_WITHIN);
    program.close();
    printHeld(held, List.of());
    console.err().println("Stopped. To continue, run the same command again.");
    deadline.confirmStopped();
  }
}
