package dev.millrace.bench.benchmarks;

import dev.millrace.bench.connectors.ConnectorFiles;
import dev.millrace.bench.contenders.Contenders;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.Lags;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Scenario;
import dev.millrace.bench.setup.SpreadChanges;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.lab.TcpProxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonTimestamp;
import org.bson.Document;

/** `bench/run distance`: source and target are behind proxies that delay each round trip. */
public final class DistanceBench {
  private static final String USAGE =
      """
      bench/run distance [--events N] [--round-trip-ms N] [--seconds N] …

        --events N      changes, half of them updates (default 120,000; half as many on shards)
        --round-trip-ms N  the distance of MongoDB and of PostgreSQL (default 20)
        --seconds N     how long the delay is measured (default 10)
        --rounds-per-jvm is 2 here
      """;

  private static final String LEGEND =
      "measured: medians, in the order of the first column. result: the median of the ratios of all rounds.";

  private static final String POSTGRES = "postgres";
  private static final String READING = "reading";
  private static final String SHARDS = "shards";
  private static final List<String> PARTS = List.of(POSTGRES, READING, SHARDS);

  private static final int MANY = 100;
  private static final int PER_VISIT = 10;
  private static final int PER_VISIT_ON_SHARDS = 250;

  private final long events;
  private final long seconds;
  private final Duration roundTrip;
  private final Rounds rounds;
  private final Set<String> only;
  private final Report report = new Report(new Results(), "", "", LEGEND);

  private DistanceBench(Options options) {
    this.events = options.number("--events", 120_000);
    this.seconds = options.number("--seconds", 10);
    this.roundTrip = Duration.ofMillis(options.number("--round-trip-ms", 20));
    this.rounds = new Rounds(options, 2, events / 2);
    this.only = rounds.only(new LinkedHashSet<>(PARTS));
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = new HashSet<>(Rounds.VALUED);
    valued.addAll(List.of("--events", "--round-trip-ms", "--seconds"));
    // A program that follows changes keeps its JVM. A later option replaces this one.
    List<String> all = new ArrayList<>(List.of("--rounds-per-jvm", "2"));
    all.addAll(args);
    return new DistanceBench(new Options(all, valued, Set.of())).run();
  }

  public static String usage() {
    return USAGE + Rounds.USAGE.formatted("2", String.join(",", PARTS), "events", "half");
  }

  private Report run() throws Exception {
    report.head(
        List.of(
            String.format(
                Locale.ROOT,
                "%,d changes of documents of about 1,024 bytes, half of them updates; each round trip takes %d ms more; %d rounds",
                events,
                roundTrip.toMillis(),
                rounds.rounds())));
    if (only.contains(POSTGRES) || only.contains(READING)) {
      try (MongoServers mongo = MeasuredMongo.start();
          TcpProxy proxy = TcpProxy.to("127.0.0.1", mongo.port(0))) {
        onReplicaSet(mongo, proxy);
      }
    }
    if (only.contains(SHARDS)) {
      onShards();
    }
    return report;
  }

  private void onReplicaSet(MongoServers mongo, TcpProxy proxy) throws Exception {
    report.versions(mongo.client(), ConnectorFiles.versionsOfPeers());
    if (only.contains(POSTGRES)) {
      try (PostgresServer postgres = PostgresServer.builder().start();
          TcpProxy toPostgres = TcpProxy.to("127.0.0.1", postgres.port());
          Connection observer = DriverManager.getConnection(postgres.url())) {
        report.versions(mongo.client(), "PostgreSQL " + postgres.version());
        String uri = postgres.uri().replace(":" + postgres.port(), ":" + toPostgres.port());
        intoPostgres(mongo, new Route(proxy, toPostgres, uri, observer));
      }
    }
    if (only.contains(READING)) {
      SpreadChanges changes = new SpreadChanges(mongo.client(), "reading", MANY, events, PER_VISIT);
      changes.fill();
      BsonTimestamp from = changes.write();
      MeasuredMongo.settle(mongo);
      proxy.delay(roundTrip);
      read(MANY + " collections", changes, from, direct(proxy, ""), mongo.pid(0));
    }
  }

  /** The pipeline's connections through the proxies, and a direct connection to its target. */
  private record Route(
      TcpProxy toMongo, TcpProxy toPostgres, String postgresUri, Connection observer) {
    void delay(Duration roundTrip) {
      toMongo.delay(roundTrip);
      toPostgres.delay(roundTrip);
    }
  }

