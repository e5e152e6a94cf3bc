package dev.millrace.cli.remove;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.common.SilentOwner;
import dev.millrace.cli.position.StoppedPipeline;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.wiring.Wiring;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "remove",
    description = {
      "Deletes Millrace's own records of a stopped pipeline, but never replicated data.",
      "It lists the records, and asks. Those that protect a table stay until you drop the table and run this command again. Dead letters are deleted, and can be the last copy of a document."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_FAILED,
      "2:wrong arguments or configuration, or not confirmed",
      ExitCode.HELP_RUNNING,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace remove orders --dry-run -f millrace.yaml"})
public final class RemoveCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private ConfigFileOptions options = new ConfigFileOptions();

  @Mixin private PipelineOption.One pipelineOption = new PipelineOption.One();

  @Parameters(
      paramLabel = "PIPELINE",
      arity = "0..*",
      description = {"The same as --pipeline. Default: the only pipeline."})
  private List<String> arguments = List.of();

  @Option(
      names = "--dry-run",
      description = {"Only list what would be deleted, and what would stay."})
  private boolean dryRun;

  @Option(
      names = "--yes",
      description = {"Delete without asking. Default: ask, or refuse without a terminal."})
  private boolean yes;

  public RemoveCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Optional<String> name = name();
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    // Addresses name no pipeline that the user could have left out of them.
    RemovedPipeline removed =
        name.isEmpty() || options.hasAddresses()
            ? RemovedPipeline.configured(config, ConfigFileOptions.one(config, name.orElse(null)))
            : RemovedPipeline.find(config, name.get());
    console.advice().about(removed.name());
    try (StoppedPipeline stopped = StoppedPipeline.open(new Wiring(config), removed.pipeline())) {
      stopped.requireStopped();
      try (TargetRecords target = removed.openRecords(stopped.store())) {
        return remove(removed, stopped, target);
      }
    }
  }

  private int remove(RemovedPipeline removed, StoppedPipeline stopped, TargetRecords target) {
    Removal removal = new Removal(stopped.store(), target, removed::openDeadLetters);
    RemovalReport report =
        new RemovalReport(
            console, removed, target.name(), removal.mayHandOver(removed.isConfigured()));
    if (!removal.isKnown()) {
      report.printNoRecords();
      return ExitCode.OK;
    }
    Inventory before = removal.inventory();
    removed.refuseOtherPipeline(removal, before);
    if (removal.mayRun() && !stopped.hasOwnerAnswered()) {
      SilentOwner.of(stopped.store(), removed.pipeline(), console)
          .filter(SilentOwner::isInstance)
          .ifPresent(SilentOwner::requireNoSaves);
    }
    report.printPlan(before, dryRun);
    if (dryRun) {
      report.printRest(before);
      return ExitCode.OK;
    }
    if (!yes && !before.deletable().isEmpty()) {
      confirm(removed, stopped, removal, before);
    }
    // The target's term is the higher one if the checkpoint store was lost or restored.
    stopped.change(
        removal.termOfTarget(),
        begun -> {
          removal.run(begun.term(), removed.isConfigured(), before);
          // While the file has the pipeline, its stop keeps a restart of the instance from starting
          // it.
          if (!removed.isConfigured()) {
            stopped.store().release(begun.term());
          }
        });
    Inventory after = removal.reread().inventory();
    report.printResult(before, after);
    return after.deletable().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  private void confirm(
      RemovedPipeline removed, StoppedPipeline stopped, Removal removal, Inventory listed) {
    if (!console.confirmation().isGiven()) {
      throw CommandFailure.usage(
          "nothing was deleted, because the removal of pipeline %s was not confirmed: type yes, or add --yes"
              .formatted(removed.name()));
    }
    stopped.requireUnchanged();
    // This also notices a dropped table, and a start with another checkpoint store.
    Removal now = removal.reread();
    if (!now.termOfTarget().equals(removal.termOfTarget())
        || !now.inventory().deletable().equals(listed.deletable())) {
      throw CommandFailure.usage(
          "nothing was deleted, because the records of pipeline %s have changed since they were listed: run this command again"
              .formatted(removed.name()));
    }
  }

  private Optional<String> name() {
    List<String> names =
        Stream.concat(
                options.takeFileFrom(arguments).stream(),
                Stream.ofNullable(pipelineOption.pipeline()))
            .distinct()
            .toList();
    if (names.size() > 1) {
      throw CommandFailure.usage("name one pipeline to remove: found " + String.join(", ", names));
    }
    return names.stream().findFirst();
  }
}
