package dev.millrace.cli.verify;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.HiddenFields;
import dev.millrace.cli.common.InstanceSearch;
import dev.millrace.cli.common.InstanceSearch.Result;
import dev.millrace.cli.common.InstanceUpdates;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Values;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.verify.CollectionChoice;
import dev.millrace.verify.DocumentFindings;
import dev.millrace.verify.DocumentState;
import dev.millrace.verify.Findings;
import dev.millrace.verify.PastedId;
import dev.millrace.verify.RowId;
import dev.millrace.verify.Verification;
import dev.millrace.verify.record.VerifyRecord;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.time.Instant;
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
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "verify",
    description = {
      "Compares the documents in the source with their rows in the target.",
      "Works while both sides change. Only reads, unless you add --repair. Prints a pipeline's result as one line of JSON on stdout, and as a sentence on stderr, after examples of differences. With --id, prints a line for each document instead: whether it is equal, differs, is on its way, is a dead letter, is excluded, or does not exist."
    },
    exitCodeList = {
      "0:no difference beside dead letters, undelivered changes and values that columns cannot hold; with --repair, all differences are repaired",
      "1:there are differences, or the running instance refused to repair them; with --id and --repair, also if a dead letter remains",
      "2:wrong arguments, configuration or token; or this target cannot be compared; or the pipeline does not replicate a named collection",
      "3:with --repair, an instance that does not answer here runs the pipeline (MR-RUNNING), or out of memory (MR-OUT-OF-MEMORY)",
      "4:a server or the running instance does not answer, or some rows could not be compared",
      ExitCode.HELP_SIGNAL
    },
    footer = {
      "",
      "With --repair, if no instance runs the pipeline, this command runs it meanwhile, and first delivers its pending changes. Otherwise the instance does the work.",
      "",
      "Examples:",
      "  ./millrace verify -f millrace.yaml",
      "  ./millrace verify -f millrace.yaml --collections orders --id 42",
      "  ./millrace verify \"$MONGO_URI\" shop.db --repair"
    })
public final class VerifyCommand implements Callable<Integer> {
  private final Console console;
  private final LocalPipeline.Starter starter;

  /** What each of the compared pipelines includes, by its name. */
  private final Map<String, Predicate<Namespace>> scopes = new HashMap<>();

  /** Empty unless single documents are compared. */
  private List<PastedId> ids = List.of();

  @Mixin private ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();
  @Mixin private VerifySelection selection = new VerifySelection();

  @Parameters(
      paramLabel = "PIPELINE",
      arity = "0..1",
      description = {"The same as --pipeline. Default: the only pipeline."})
  private @Nullable String pipeline;