  private void intoPostgres(MongoServers mongo, Route route) throws Exception {
    Results results = new Results();
    catchUp(mongo, route, 1, results);
    DistantPipeline last = catchUp(mongo, route, MANY, results);
    BsonDocument delays;
    try (last) {
      Rounds.say("the delay");
      delays = last.delays(seconds);
    }
    report.bar(
        Bar.atMost(
                "into PostgreSQL, time for %d collections ÷ for one".formatted(MANY),
                results.ratio(runsOf(1), runsOf(MANY)),
                1.5,
                " ×")
            .comparing(
                results.typical(runsOf(MANY), "seconds"),
                results.typical(runsOf(1), "seconds"),
                " s"));
    String delay =
        "delay at %d updates a second over %d collections, "
            .formatted(DistantPipeline.UPDATES_PER_SECOND, MANY);
    report.bar(Bar.atMost(delay + "median", Results.field(delays, Lags.P50) / 1_000, 0.3, " s"));
    report.bar(
        Bar.withoutGoal(delay + "99th percentile", Results.field(delays, Lags.P99) / 1_000, " s"));
  }

  private static String runsOf(int collections) {
    return POSTGRES + "-" + collections;
  }

  /**
   * Each round has a pipeline with its own snapshot, and all of them catch up with the same
   * changes.
   *
   * @return the last pipeline, which still runs if it has many collections
   */
  private DistantPipeline catchUp(MongoServers mongo, Route route, int collections, Results results)
      throws Exception {
    Rounds.say("snapshots and changes for " + runsOf(collections));
    SpreadChanges changes =
        new SpreadChanges(mongo.client(), "of_" + collections, collections, events, PER_VISIT);
    changes.fill();
    route.delay(Duration.ZERO);
    List<DistantPipeline> pipelines = new ArrayList<>();
    for (int round = 1; round <= rounds.rounds(); round++) {
      pipelines.add(
          new DistantPipeline(
              changes,
              changes.database() + "_" + round,
              direct(route.toMongo(), changes.database()),
              route.postgresUri(),
              route.observer()));
      pipelines.getLast().snapshot();
    }
    changes.write();
    MeasuredMongo.settle(mongo);
    route.delay(roundTrip);
    for (int round = 1; round <= pipelines.size(); round++) {
      DistantPipeline pipeline = pipelines.get(round - 1);
      BsonDocument run =
          new BsonDocument("events", new BsonInt64(changes.count()))
              .append("seconds", new BsonDouble(pipeline.catchUp()));
      rounds.add(runsOf(collections), round, run, results);
      if (collections != MANY || round < pipelines.size()) {
        pipeline.close();
      }
    }
    return pipelines.getLast();
  }

  /** Otherwise the driver would find the server's own address, and go around the proxy. */
  private static String direct(TcpProxy proxy, String database) {
    return "mongodb://%s/%s?directConnection=true".formatted(proxy.address(), database);
  }

  private void onShards() throws Exception {
    Rounds.say("starting two shards");
    try (ShardedCluster cluster = ShardedCluster.builder().start();
        TcpProxy proxy = TcpProxy.to("127.0.0.1", cluster.routerPort(0))) {
      report.versions(cluster.shard(0).client(), ConnectorFiles.versionsOfPeers());
      SpreadChanges changes =
          new SpreadChanges(
              cluster.client(), SHARDS, 1, Math.ceilDiv(events, 2), PER_VISIT_ON_SHARDS);
      cluster.createDatabase(SHARDS);
      cluster.run(
          new Document("shardCollection", changes.collection(0).getNamespace().getFullName())
              .append("key", new Document("_id", "hashed")));
      changes.fill();
      BsonTimestamp from = changes.write();
      proxy.delay(roundTrip);
      read(
          "two shards",
          changes,
          from,
          "mongodb://%s/".formatted(proxy.address()),
          cluster.shard(0).pid(0));
    }
  }

  private void read(String what, SpreadChanges changes, BsonTimestamp from, String uri, long pid)
      throws Exception {
    Rounds.say("reading " + what);
    Results results = new Results();
    rounds.run(
        List.of(Contenders.named(Contenders.TO_JSON), Contenders.named(Contenders.DEBEZIUM)),
        new Scenario(
            uri, changes.database(), from, changes.count(), Scenario.Task.LOOKUP, "", "", pid, 0),
        stream -> {},
        results);
    Report part = new Report(results, "", "", LEGEND);
    part.ratioBar(
        "reading %s ÷ Debezium's task".formatted(what), Contenders.TO_JSON, Contenders.DEBEZIUM, 3);
    report.include(part);
  }
}
