package dev.millrace.bench.postgres;

import dev.millrace.bench.postgres.MillraceFollower.Build;
import dev.millrace.bench.postgres.SteadyReport.Figure;
import dev.millrace.bench.process.Program;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.Lags;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import dev.millrace.lab.ProcStat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.DoubleSupplier;
import org.bson.BsonDocument;

/** `bench/run steady`: what it costs to keep up with a modest stream of updates. */
public final class SteadyBench {
  public static final String USAGE =
      """
      bench/run steady [--warm-up S] [--seconds S] [--rate N] [--only NAMES] [--baseline FILE]
        --warm-up S     seconds of updates before each measurement (default 45)
        --seconds S     seconds of each measurement (default 25)
        --rate N        updates a second (default 200)
        --only NAMES    run only some of millrace,baseline,debezium
        --baseline FILE the script `millrace` of another release (default: this build, without gathering)
      """;

  static final String MILLRACE = "millrace";
  static final String BASELINE = "baseline";
  static final String DEBEZIUM = "debezium";

  private static final String NO_GATHERING = "limits: {gather: 0}";
  private static final long FEWEST_ORDERS = 10_000;
  private static final int SINGLE_CHANGES = 11;
  private static final Duration QUIET_TIME = Duration.ofMillis(700);

  private record Load(long rate, long warmUpSeconds, long seconds) {
    long changes() {
      return rate * seconds;
    }
  }

  private final Load load;
  private final MongoServers mongo;
  private final PostgresServer postgres;
  private final TargetSchema target;
  private final Path folder;

  private SteadyBench(
      Load load, MongoServers mongo, PostgresServer postgres, TargetSchema target, Path folder) {
    this.load = load;
    this.mongo = mongo;
    this.postgres = postgres;
    this.target = target;
    this.folder = folder;
  }

  public static Report main(List<String> args) throws Exception {
    Options options =
        new Options(
            args, Set.of("--warm-up", "--seconds", "--rate", "--only", "--baseline"), Set.of());
    Rounds rounds = new Rounds(options, 1, 45);
    Set<String> contenders =
        rounds.only(new LinkedHashSet<>(List.of(MILLRACE, BASELINE, DEBEZIUM)));
    Load load =
        new Load(options.number("--rate", 200), rounds.warmUp(), options.number("--seconds", 25));
    Build baseline = baseline(options);
    Path folder = Files.createTempDirectory("millrace-bench-");
    // Maintenance would count against whichever contender happens to run.
    try (MongoServers mongo = MeasuredMongo.start(MongoServers.builder().oplogMegabytes(1_024));
        PostgresServer postgres =
            PostgresServer.builder()
                .setting("shared_buffers", "512MB")
                .setting("track_commit_timestamp", "on")
                .setting("autovacuum", "off")
                .setting("checkpoint_timeout", "1d")
                .setting("max_wal_size", "8GB")
                .start();
        TargetSchema target = new TargetSchema(postgres)) {
      return new SteadyBench(load, mongo, postgres, target, folder).run(contenders, baseline);
    } finally {
      Folders.delete(folder);
    }
  }

  private static Build baseline(Options options) {
    return Peers.baseline(options)
        .map(it -> new Build(it, ""))
        .orElse(new Build(Program.script(), NO_GATHERING));
  }

  private Report run(Set<String> contenders, Build baseline) throws Exception {
    Report report = new Report(new Results(), "", "", SteadyReport.LEGEND);
    report.versions(mongo.client(), "PostgreSQL " + postgres.version());
    SteadyUpdates alone = new SteadyUpdates(fill("alone").orders(mongo));
    alone.send(load.changes() / 5, load.rate());
    double before = mongoMicros(alone);
    Map<String, Map<Figure, Double>> runs = new LinkedHashMap<>();
    for (String name : contenders) {
      OrdersDatabase source = fill("shop_" + name);
      Rounds.say("measuring " + name);
      runs.put(
          name,
          switch (name) {
            case DEBEZIUM -> debezium(source);
            case BASELINE -> millrace(baseline, source);
            default -> millrace(new Build(Program.script(), ""), source);
          });
    }
    double after = mongoMicros(alone);
    report.head(
        List.of(
            "%d s of warm-up, then %,d updates; baseline: %s"
                .formatted(
                    load.warmUpSeconds(),
                    load.changes(),
                    baseline.setting().isEmpty() ? baseline.launcher() : baseline.setting()),
            "MongoDB's CPU time for the application alone: %.0f µs at the start, %.0f µs at the end"
                .formatted(before, after)));
    new SteadyReport(report, runs, (before + after) / 2).write();
    return report;
  }

