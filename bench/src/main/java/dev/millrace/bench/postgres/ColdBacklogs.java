package dev.millrace.bench.postgres;

import dev.millrace.bench.process.Cost;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import dev.millrace.lab.PostgresServerBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;

/**
 * Backlogs of scattered updates, while one server has {@link SlowStorage} and a cache for a small
 * part of the orders.
 *
 * @param baseline the script {@code millrace} of another release
 */
record ColdBacklogs(
    SlowStorage storage,
    long documents,
    Optional<Path> baseline,
    Rounds rounds,
    Results results,
    Report report) {
  private static final long POSTGRES_CACHE_MEBIBYTES = 256;
  private static final long MONGO_CACHE_MEBIBYTES = 64;
  private static final int SINK_TASKS = 4;

  private long updates() {
    return Math.ceilDiv(3 * documents, 20);
  }

  private static PostgresServerBuilder withoutMaintenance() {
    return PostgresServer.builder()
        .setting("max_connections", "100")
        .setting("autovacuum", "off")
        .setting("checkpoint_timeout", "1d")
        .setting("max_wal_size", "16GB");
  }

  /** Without a baseline, this build with {@code read_ahead_connections: 0} takes its place. */
  void inPostgres(boolean withDebezium, Path folder) throws Exception {
    try (MongoServers mongo = MeasuredMongo.start(MongoServers.builder().oplogMegabytes(8_192));
        PostgresServer postgres =
            withoutMaintenance()
                .setting("shared_buffers", POSTGRES_CACHE_MEBIBYTES + "MB")
                .through(storage.wrapper())
                .start();
        TargetSchema target = new TargetSchema(postgres)) {
      report.versions(mongo.client(), "PostgreSQL " + postgres.version());
      OrdersDatabase source = OrdersDatabase.fill(mongo, "cold", 3 * documents);
      Map<String, Replica> replicas = new LinkedHashMap<>();
      replicas.put("cold", Replica.withDefaults(source, target));
      replicas.put(
          "cold-baseline",
          baseline
              .map(it -> Replica.by(it, source, target))
              .orElse(Replica.withReaders(source, target, 0)));
      Map<String, Callable<Cost>> contenders = snapshots(replicas);
      if (withDebezium) {
        Path own = Files.createDirectory(folder.resolve("cold"));
        try (DebeziumToPostgres peer = new DebeziumToPostgres(mongo, source, target, own)) {
          besideDebezium(peer, contenders, source, mongo, target, replicas);
        }
      } else {
        target.execute("VACUUM ANALYZE");
        measure(contenders, source, mongo);
        verify(replicas);
      }
    }
    String what = "%,d scattered updates, slow storage in PostgreSQL".formatted(updates());
    String other = baseline.isPresent() ? "the baseline" : "without reading ahead";
    report.ratioBar(what + " ÷ " + other, "cold", "cold-baseline", 3);
    report.ratioBar("the first ÷ Debezium with a JDBC sink of one task", "cold", "cold-1-task", 3);
    report.ratioBar("the first ÷ the same with four tasks", "cold", "cold-4-tasks", 2);
  }

  /** The sink has one table, so its rounds with several tasks follow the others. */
  private void besideDebezium(
      DebeziumToPostgres peer,
      Map<String, Callable<Cost>> contenders,
      OrdersDatabase source,
      MongoServers mongo,
      TargetSchema target,
      Map<String, Replica> replicas)
      throws Exception {
    peer.snapshot(SINK_TASKS);
    // These events warm up the worker, and give Debezium an offset after its snapshot.
    source.updateScattered(mongo, Math.ceilDiv(updates(), 10), new Random(0));
    peer.catchUp();
    for (Callable<Cost> each : contenders.values()) {
      each.call();
    }
    target.execute("VACUUM ANALYZE");
    contenders.put("cold-1-task", peer::catchUp);
    measure(contenders, source, mongo);
    verify(replicas);
    peer.useSinkTasks(SINK_TASKS);
    measure(Map.of("cold-4-tasks", peer::catchUp), source, mongo);
    peer.verify();
  }

  void inMongo() throws Exception {
    try (MongoServers mongo =
            MeasuredMongo.start(
                MongoServers.builder().oplogMegabytes(8_192).through(storage.wrapper()));
        PostgresServer postgres = withoutMaintenance().setting("shared_buffers", "2GB").start();
        TargetSchema target = new TargetSchema(postgres)) {
      report.versions(mongo.client(), "PostgreSQL " + postgres.version());
      OrdersDatabase source = OrdersDatabase.fill(mongo, "cold", documents);
      Map<String, Replica> replicas = new LinkedHashMap<>();
      replicas.put("cold-source", Replica.withDefaults(source, target));
      baseline.ifPresent(
          it -> replicas.put("cold-source-baseline", Replica.by(it, source, target)));
      Map<String, Callable<Cost>> contenders = snapshots(replicas);
      target.execute("VACUUM ANALYZE");
      Random random = new Random(1);
      for (int round = 1; round <= rounds.rounds(); round++) {
        // The application's own updates would take minutes with the small cache.
        MeasuredMongo.setCache(mongo, MeasuredMongo.CACHE_MEBIBYTES);
        long changes = source.updateScattered(mongo, updates(), random);
        MeasuredMongo.settle(mongo);
        MeasuredMongo.setCache(mongo, MONGO_CACHE_MEBIBYTES);
        measure(contenders, round, changes);
      }
      verify(replicas);
    }
    String what = "%,d scattered updates, slow storage in MongoDB".formatted(updates());
    if (baseline.isPresent()) {
      report.ratioBar(what + " ÷ the baseline", "cold-source", "cold-source-baseline", 3);
    } else {
      report.bar(Bar.withoutGoal(what, results.rate("cold-source"), "/s"));
    }
  }

  /** Fills the tables, and returns for each the work that delivers a backlog. */
  private static Map<String, Callable<Cost>> snapshots(Map<String, Replica> replicas)
      throws Exception {
    Map<String, Callable<Cost>> contenders = new LinkedHashMap<>();
    for (Map.Entry<String, Replica> each : replicas.entrySet()) {
      each.getValue().copy();
      contenders.put(each.getKey(), each.getValue()::copy);
    }
    return contenders;
  }

  private void measure(
      Map<String, Callable<Cost>> contenders, OrdersDatabase source, MongoServers mongo)
      throws Exception {
    Random random = new Random(contenders.size());
    for (int round = 1; round <= rounds.rounds(); round++) {
      long changes = source.updateScattered(mongo, updates(), random);
      MeasuredMongo.settle(mongo);
      measure(contenders, round, changes);
    }
  }

  private void measure(Map<String, Callable<Cost>> contenders, int round, long changes)
      throws Exception {
    List<Map.Entry<String, Callable<Cost>>> all = new ArrayList<>(contenders.entrySet());
    // The previous run affects the speed of the next, so the order alternates.
    for (Map.Entry<String, Callable<Cost>> each : round % 2 == 1 ? all : all.reversed()) {
      rounds.add(each.getKey(), round, storage.during(each.getValue()).toRun(changes), results);
    }
  }

  private static void verify(Map<String, Replica> replicas) throws Exception {
    for (Replica each : replicas.values()) {
      each.verify();
    }
  }
}
