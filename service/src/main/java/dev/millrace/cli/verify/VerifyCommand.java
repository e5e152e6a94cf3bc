package dev.millrace.cli.verify;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.InstanceSearch;
import dev.millrace.cli.common.InstanceSearch.Result;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyPlan;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.progress.Terminal;
import dev.millrace.settings.Values;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.verify.Differing;
import dev.millrace.verify.Findings;
import dev.millrace.verify.RowId;
import dev.millrace.verify.Verification;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "verify",
    description = {
      "Compares every document in the source with its row in the target.",
      "Works while both sides change. Only reads, unless you add --repair. Prints a pipeline's result as one line of JSON on stdout, and as a sentence on stderr, after examples of differences."
    },
    exitCodeList = {
      "0:no difference beside dead letters, undelivered changes and values that columns cannot hold; with --repair, all differences are repaired",
      "1:there are differences, or the running instance refused to repair them",
      "2:wrong arguments, configuration or token; or this target cannot be compared",
      "3:with --repair, an instance that does not answer here runs the pipeline (MR-RUNNING), or out of memory (MR-OUT-OF-MEMORY)",
      "4:a server or the running instance does not answer, or some rows could not be compared",
      ExitCode.HELP_SIGNAL
    },
    footer = {
      "",
      "With --repair, if no instance runs the pipeline, this command runs it meanwhile, and first delivers its pending changes. Otherwise the instance does the work. This command connects to it at `http.host` and `http.port`, and sends `http.token` or the variable HTTP_TOKEN. Without these, run it on the same machine as the same user.",
      "",
      "Examples:",
      "  ./millrace verify -f millrace.yaml",
      "  ./millrace verify \"$MONGO_URI\" shop.db --repair"
    })
public final class VerifyCommand implements Callable<Integer> {
  private final Console console;
  private final LocalPipeline.Starter starter;

  /** What each of the compared pipelines includes, by its name. */
  private final Map<String, Predicate<Namespace>> scopes = new HashMap<>();

  @Mixin private ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();

  @Parameters(
      paramLabel = "PIPELINE",
      arity = "0..1",
      description = {"Name of the pipeline, the same as --pipeline. Default: the only pipeline."})
  private @Nullable String pipeline;

