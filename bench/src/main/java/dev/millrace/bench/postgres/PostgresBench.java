package dev.millrace.bench.postgres;

import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** `bench/run postgres`: whole processes deliver snapshots and changes to PostgreSQL. */
public final class PostgresBench {
  public static final String USAGE =
      """
      bench/run postgres [--documents N] [--rounds R] [--only NAMES] …
        --documents N   orders of 1 KB (default 300,000); parts other than `speed`, `rest-speed`, `debezium` and `cold-…` mostly take a third
        --rounds R      runs of each part (default 3); dlt and `connections` run once
        --peers-once    sling and `COPY` run only in the first round of `speed` and `rest-speed`
        --only NAMES    run only some of speed,connections,memory,start,updates,collections,idle,
                        rest-speed,rest-updates,rest-space,debezium,cold-postgres,cold-debezium,cold-mongodb
        --baseline FILE the script `millrace` of another release, for `speed`, `debezium` and `cold-…`
        --limit N       bytes a second for each connection through the proxy (default 3,000,000)
        --sling FILE    the program sling (default: on the PATH, if it is installed)
        --dlt FILE      a Python with dlt[postgres] and pymongo (default: python3, if it has them)
      """;

  private static final String LEGEND =
      "Millrace has a heap of %d MiB. Its time runs from the start of the process to the first commit point; `copy` has its default heap, and counts until it exits. memory: peak (VmHWM)."
          .formatted(Snapshots.HEAP_MEBIBYTES);

  private static final long SMALL_DATABASE = 10_000;

  /** One run may discard a poor class archive, and the next one writes it. */
  private static final int UNMEASURED_STARTS = 2;

  private final long documents;
  private final int bytesPerSecond;
  private final Rounds rounds;
  private final boolean runsPeersOnce;
  private final Set<String> parts;
  private final Optional<Path> baseline;
  private final Path folder;
  private final Path readyRows;
  private final Snapshots snapshots;
  private final Peers peers;
  private final Optional<Loader> sling;
  private final Optional<Loader> dlt;
  private final Results results = new Results();
  private final Report report = new Report(results, "document", "postgres", LEGEND);

  private PostgresBench(Options options, Path folder) throws InterruptedException {
    this.documents = options.number("--documents", 300_000);
    this.bytesPerSecond = Math.clamp(options.number("--limit", 3_000_000), 1, Integer.MAX_VALUE);
    this.rounds = new Rounds(options, 3, 1);
    this.runsPeersOnce = options.has("--peers-once");
    this.parts =
        rounds.only(
            Set.of(
                "speed",
                "connections",
                "memory",
                "start",
                "updates",
                "collections",
                "idle",
                "rest-speed",
                "rest-updates",
                "rest-space",
                "debezium",
                "cold-postgres",
                "cold-debezium",
                "cold-mongodb"));
    this.baseline = Peers.baseline(options);
    this.folder = folder;
    this.readyRows = folder.resolve("orders.tsv");
    this.snapshots = new Snapshots(folder);
    this.peers = new Peers(options, folder);
    this.sling = peers.sling();
    this.dlt = peers.dlt();
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued =
        Set.of(
            "--documents",
            "--rounds",
            "--only",
            "--limit",
            "--sling",
            "--dlt",
            "--baseline",
            "--json-lines");
    Path folder = Files.createTempDirectory("millrace-bench-");
    try {
      return new PostgresBench(new Options(args, valued, Set.of("--peers-once")), folder).run();
    } finally {
      Folders.delete(folder);
    }
  }

  private Report run() throws Exception {
    if (!parts.stream().allMatch(PostgresBench::isCold)) {
      inMemory();
    }
    if (parts.stream().anyMatch(PostgresBench::isCold)) {
      onSlowStorage();
    }
    return report;
  }

  private static boolean isCold(String part) {
    return part.startsWith("cold-");
  }