  @Option(
      names = "--repair",
      description = {"Write the current documents to rows that differ."})
  private boolean repair;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      description = {
        "How long to check changing or undelivered rows again. Default: ${DEFAULT-VALUE}."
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
    ids = selection.ids();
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
      LogContext.ofPipeline(
              one.name(), () -> exitCodes.add(verifyOrExplain(config, one, recheckTime)))
          .run();
    }
    // As within one pipeline, a difference outweighs an incomplete comparison.
    return exitCodes.contains(ExitCode.FAILED) ? ExitCode.FAILED : Collections.max(exitCodes);
  }

  private boolean isOfAnother(PipelineConfig one, Namespace name) {
    return scopes.entrySet().stream()
        .anyMatch(it -> !it.getKey().equals(one.name()) && it.getValue().test(name));
  }

  /** A comparison knows only that the settings differ, so this names the missing options. */
  private int verifyOrExplain(MillraceConfig config, PipelineConfig one, Duration recheckTime) {
    try {
      return verify(config, one, recheckTime);
    } catch (MillraceException e) {
      if (options.hasAddresses() && e.failure().code().equals("MR-VERIFY-SCOPE")) {
        HiddenFields.of(config.with(List.of(one))).ifPresent(HiddenFields::requireSame);
      }
      throw e;
    }
  }

  private int verify(MillraceConfig config, PipelineConfig one, Duration recheckTime) {
    Optional<String> obstacle = Comparison.obstacle(one);
    if (!repair && !ids.isEmpty()) {
      return inquire(config, one, recheckTime, obstacle).print(console);
    }
    obstacle.ifPresent(why -> {
      throw CommandFailure.usage(why);
    });
    if (!repair) {
      return compare(config, one, recheckTime, rows -> true).print(console);
    }
    Optional<RunningInstance> instance = instanceOf(config, one);
    if (instance.isEmpty()) {
      // The result comes last, after all that a stopping pipeline logs.
      return repairHere(config, one, recheckTime).print(console);
    }
    RepairRequest request = new RepairRequest(instance.get(), config.http().token(), one.name());
    request.requirePossible();
    return compare(config, one, recheckTime, request::ask).print(console);
  }

  /** Compares single documents; or, if the target does not allow that, reports what is known. */
  private Report inquire(
      MillraceConfig config, PipelineConfig one, Duration recheckTime, Optional<String> obstacle) {
    if (obstacle.isPresent()) {
      return withoutRows(config, one, obstacle.get());
    }
    try {
      return compare(config, one, recheckTime, rows -> true);
    } catch (MillraceException e) {
      if (!e.failure().code().equals("MR-VERIFY-LOG")) {
        throw e;
      }
      return withoutRows(config, one, e.failure().message());
    }
  }

  private Report withoutRows(MillraceConfig config, PipelineConfig one, String obstacle) {
    long begun = System.nanoTime();
    try (DocumentInquiry inquiry = new DocumentInquiry(new Wiring(config), one)) {
      DocumentFindings found = inquiry.withoutRows(choice(one), ids, obstacle);
      return new DocumentReport(one.name(), one.source().noun(), found, begun);
    }
  }

  /**
   * Returns the collections to compare. In the form {@code verify SOURCE TARGET}, the pipeline is
   * built from {@code --collections}, so all of its collections are compared.
   */
  private CollectionChoice choice(PipelineConfig one) {
    return options.hasAddresses() ? CollectionChoice.ALL : selection.collectionsOf(one);
  }

  private Optional<RunningInstance> instanceOf(MillraceConfig config, PipelineConfig one) {
    if (options.hasAddresses()) {
      return Instances.owner(config, one).map(InstanceSearch::requireKnown);
    }
    InstanceSearch search = InstanceSearch.of(config);
    Result found = search.atPort();
    if (found instanceof Result.Unknown unknown) {
      throw unknown.refusal();
    }
    if (found instanceof Result.Own own && Instances.has(own.leader(), one.name())) {
      return Optional.of(found.require(List.of(one.name())));
    }
    // The pipeline may run at another port, as that of a copy does.
    return Instances.owner(config, one).map(it -> search.at(it).require(List.of(one.name())));
  }

  private Report repairHere(MillraceConfig config, PipelineConfig one, Duration recheckTime) {
    Wiring wiring = new Wiring(config);
    // Start nothing if the target cannot be compared or belongs to another configuration, or if a
    // collection's name is wrong.
    try (VerifyProgress progress = new VerifyProgress(one.name(), console.err());
        Comparison comparison =
            Comparison.open(wiring, one, recheckTime, new ScanLimiter(ScanLimit.NONE), progress)) {
      comparison.verification().requireReplicated(choice(one));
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

  /**
   * @param refresh repairs rows; returns false if that is not complete yet
   */
  private Report compare(
      MillraceConfig config,
      PipelineConfig one,
      Duration recheckTime,
      Predicate<Map<RowId, BsonValue>> refresh) {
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
        if (!ids.isEmpty()) {
          return compareDocuments(config, one, verification, refresh, begun);
        }
        Instant began = Instant.now();
        Findings found = verification.run(choice(one));
        progress.end();
        if (found.undelivered() > 0) {
          // Changes of another server would count as undelivered, although none will ever arrive.
          Instances.requireSameSource(config, one);
        }
        VerifyReport report = new VerifyReport(one.name(), one.source().noun(), found, begun);
        report.examples(console.err());
        VerifyRecord result = VerifyRecord.of(found, verification.unexpected(found), began);
        if (repair) {
          requestRepair(report, refresh);
          long repaired = verification.countRepaired(found.differing());
          report.repaired(repaired);
          result =
              repaired == found.differing().size()
                  ? VerifyRecord.of(found, Map.of(), began)
                  : result;
        } else if (options.hasAddresses() && found.repairable() > 0) {
          console
              .err()
              .println(
                  "To overwrite or DELETE the rows that differ, run `millrace verify --repair`.");
        } else if (options.hasAddresses() && found.undelivered() > 0) {
          console.err().println("To deliver the pending changes, run `millrace copy`.");
        }
        tellInstance(config, one, result);
        return report;
      }
    }
  }

  private Report compareDocuments(
      MillraceConfig config,
      PipelineConfig one,
      Verification verification,
      Predicate<Map<RowId, BsonValue>> refresh,
      long begun) {
    try (DocumentInquiry inquiry = new DocumentInquiry(new Wiring(config), one)) {
      DocumentFindings found = verification.ofDocuments(inquiry.parts(), choice(one)).run(ids);
      if (found.count(DocumentState.UNDELIVERED) > 0) {
        Instances.requireSameSource(config, one);
      }
      DocumentReport report = new DocumentReport(one.name(), one.source().noun(), found, begun);
      if (repair && !report.toRepair().isEmpty()) {
        requestRepair(report, refresh);
        report.repaired(verification.ofDocuments(inquiry.parts(), choice(one))::again);
      }
      // The instance checks these rows again, and so notices those that were repaired.
      tellInstance(
          config,
          one,
          VerifyRecord.ofRows(verification.expectsDifferences() ? Map.of() : report.toRepair()));
      return report;
    }
  }

  /** Otherwise the verdict would stay "well", or keep a difference that is repaired. */
  private void tellInstance(MillraceConfig config, PipelineConfig one, VerifyRecord result) {
    if (!options.hasAddresses()) {
      InstanceUpdates.verified(config, one.name(), result)
          .filter(any -> !result.differingRows().isEmpty())
          .ifPresent(code ->
              console
                  .err()
                  .printf(
                      "The verdict of the running instance does not include this result (%s).%n",
                      code));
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

  private void requestRepair(Report report, Predicate<Map<RowId, BsonValue>> refresh) {
    try {
      if (!refresh.test(report.toRepair())) {
        console
            .err()
            .println("the instance is still repairing rows: run `millrace verify` again later");
      }
    } catch (CommandFailure | MillraceException refusal) {
      // The differences are reported even if the repair is refused.
      console.printJson(report.json());
      throw refusal;
    }
  }
}
