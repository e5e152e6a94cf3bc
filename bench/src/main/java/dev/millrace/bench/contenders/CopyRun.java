package dev.millrace.bench.contenders;

import dev.millrace.bench.process.Jvm;
import dev.millrace.bench.setup.Lags;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.lab.Folders;
import dev.millrace.settings.Secret;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.StartFrom;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.crate.CrateObjects;
import dev.millrace.targets.crate.CrateTarget;
import dev.millrace.targets.crate.OnMisfit;
import dev.millrace.targets.postgres.PostgresTarget;
import dev.millrace.targets.sqlite.SqlitePositionFile;
import dev.millrace.targets.sqlite.SqliteTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.bson.BsonDocument;

/**
 * Takes a snapshot with Millrace's engine. A run ends when the target has all rows and a commit
 * point.
 */
final class CopyRun implements Contender {
  private static final TableOptions TYPED = TableOptions.USUAL.with(ColumnOptions.USUAL);
  private static final long PREFETCH_BYTES = 32L << 20;

  /** The sink and the checkpoint store of a run. */
  private record Target(SinkOpener sink, Supplier<CheckpointStore> store) {}

  /** Creates the target of a run. The folder is deleted afterwards. */
  @FunctionalInterface
  private interface Targets {
    Target of(Scenario scenario, Path folder);
  }

  private final int readers;
  private final Targets targets;
  private BsonDocument figures = new BsonDocument();

  private CopyRun(int readers, Targets targets) {
    this.readers = readers;
    this.targets = targets;
  }

  static CopyRun toNull(int readers) {
    return new CopyRun(
        readers,
        (scenario, folder) -> {
          MemoryStore store = new MemoryStore();
          return new Target(SinkOpener.of(TargetTraits.USUAL, _ -> new NullSink()), () -> store);
        });
  }

  static CopyRun toSqlite(int readers) {
    return toSqlite(readers, TableOptions.USUAL);
  }

  /** Into tables with a column for each field. */
  static CopyRun toTypedSqlite(int readers) {
    return toSqlite(readers, TYPED);
  }

  private static CopyRun toSqlite(int readers, TableOptions tables) {
    return new CopyRun(
        readers,
        (scenario, folder) -> {
          Path file = folder.resolve("copy.db");
          SqliteTarget config = new SqliteTarget(file, tables);
          return new Target(
              SinkOpener.of(config), () -> new SqlitePositionFile().open(file, scenario.stream()));
        });
  }

  static CopyRun toPostgres(int readers) {
    return toPostgres(readers, TableOptions.USUAL);
  }

  /** Into tables with a column for each field. */
  static CopyRun toTypedPostgres(int readers) {
    return toPostgres(readers, TYPED);
  }

  private static CopyRun toPostgres(int readers, TableOptions tables) {
    return new CopyRun(
        readers,
        (scenario, folder) -> {
          PostgresTarget config =
              new PostgresTarget(
                  new Secret(scenario.sinkUrl()), Optional.empty(), scenario.stream(), tables);
          return new Target(
              SinkOpener.of(config),
              () -> config.parts().positions().orElseThrow().open(scenario.stream()));
        });
  }

  static CopyRun toCrate(int readers) {
    return new CopyRun(
        readers,
        (scenario, folder) -> {
          CrateTarget config =
              new CrateTarget(
                  List.of(BareCrate.sql().resolve("/")),
                  Optional.empty(),
                  scenario.stream(),
                  TableOptions.USUAL,
                  CrateObjects.DYNAMIC,
                  OnMisfit.TEXT);
          return new Target(SinkOpener.of(config), Plans.mongoStore(scenario));
        });
  }

  static CopyRun toJetStream(int readers) {
    return new CopyRun(
        readers,
        (scenario, folder) -> new Target(Plans.jetStream(scenario), Plans.mongoStore(scenario)));
  }

  @Override
  public List<String> jvmOptions() {
    return Jvm.OPTIONS_OF_MILLRACE;
  }

  @Override
  public void run(Scenario scenario) throws IOException {
    Path folder = Files.createTempDirectory("millrace-bench-");
    try {
      run(scenario, targets.of(scenario, folder));
    } finally {
      Folders.delete(folder);
    }
  }

  private void run(Scenario scenario, Target target) {
    Lags lags = new Lags();
    boolean marked = scenario.task() == Scenario.Task.COPY_WHILE_WRITING;
    SinkOpener sink =
        marked
            ? SinkOpener.of(
                target.sink().target(),
                context -> new MarkedSink(target.sink().open(context), lags))
            : target.sink();
    long delivered =
        toTheEnd(
            Plans.plan(scenario, sink, target.store(), new StartFrom.Now(), snapshotOnly(readers)));
    if (!marked && delivered < scenario.events()) {
      throw new IllegalStateException("only %,d documents arrived".formatted(delivered));
    }
    figures = lags.figures();
  }

  static CopyPlan snapshotOnly(int readers) {
    return new CopyPlan(
        CopyPlan.Snapshot.ONLY, readers, PREFETCH_BYTES, true, CopyPlan.HistoryLost.FAIL);
  }

  /** Runs a pipeline that ends by itself, and returns how many rows and changes it delivered. */
  static long toTheEnd(PipelinePlan plan) {
    try (Supervisor supervisor = Plans.supervisor(plan)) {
      supervisor.start();
      PipelineState end = supervisor.end().join();
      if (!(end instanceof PipelineState.Ended)) {
        throw new IllegalStateException("the pipeline stopped: " + end.detail());
      }
      if (supervisor.metrics().restarts() > 0) {
        throw new IllegalStateException("the pipeline restarted, so the run is not comparable");
      }
      return supervisor.metrics().events();
    }
  }

  @Override
  public BsonDocument figures() {
    return figures;
  }
}
