package dev.millrace.cli.run;

import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.log.Remark;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Finding.Level;
import dev.millrace.model.Namespace;
import dev.millrace.wiring.Checks;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "check",
    description = "Checks configuration, connections and permissions without moving data.",
    exitCodeList = {
      "0:`run` can start; there may be warnings",
      "1:at least one check found an error",
      ExitCode.HELP_USAGE
    },
    footer = {"", "Example:", "  ./millrace check millrace.yaml"})
public final class CheckCommand implements Callable<Integer> {
  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.Any();

  @Option(
      names = "--initiate",
      description = {
        "First initiate a replica set with one member, if MongoDB was started with --replSet. Prints host and set name beforehand. Never changes an initiated server."
      })
  private boolean initiate;

  public CheckCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    options.acceptTwoPipelines();
    MillraceConfig config = options.loadEvenIfUnused(console, LogConfig.Level.ERROR);
    List<PipelineConfig> pipelines = options.pipelines(config, pipelineOption.pipeline());
    Checks checks = new Checks(config);
    if (options.hasOnlyMongoUri(config, console)) {
      console
          .err()
          .println(
              "Checking the pipeline that MONGO_URI alone configures. To check a copy, add its SOURCE TARGET.");
    }
    // A copy takes any free port.
    boolean hasError = !options.hasAddresses() && print("http", List.of(checks.http()));
    print("config", config.warnings());
    HeapSize.problem(config.pipelines()).ifPresent(it -> print("memory", List.of(it)));
    for (PipelineConfig pipeline : pipelines) {
      console.out().println("pipeline " + pipeline.name());
      console.advice().about(pipeline.name());
      if (initiate) {
        checks.initiate(pipeline, line -> console.out().println("  " + line));
      }
      Checks.SourceCheck source = checks.source(pipeline);
      hasError |= print("source", source.findings());
      print("config", source.changesOf(pipeline).warnings());
      hasError |=
          print(
              "target",
              checks.sinkAndOwners(pipeline, source).stream()
                  .map(it -> naming(source.sample().collections(), it))
                  .toList());
    }
    console
        .out()
        .println(hasError ? "not ready: fix the errors above, then check again" : "ready to run");
    return hasError ? ExitCode.FAILED : ExitCode.OK;
  }

  /**
   * An error is a plain text, so those of several tables form a group only with their names marked.
   */
  private static Finding naming(Set<Namespace> collections, Finding finding) {
    if (finding.level() != Level.FAULT) {
      return finding;
    }
    Warning error = Warning.from(finding);
    for (Namespace each : collections) {
      error = error.naming("name", each.collection());
    }
    return error.finding(Level.FAULT);
  }

  private boolean print(String part, List<Finding> findings) {
    NoticePrinter printer = new NoticePrinter(console.out());
    String label = "  %-8s".formatted(part);
    // These lines have no advice that a group could share.
    texts(findings, Level.OK).forEach(it -> printer.print(label + "ok      ", List.of(it)));
    printer.print(label + "WARNING ", texts(findings, Level.WARNING));
    printer.print(label + "ERROR   ", texts(findings, Level.FAULT));
    return findings.stream().anyMatch(finding -> finding.level() == Level.FAULT);
  }

  private static List<Remark> texts(List<Finding> findings, Level level) {
    return findings.stream()
        .filter(it -> it.level() == level)
        .map(it -> Warning.from(it).line())
        .toList();
  }
}