  private void onSlowStorage() throws Exception {
    Optional<SlowStorage> storage = SlowStorage.build(folder);
    if (storage.isEmpty()) {
      Rounds.say("skipping the parts `cold-…`, which need the C compiler `cc`");
      return;
    }
    report.head(
        List.of(
            "slow storage is imitated: each read from a file waits %d µs"
                .formatted(SlowStorage.DELAY_MICROS)));
    ColdBacklogs backlogs =
        new ColdBacklogs(storage.get(), documents, baseline, rounds, results, report);
    if (parts.contains("cold-postgres") || parts.contains("cold-debezium")) {
      backlogs.inPostgres(parts.contains("cold-debezium"), folder);
    }
    if (parts.contains("cold-mongodb")) {
      backlogs.inMongo();
    }
  }

  private void inMemory() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start(MongoServers.builder().oplogMegabytes(8_192));
        PostgresServer postgres =
            PostgresServer.builder()
                .setting("max_connections", "100")
                .setting("shared_buffers", "1GB")
                .setting("max_wal_size", "8GB")
                .start();
        TargetSchema target = new TargetSchema(postgres)) {
      report.versions(
          mongo.client(),
          "PostgreSQL %s %s lz4, %s"
              .formatted(
                  postgres.version(), target.hasLz4() ? "with" : "without", peers.versions()));
      OrdersDatabase small =
          OrdersDatabase.fill(mongo, "small", Math.min(SMALL_DATABASE, documents));
      for (int i = 0; i < UNMEASURED_STARTS; i++) {
        target.measure(snapshots.withDefaults(), small);
        if (baseline.isPresent()) {
          target.measure(snapshots.by(baseline.get()), small);
        }
      }
      if (parts.contains("speed") || parts.contains("rest-speed")) {
        speed(OrdersDatabase.fill(mongo, "shop", documents), target);
      }
      if (parts.contains("start")) {
        start(small, target);
      }
      long third = Math.ceilDiv(documents, 3);
      if (parts.contains("connections")) {
        connections(OrdersDatabase.fill(mongo, "throttled", third), target);
      }
      CopyJobs jobs = new CopyJobs(mongo, target, rounds, results, report);
      if (parts.contains("updates")) {
        jobs.updates(OrdersDatabase.fill(mongo, "updated", third));
      }
      Backlogs backlogs = new Backlogs(mongo, target, rounds, results, report);
      if (parts.contains("rest-space") || parts.contains("rest-updates")) {
        layouts(OrdersDatabase.fill(mongo, "layouts", third), mongo, target, backlogs);
      }
      if (parts.contains("debezium")) {
        backlogs.defaultsAgainstDebezium(
            OrdersDatabase.fill(mongo, "changed", Math.ceilDiv(documents, 2)), baseline, folder);
      }
      if (parts.contains("memory") || parts.contains("idle")) {
        OrdersDatabase more = OrdersDatabase.fill(mongo, "more", 10 * third);
        if (parts.contains("memory")) {
          memory(OrdersDatabase.fill(mongo, "fewer", third), more, target);
        }
        if (parts.contains("idle")) {
          jobs.idle(small, more);
        }
      }
      if (parts.contains("collections")) {
        jobs.collections(peers);
      }
    }
  }

  /**
   * Measures the snapshot with default settings, with {@code document: rest}, or both. sling does
   * the same work for either comparison and takes long, so one load in a round serves both.
   */
  private void speed(OrdersDatabase source, TargetSchema target) throws Exception {
    boolean hasDefaults = parts.contains("speed");
    boolean hasRest = parts.contains("rest-speed");
    for (int round = 1; round <= rounds.rounds(); round++) {
      boolean runsPeers = round == 1 || !runsPeersOnce;
      if (hasDefaults) {
        measure("snapshot", round, snapshots.withDefaults(), source, target);
        if (round == 1) {
          target.copyTo(readyRows);
        }
        if (baseline.isPresent()) {
          measure("snapshot-baseline", round, snapshots.by(baseline.get()), source, target);
        }
        if (runsPeers) {
          measure("ready-jsonb", round, (_, into) -> into.copyFrom(readyRows), source, target);
        }
        // It takes longer than the others together.
        if (dlt.isPresent() && round == 1) {
          measure("dlt", round, dlt.get(), source, target);
        }
      }
      if (sling.isPresent() && runsPeers) {
        measure("sling", round, sling.get(), source, target);
        measure("sling-columns", round, peers.slingWithColumns(), source, target);
      }
      if (hasRest) {
        measure("rest-snapshot", round, snapshots.withRest(), source, target);
      }
    }
    report.ratioBar(
        "snapshot of %s ÷ one `COPY` of ready `jsonb`".formatted(orders(source)),
        "snapshot",
        "ready-jsonb",
        0.6);
    report.ratioBar("that snapshot ÷ a load by sling", "snapshot", "sling", 2.5);
    report.ratioBar("that snapshot ÷ sling with columns", "snapshot", "sling-columns", 2.5);
    report.ratioBar("that snapshot ÷ the baseline", "snapshot", "snapshot-baseline");
    report.ratioBar("that snapshot ÷ a load by dlt", "snapshot", "dlt", 6);
    if (hasRest) {
      snapshots.verify();
      reportRest(source);
    }
  }

  private void reportRest(OrdersDatabase source) {
    String what = "snapshot of %s with `document: rest`".formatted(orders(source));
    if (sling.isPresent()) {
      report.ratioBar(what + " ÷ a load by sling", "rest-snapshot", "sling", 3);
    } else {
      report.bar(Bar.withoutGoal(what, results.rate("rest-snapshot"), "/s"));
    }
  }

  /** Compares a table with {@code document: rest} and one with the default settings. */
  private void layouts(
      OrdersDatabase source, MongoServers mongo, TargetSchema target, Backlogs backlogs)
      throws Exception {
    Replica rest = Replica.withRest(source, target);
    Replica whole = Replica.withDefaults(source, target);
    rest.copy();
    whole.copy();
    if (parts.contains("rest-space")) {
      double count = (double) source.count();
      space(rest.bytes() / count, whole.bytes() / count, source.bsonBytes(mongo) / count);
    }
    if (parts.contains("rest-updates")) {
      backlogs.restAgainstDefaults(rest, whole);
    }
    rest.verify();
    whole.verify();
  }

  /** The arguments are bytes for one order. */
  private void space(double rest, double whole, double bson) {
    report.bar(
        Bar.atMost("space for an order with `document: rest` ÷ its BSON", rest / bson, 1.5, " ×")
            .comparing(rest, bson, " bytes"));
    report.bar(
        Bar.withoutGoal("the same by default", whole / bson, " ×")
            .comparing(whole, bson, " bytes"));
  }

  private void start(OrdersDatabase source, TargetSchema target) throws Exception {
    for (int round = 1; round <= rounds.rounds(); round++) {
      measure("small", round, snapshots.withDefaults(), source, target);
      if (sling.isPresent()) {
        measure("small-sling", round, sling.get(), source, target);
      }
    }
    report.bar(
        Bar.withoutGoal(
            "snapshot of " + orders(source), results.typical("small", "seconds"), " s"));
    report.ratioBar("its speed ÷ that of sling", "small", "small-sling", 1);
  }

  private void connections(OrdersDatabase source, TargetSchema target) throws Exception {
    measure("1-connection", 1, snapshots.throttled(1, bytesPerSecond), source, target);
    measure("4-connections", 1, snapshots.throttled(4, bytesPerSecond), source, target);
    report.ratioBar(
        "four connections ÷ one, each limited to %s MB/s"
            .formatted(Report.one(bytesPerSecond / 1e6)),
        "4-connections",
        "1-connection",
        3);
  }

  private void memory(OrdersDatabase fewer, OrdersDatabase more, TargetSchema target)
      throws Exception {
    for (int round = 1; round <= rounds.rounds(); round++) {
      measure("fewer-rows", round, snapshots.withDefaults(), fewer, target);
      measure("more-rows", round, snapshots.withDefaults(), more, target);
    }
    double forFewer = results.typical("fewer-rows", "rss") / (1 << 20);
    double forMore = results.typical("more-rows", "rss") / (1 << 20);
    String what = "memory for %s ÷ for a tenth of them".formatted(orders(more));
    report.bar(
        Bar.atMost(what, forMore / forFewer, 1.25, " ×").comparing(forMore, forFewer, " MiB"));
  }

  private void measure(
      String name, int round, Loader loader, OrdersDatabase source, TargetSchema target)
      throws Exception {
    rounds.add(name, round, target.measure(loader, source).toRun(source.count()), results);
  }

  private static String orders(OrdersDatabase source) {
    return Report.thousands((double) source.count()) + " orders";
  }
}
