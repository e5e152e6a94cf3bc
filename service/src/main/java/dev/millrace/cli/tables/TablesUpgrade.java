package dev.millrace.cli.tables;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.ConfigOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.OwnerSettings;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.cli.common.Table;
import dev.millrace.cli.position.StoppedPipeline;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.progress.Wording;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableUpgrade.Part;
import dev.millrace.table.TypeChanges;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "upgrade",
    description = {
      "Gives the tables of a stopped pipeline the configured names and columns. If the target allows it, --retype also works while the pipeline runs.",
      "Tables that have only `id` and `document` get a column for each field, from the documents in the tables. Columns with another type than in `types` change it, and keep their values. If the setting `document` has changed, it converts that column. With `native`, it converts tables that are not native yet. After an interruption, run the command again."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      ExitCode.HELP_USAGE,
      ExitCode.HELP_RUNNING,
      ExitCode.HELP_UNREACHABLE
    },
    footer = {"", "Example:", "  ./millrace tables upgrade --dry-run millrace.yaml"})
final class TablesUpgrade implements Callable<Integer> {
  /** Assumed speed for the estimate in advance. Progress lines use the measured speed. */
  private static final long ROWS_PER_SECOND = 10_000;

  private static final long BYTES_PER_SECOND = 10L << 20;
  private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);

  private final Console console;
  @Mixin private ConfigOptions options = new ConfigOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();

  @Option(
      names = "--dry-run",
      description = "Show the statements, time, disk space and obstacles; change nothing.")
  private boolean dryRun;

  @Option(
      names = "--retype",
      paramLabel = "FIELD",
      description =
          "Give the column of COLLECTION.FIELD the type that all its values have in MongoDB, or with COLLECTION.FIELD=TYPE another type that holds them all. Reads the whole collection. Can be repeated. Default: only `types` changes columns.")
  private List<String> retyped = new ArrayList<>();

  @Option(
      names = "--join",
      paramLabel = "COLUMN",
      description =
          "Write a field to the unused TABLE.COLUMN that you declared for it, and DROP the column that Millrace added beside it, such as amount_. The next start fills your column with a new snapshot. Can be repeated. Default: each field keeps its column.")
  private List<String> joined = new ArrayList<>();

  @Option(
      names = "--overwrite",
      description =
          "Continue although the changed columns LOSE values: those that a new type cannot hold, or those of rows that no snapshot writes. Default: Millrace asks in a terminal, and otherwise refuses.")
  private boolean overwrite;

  TablesUpgrade(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    options.refuseOtherDocuments(config);
    options.refuseForgottenSettings(config);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    Wiring wiring = new Wiring(config);
    Retyping.Choices choices =
        Retyping.resolve(retyped, wiring, pipeline, overwrite, console.err());
    Map<Namespace, Map<String, ColumnType>> types = choices.types();
    Supplier<TableUpgrade> upgrades = () -> open(wiring, pipeline, types);
    try (TableUpgrade upgrade = upgrades.get();
        StoppedPipeline stopped = StoppedPipeline.open(wiring, pipeline)) {
      upgrade.typeChanges().filter(any -> overwrite).ifPresent(TypeChanges::acceptLosses);
      upgrade
          .typeChanges()
          .ifPresent(it ->
              choices
                  .mixed()
                  .forEach(field -> it.acceptMixedValues(field.namespace(), field.path())));
      RunningRetypes running = new RunningRetypes(wiring, pipeline, stopped.store());
      Optional<TypeChanges> beside =
          upgrade
              .typeChanges()
              .filter(it ->
                  !types.isEmpty()
                      && joined.isEmpty()
                      && running.instance().isPresent()
                      && it.leaveToPipeline());
      // The documents can have changed since the stop. Without --overwrite, all of them suit the
      // new type.
      if (beside.isEmpty() && !overwrite && !pipeline.keptRows().any()) {
        upgrade.typeChanges().ifPresent(TypeChanges::expectOutdatedRows);
      }
      UpgradePlan plan = UpgradePlan.of(upgrade, pipeline.keptRows());
      if (dryRun) {
        show(plan, pipeline);
        review(upgrade);
        return ExitCode.OK;
      }
      boolean hasChanged = !plan.parts().isEmpty();
      if (beside.isPresent()) {
        retypeBeside(running, upgrade, plan, pipeline);
      } else if (hasChanged) {
        upgradeStopped(
            stopped, upgrade, plan, () -> requireSame(plan, upgrades, pipeline), pipeline);
      } else {
        upgrade.typeChanges().ifPresent(TypeChanges::keepChosenTypes);
        recordSettings(stopped, wiring, pipeline);
        show(plan, pipeline);
      }
      if (hasChanged && !types.isEmpty()) {
        wiring.upgrade(pipeline, Map.of()).ifPresent(this::warnOfOtherTypes);
      }
      if (hasChanged) {
        console.out().println(beside.isPresent() ? "Complete." : nextStep());
      }
    }
    return ExitCode.OK;
  }

  private String nextStep() {
    return options.hasAddresses()
        ? "Complete. To bring the rows up to date, run `millrace copy`."
        : "Complete. Start the pipeline again: after a stop on request, run `millrace start`.";
  }

  /**
   * @param requireSame fails if the plan has changed during a question
   */
  private void upgradeStopped(
      StoppedPipeline stopped,
      TableUpgrade upgrade,
      UpgradePlan plan,
      Runnable requireSame,
      PipelineConfig pipeline) {
    stopped.requireStopped();
    show(plan, pipeline);
    if (confirm(plan, upgrade)) {
      stopped.requireUnchanged();
      requireSame.run();
    }
    stopped.change(begun -> {
      upgrade.typeChanges().ifPresent(TypeChanges::keepChosenTypes);
      for (Part part : plan.parts()) {
        upgrade(upgrade, begun.term(), part);
      }
      upgrade.complete(begun.term());
      stopped.recordTargetSettings(begun);
    });
  }

  private void retypeBeside(
      RunningRetypes running, TableUpgrade upgrade, UpgradePlan plan, PipelineConfig pipeline) {
    TypeChanges changes = upgrade.typeChanges().orElseThrow();
    show(plan, pipeline);
    var _ = confirm(plan, upgrade);
    changes.keepChosenTypes();
    if (plan.parts().isEmpty()) {
      running.wake();
      return;
    }
    console
        .err()
        .println(
            "The running pipeline changes the type, also if you interrupt this command. `millrace status` shows what it waits for.");
    running.await(changes);
    console
        .out()
        .println("Incremental models need a full load, because `changed_at` has not changed.");
  }

  /** Fails if something is in the way of a new type. Returns whether columns would lose values. */
  private boolean review(TableUpgrade upgrade) {
    List<String> lost = upgrade.typeChanges().map(TypeChanges::lostValues).orElse(List.of());
    lost.forEach(it ->
        console
            .err()
            .println("The new type makes values NULL: %s. `document` keeps them.".formatted(it)));
    List<String> obstacles = upgrade.typeChanges().map(TypeChanges::obstacles).orElse(List.of());
    if (!obstacles.isEmpty()) {
      obstacles.forEach(it -> console.err().println("In the way of " + it));
      throw new CommandFailure(
          ExitCode.FAILED,
          "MR-UPGRADE-BLOCKED",
          "nothing has changed, because the objects above depend on the old types. Drop them, run this command again, and then create them again");
    }
    return !lost.isEmpty();
  }

  private TableUpgrade open(
      Wiring wiring, PipelineConfig pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    TableUpgrade upgrade =
        wiring
            .upgrade(pipeline, types)
            .orElseThrow(() ->
                CommandFailure.usage(
                    "the target of pipeline %s has no tables with columns for fields"
                            .formatted(pipeline.name())
                        + (pipeline.target().parts().rebuilds().isPresent()
                            ? ". To change a mapping, rebuild its index: see `millrace help rebuild`"
                            : "")));
    if (!joined.isEmpty() && !upgrade.join(joined)) {
      upgrade.close();
      throw CommandFailure.usage(
          "--join does not apply, because the target of pipeline %s has no columns that users declare"
              .formatted(pipeline.name()));
    }
    return upgrade;
  }

  /**
   * New settings can leave every table as it is, or an earlier upgrade was interrupted before its
   * last step.
   */
  private static void recordSettings(
      StoppedPipeline stopped, Wiring wiring, PipelineConfig pipeline) {
    boolean mayRun =
        stopped
            .store()
            .read()
            .flatMap(CheckpointStore.Stored::owner)
            .filter(it -> !it.address().isEmpty())
            .isPresent();
    if (!mayRun && !OwnerSettings.of(wiring, pipeline, stopped.store()).areSame()) {
      stopped.change(stopped::recordTargetSettings);
    }
  }

  private void show(UpgradePlan plan, PipelineConfig pipeline) {
    plan.skippedTables().forEach(this::explainSkipped);
    if (!plan.parts().isEmpty()) {
      forecast(plan);
      warnOfLoss(plan.losingRows());
      warnOfReaders(plan.documentReaders());
    } else if (!plan.skippedTables().isEmpty()) {
      console.out().println("Nothing has changed.");
    } else if (retyped.isEmpty()) {
      console
          .out()
          .println(
              "The columns of pipeline %s have the configured types.".formatted(pipeline.name()));
    } else {
      console
          .out()
          .println(
              "Nothing has changed: each field has a column of that type already, or no column.");
    }
  }

  /** Returns whether the plan needs the user's consent, and fails if the user does not give it. */
  private boolean confirm(UpgradePlan plan, TableUpgrade upgrade) {
    boolean losesValues = review(upgrade);
    if ((losesValues || !plan.losingRows().isEmpty()) && !overwrite) {
      if (!console.confirmation().isGiven()) {
        throw CommandFailure.usage(
            "nothing has changed, because the loss of these values was not confirmed: add --overwrite to confirm it");
      }
      upgrade.typeChanges().ifPresent(TypeChanges::acceptLosses);
      return true;
    }
    if (!plan.documentReaders().isEmpty() && console.confirmation().isRefused()) {
      throw CommandFailure.usage("the upgrade was not confirmed, so nothing has changed");
    }
    return !plan.documentReaders().isEmpty();
  }

  /** Other users of the target can have added a view or changed a table during the question. */
  private static void requireSame(
      UpgradePlan confirmed, Supplier<TableUpgrade> upgrades, PipelineConfig pipeline) {
    try (TableUpgrade now = upgrades.get()) {
      if (!UpgradePlan.of(now, pipeline.keptRows()).hasEffectsOf(confirmed)) {
        throw CommandFailure.usage(
            "the upgrade has not begun, because the tables or their readers have changed since they were listed: run this command again");
      }
    }
  }

  private void warnOfOtherTypes(TableUpgrade configured) {
    try (configured) {
      for (Part part : configured.left()) {
        console
            .err()
            .println(
                "The next `millrace tables upgrade` would change table %s again. If `types` in the configuration names a field that you have retyped, remove it there."
                    .formatted(part.table()));
      }
    }
  }

  private void explainSkipped(String table) {
    console
        .err()
        .println(
            "Table %s keeps its types and values, because the pipeline does not replicate its collection. To change it, include the collection, start the pipeline once, and run this command again."
                .formatted(table));
  }

  private void warnOfLoss(List<String> rows) {
    if (rows.isEmpty()) {
      return;
    }
    console
        .err()
        .println(
            "Some rows can LOSE their values in the changed columns, because a snapshot does not write them: %s. They become NULL, or show the default of your column. To keep these values, copy the tables first."
                .formatted(String.join("; ", rows)));
  }

  private void warnOfReaders(List<String> readers) {
    if (readers.isEmpty()) {
      return;
    }
    console
        .err()
        .println(
            "These objects can get NULL instead of values, because they read the column `document`, which loses every value that has its own column:");
    readers.forEach(it -> console.err().println("  " + it));
    console
        .err()
        .println(
            "Change them to read the columns. To get whole documents back, run this command without `document: rest`.");
  }

  private void forecast(UpgradePlan plan) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("TABLE", "ROWS", "TIME", "DISK SPACE"));
    for (Part part : plan.parts()) {
      long seconds = Math.max(part.rows() / ROWS_PER_SECOND, part.bytes() / BYTES_PER_SECOND);
      rows.add(
          List.of(
              part.table(),
              "%,d".formatted(part.rows()),
              "about " + Wording.time(Math.max(1, seconds)),
              "up to %,d MB more".formatted(Math.ceilDiv(2 * part.bytes(), 1_000_000))));
    }
    Table.print(rows, console.out());
    if (dryRun) {
      console.out().println();
      plan.statements().forEach(sql -> console.out().println(sql + ";"));
      console
          .out()
          .println("-- Millrace also fills the columns. Documents with further fields add more.");
    }
  }

  private void upgrade(TableUpgrade upgrade, Term term, Part part) {
    long began = System.nanoTime();
    long shown = began;
    long done = 0;
    for (long some = upgrade.step(term, part); some > 0; some = upgrade.step(term, part)) {
      done += some;
      long now = System.nanoTime();
      if (now - shown > BETWEEN_LINES.toNanos()) {
        shown = now;
        long left = (now - began) / 1_000_000_000 * Math.max(0, part.rows() - done) / done;
        console
            .err()
            .println(
                "%s: %,d of %,d rows, %s left"
                    .formatted(part.table(), done, part.rows(), Wording.time(left)));
      }
    }
    console
        .out()
        .println(
            part.table() + (done == 0 ? ": no rows to rewrite" : ": %,d rows".formatted(done)));
  }
}