  @Option(
      names = "--repair",
      description = {"Write the current documents to rows that differ. Default: only report them."})
  private boolean repair;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = {
        "How long to check rows again that are still changing or not delivered yet, for example 5m. Default: ${DEFAULT-VALUE}."
      })
  private String wait = "60s";

  public VerifyCommand(Console console, LocalPipeline.Starter starter) {
    this.starter = starter;
    this.console = console;
  }

  @Override
  public Integer call() {
    Duration recheckTime =
        Values.duration(wait)
            .orElseThrow(() ->
                CommandFailure.usage(
                    "--wait: found %2$s; expected %1$s".formatted(Values.DURATION, wait)));
    String name = pipelineName();
    options.acceptTwoPipelines();
    MillraceConfig config = options.load(console, LogConfig.Level.ERROR);
    List<PipelineConfig> selected =
        options.hasAddresses() && pipeline == null
            ? config.pipelines()
            : List.of(ConfigFileOptions.one(config, name));
    List<Integer> exitCodes = new ArrayList<>();
    selected.forEach(it -> scopes.put(it.name(), it.source().scope(Set.of())::includes));
    for (PipelineConfig one : selected) {
      console.advice().about(one.name());
      LogContext.ofPipeline(one.name(), () -> exitCodes.add(verify(config, one, recheckTime)))
          .run();
    }
    // As within one pipeline, a difference outweighs an incomplete comparison.
    return exitCodes.contains(ExitCode.FAILED) ? ExitCode.FAILED : Collections.max(exitCodes);
  }

  private boolean isOfAnother(PipelineConfig one, Namespace name) {
    return scopes.entrySet().stream()
        .anyMatch(it -> !it.getKey().equals(one.name()) && it.getValue().test(name));
  }

  private int verify(MillraceConfig config, PipelineConfig one, Duration recheckTime) {
    Comparison.obstacle(one)
        .ifPresent(why -> {
          throw CommandFailure.usage(why);
        });
    if (!repair) {
      return print(compare(config, one, recheckTime, rows -> true));
    }
    Optional<RunningInstance> instance = instanceOf(config, one);
    if (instance.isEmpty()) {
      return print(repairHere(config, one, recheckTime));
    }
    RepairRequest request = new RepairRequest(instance.get(), config.http().token(), one.name());
    request.requirePossible();
    return print(compare(config, one, recheckTime, request::ask));
  }

  private Optional<RunningInstance> instanceOf(MillraceConfig config, PipelineConfig one) {
    if (options.hasAddresses()) {
      return Instances.owner(config, one);
    }
    InstanceSearch search = InstanceSearch.of(config);
    Result found = search.atPort();
    if (found instanceof Result.Own own && Instances.has(own.leader(), one.name())) {
      return Optional.of(found.require(List.of(one.name())));
    }
    // The pipeline may run at another port, as that of a copy does.
    return Instances.owner(config, one).map(it -> search.at(it).require(List.of(one.name())));
  }

  private VerifyReport repairHere(MillraceConfig config, PipelineConfig one, Duration recheckTime) {
    Wiring wiring = new Wiring(config);
    // Start nothing if the target cannot be compared, or belongs to another configuration.
    try (VerifyProgress progress = new VerifyProgress(one.name(), console.err())) {
      Comparison.open(wiring, one, recheckTime, new ScanLimiter(ScanLimit.NONE), progress).close();
    }
    Supplier<LocalPipeline> start =
        () -> starter.start(config.with(List.of(one)), options.hasAddresses(), console);
    if (hasCompletedScan(wiring, one)) {
      // Starting a pipeline that scans would repair the rows before the comparison reports them.
      return compare(
          config,
          one,
          recheckTime,
          rows -> {
            if (!rows.isEmpty()) {
              try (LocalPipeline local = start.get()) {
                local.settle();
              }
            }
            return true;
          });
    }
    try (LocalPipeline local = start.get()) {
      local.settle();
      return compare(
          config,
          one,
          recheckTime,
          rows -> {
            RepairRequest.batches(rows).forEach(it -> local.refresh(it.namespace(), it.ids()));
            return true;
          });
    }
  }

  private static boolean hasCompletedScan(Wiring wiring, PipelineConfig one) {
    try (CheckpointStore store = wiring.store(one)) {
      return store
          .read()
          .flatMap(CheckpointStore.Stored::checkpoint)
          .filter(it -> it.position().isOfScan() && !it.copy().isAnyPending())
          .isPresent();
    }
  }

  /** The result comes last, after all that a stopping pipeline logs. */
  private int print(VerifyReport report) {
    if (report.exitCode() == ExitCode.OK && report.found().collections() == 0) {
      console.printJson(report.json());
      throw Failure.fatal(
          "MR-VERIFY-NOTHING",
          "MongoDB has no collection of this pipeline to compare: check the names with `millrace check`");
    }
    report.printResult(console, Terminal.isStderr());
    return report.exitCode();
  }

  /**
   * @param refresh repairs rows; returns false if that is not complete yet
   */
  private VerifyReport compare(
      MillraceConfig config,
      PipelineConfig one,
      Duration recheckTime,
      Predicate<Map<RowId, Differing>> refresh) {
    long begun = System.nanoTime();
    try (VerifyProgress progress = new VerifyProgress(one.name(), console.err())) {
      progress.reportSeparately(name -> isOfAnother(one, name));
      if (one.copy().snapshot() == CopyPlan.Snapshot.NEVER) {
        progress.say(
            "the pipeline has `snapshot: never`: documents that are older than its first start count as missing");
      }
      try (FileScanLimit limit =
              new FileScanLimit(one, () -> options.read(console), console.err()::println);
          Comparison comparison =
              Comparison.open(new Wiring(config), one, recheckTime, limit.start(), progress)) {
        Verification verification = comparison.verification();
        Findings found = verification.run();
        progress.end();
        if (found.undelivered() > 0) {
          // Changes of another server would count as undelivered, although none will ever arrive.
          Instances.requireSameSource(config, one);
        }
        VerifyReport report = new VerifyReport(one.name(), one.source().noun(), found, begun);
        report.examples(console.err());
        if (repair) {
          requestRepair(verification, report, refresh);
        } else if (options.hasAddresses() && found.repairable() > 0) {
          console
              .err()
              .println(
                  "To overwrite or DELETE the rows that differ, run `millrace verify --repair`.");
        } else if (options.hasAddresses() && found.undelivered() > 0) {
          console.err().println("To deliver the pending changes, run `millrace copy`.");
        }
        return report;
      }
    }
  }

  private @Nullable String pipelineName() {
    List<String> names = options.takeFileFrom(pipeline == null ? List.of() : List.of(pipeline));
    if (names.isEmpty()) {
      return pipelineOption.pipeline();
    }
    if (pipelineOption.pipeline() != null && !names.contains(pipelineOption.pipeline())) {
      throw CommandFailure.usage(
          "give one pipeline, not two: found %s and --pipeline %s"
              .formatted(pipeline, pipelineOption.pipeline()));
    }
    return pipeline;
  }

  private void requestRepair(
      Verification verification, VerifyReport report, Predicate<Map<RowId, Differing>> refresh) {
    try {
      if (!refresh.test(report.found().differing())) {
        console
            .err()
            .println("the instance is still repairing rows: run `millrace verify` again later");
      }
    } catch (CommandFailure | MillraceException refusal) {
      // The differences are reported even if the repair is refused.
      console.printJson(report.json());
      throw refusal;
    }
    report.repaired(verification.countRepaired(report.found().differing()));
  }
}