  private OrdersDatabase fill(String name) {
    return OrdersDatabase.fill(mongo, name, Math.max(FEWEST_ORDERS, load.changes()));
  }

  /** Measures MongoDB's CPU time for one update, for half of the usual time. */
  private double mongoMicros(SteadyUpdates updates) {
    long changes = Math.ceilDiv(load.changes(), 2);
    MeasuredMongo.settle(mongo);
    DoubleSupplier cpu = startCpuClock(List.of(mongo.pid(0)), changes);
    updates.send(changes, load.rate());
    return cpu.getAsDouble();
  }

  private Map<Figure, Double> millrace(Build build, OrdersDatabase source) throws Exception {
    try (MillraceFollower millrace = new MillraceFollower(build, source, target, folder)) {
      return measure(millrace, source);
    }
  }

  private Map<Figure, Double> debezium(OrdersDatabase source) throws Exception {
    try (DebeziumToPostgres peer = new DebeziumToPostgres(mongo, source, target, folder)) {
      peer.snapshot(1);
      return measure(peer, source);
    }
  }

  private Map<Figure, Double> measure(Follower follower, OrdersDatabase source) throws Exception {
    SteadyUpdates updates = new SteadyUpdates(source.orders(mongo));
    SteadyTable table = new SteadyTable(target, follower, updates);
    target.execute("VACUUM ANALYZE " + follower.table());
    updates.sendOne();
    table.awaitLastUpdate();
    updates.send(load.rate() * load.warmUpSeconds(), load.rate());
    table.awaitLastUpdate();
    MeasuredMongo.settle(mongo);

    Map<Figure, Double> figures = steadyChanges(table);
    figures.put(Figure.SINGLE_DELAY, singleChangeMillis(table));
    figures.put(
        Figure.MEMORY,
        follower.pids().stream().mapToDouble(pid -> (double) ProcStat.peakBytes(pid)).sum()
            / (1 << 20));
    follower.verify();
    return figures;
  }

  private Map<Figure, Double> steadyChanges(SteadyTable table) throws Exception {
    long changes = load.changes();
    long transaction = table.nextTransaction();
    Map<Figure, DoubleSupplier> clocks =
        Map.of(
            Figure.OWN_CPU, startCpuClock(table.follower().pids(), changes),
            Figure.POSTGRES_CPU, startCpuClock(List.of(postgres.pid()), changes),
            Figure.MONGO_CPU, startCpuClock(List.of(mongo.pid(0)), changes));
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    long start = System.nanoTime();
    table.updates().send(changes, load.rate());
    figures.put(Figure.RATE, changes * 1e9 / (System.nanoTime() - start));
    table.awaitLastUpdate();
    clocks.forEach((figure, clock) -> figures.put(figure, clock.getAsDouble()));

    figures.put(Figure.COMMITS, (double) table.commitsSince(transaction) / changes);
    BsonDocument delays = table.delaysOfLast(changes);
    figures.put(Figure.MEDIAN_DELAY, Results.field(delays, Lags.P50));
    figures.put(Figure.P99_DELAY, Results.field(delays, Lags.P99));
    return figures;
  }

  private static double singleChangeMillis(SteadyTable table) throws Exception {
    Random random = new Random(1);
    for (int i = 0; i < SINGLE_CHANGES; i++) {
      // With equal pauses, each change could meet a polling follower at the same point of its
      // cycle.
      Thread.sleep(QUIET_TIME.plusMillis(random.nextInt(200)));
      table.updates().sendOne();
      table.awaitLastUpdate();
    }
    return Results.field(table.delaysOfLast(SINGLE_CHANGES), Lags.P50);
  }

  /** The clock shows the microseconds that the processes have used since, for each change. */
  private static DoubleSupplier startCpuClock(List<Long> pids, long changes) {
    DoubleSupplier seconds = () -> pids.stream().mapToDouble(ProcStat::cpuSeconds).sum();
    double start = seconds.getAsDouble();
    return () -> (seconds.getAsDouble() - start) * 1e6 / changes;
  }
}
