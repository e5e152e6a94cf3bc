package dev.millrace.bench.views;

import dev.millrace.bench.benchmarks.SqlBench;
import dev.millrace.bench.contenders.ViewRead;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import dev.millrace.model.Namespace;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** `bench/run views`: what a live view costs, compared with a cursor and with a plain row. */
public final class ViewsBench {
  public static final String USAGE =
      """
      bench/run views [--orders N] [--changes N] [--rounds R] …
        --orders N      rows of the smaller view; the larger has ten times as many (default 100,000)
        --changes N     renamed customers, or new orders, in each round, for each pipeline (default 100)
        --rounds R      rounds of snapshots, and of changes (default 3)
        --seconds N     duration of the dashboard's writes (default 60)
        --rate N        the dashboard's writes a second (default 200)
        --scattered     each of the dashboard's updates changes any order, and not mostly a recent one
        --only PARTS    some of joins, groups, totals and dashboard (default all)
      """;

  private static final String LEGEND =
      "The first row stores nothing. The others are whole processes that write into PostgreSQL. delay: from before the update until its rows are readable.";

  private static final int SIZE_FACTOR = 10;
  private static final String CURSOR = "view-cursor";
  private static final String SNAPSHOT = "view-snapshot";
  private static final String PLAIN = "plain";
  private static final String SMALL = "small";
  private static final String LARGE = "large";

  private final int customers;
  private final int changes;
  private final Duration writesFor;
  private final long writesPerSecond;
  private final boolean scatters;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "row", "postgres", LEGEND);

  private ViewsBench(Options options) {
    this.customers =
        Math.toIntExact(options.number("--orders", 100_000) / JoinedShop.ORDERS_PER_CUSTOMER);
    this.changes = Math.toIntExact(options.number("--changes", 100));
    this.writesFor = Duration.ofSeconds(options.number("--seconds", 60));
    this.writesPerSecond = options.number("--rate", 200);
    this.scatters = options.has("--scattered");
    this.rounds = new Rounds(options, 3, 1);
    long needed = (rounds.rounds() + 1L) * changes;
    if (customers < needed) {
      throw new UsageException(
          "--orders: expected at least %,d, so that each change has its own customer"
              .formatted(needed * JoinedShop.ORDERS_PER_CUSTOMER));
    }
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued =
        Set.of(
            "--orders", "--changes", "--rounds", "--seconds", "--rate", "--only", "--json-lines");
    return new ViewsBench(new Options(args, valued, Set.of("--scattered"))).run();
  }

  private Report run() throws Exception {
    Set<String> parts = rounds.only(Set.of("joins", "groups", "totals", "dashboard"));
    if (parts.contains("joins")) {
      joins();
    }
    int orders = customers * JoinedShop.ORDERS_PER_CUSTOMER;
    if (parts.contains("groups")) {
      onNewServers((mongo, postgres) ->
          new GroupsBench(mongo, postgres, rounds, results, report)
              .run(orders, SIZE_FACTOR, changes));
    }
    if (parts.contains("totals")) {
      onNewServers((mongo, postgres) ->
          new TotalsBench(mongo, postgres, rounds, results, report)
              .run(orders, SIZE_FACTOR, changes));
    }
    if (parts.contains("dashboard")) {
      onNewServers((mongo, postgres) ->
          new DashboardBench(mongo, postgres, report, scatters)
              .run(orders, writesPerSecond, writesFor));
    }
    return report;
  }

  private interface Part {
    void run(MongoServers mongo, PostgresServer postgres) throws Exception;
  }

  private void onNewServers(Part part) throws Exception {
    try (MongoServers mongo = MeasuredMongo.start();
        PostgresServer postgres = SqlBench.server()) {
      report.versions(mongo.client(), SqlBench.versions(postgres));
      part.run(mongo, postgres);
    }
  }

  private void joins() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start();
        PostgresServer postgres = SqlBench.server()) {
      report.versions(mongo.client(), SqlBench.versions(postgres));
      JoinedShop plain = new JoinedShop(mongo.client().getDatabase(PLAIN), customers);
      JoinedShop small = new JoinedShop(mongo.client().getDatabase(SMALL), customers);
      JoinedShop large = new JoinedShop(mongo.client().getDatabase(LARGE), SIZE_FACTOR * customers);
      Rounds.say("writing %,d orders".formatted(small.orders() + large.orders()));
      plain.fillCustomers();
      small.fill();
      large.fill();
      MeasuredMongo.settle(mongo);
      snapshots(mongo.uri(), small.orders());
      Rounds.say("copying into PostgreSQL");
      try (FollowedShop ofLarge = new FollowedShop(large, true, mongo, postgres);
          FollowedShop ofSmall = new FollowedShop(small, true, mongo, postgres);
          FollowedShop ofPlain = new FollowedShop(plain, false, mongo, postgres)) {
        double rate = large.orders() / ofLarge.snapshotSeconds();
        double ofCursor = results.rate(CURSOR);
        report.bar(
            Bar.withoutGoal("snapshot into PostgreSQL ÷ that cursor", rate / ofCursor, " ×")
                .comparing(rate, ofCursor, "/s"));
        delays(new TreeMap<>(Map.of(PLAIN, ofPlain, SMALL, ofSmall, LARGE, ofLarge)));
        wideChange(ofLarge, large.orders());
      }
    }
  }

  /** Round 0 warms up. */
  private void snapshots(String uri, int rows) throws IOException {
    Namespace view = new Namespace(SMALL, JoinedShop.VIEW);
    for (int round = 0; round <= rounds.rounds(); round++) {
      long start = System.nanoTime();
      long expected = ViewRead.byCursor(uri, view);
      long between = System.nanoTime();
      long found = ViewRead.bySnapshot(uri, view);
      long end = System.nanoTime();
      if (found != expected) {
        throw new IOException("the rows of the snapshot differ from those of the view");
      }
      if (round > 0) {
        rounds.add(CURSOR, round, new Cost((between - start) / 1e9, 0).toRun(rows), results);
        rounds.add(SNAPSHOT, round, new Cost((end - between) / 1e9, 0).toRun(rows), results);
      }
    }
    report.ratioBar("snapshot ÷ one cursor over the view", SNAPSHOT, CURSOR, 0.8);
  }

  /** The pipelines take turns at each change. A round's result is its median; round 0 warms up. */
  private void delays(Map<String, FollowedShop> shops) throws IOException, SQLException {
    for (int round = 0; round <= rounds.rounds(); round++) {
      Map<String, double[]> millis = new TreeMap<>();
      for (int i = 0; i < changes; i++) {
        for (Map.Entry<String, FollowedShop> shop : shops.entrySet()) {
          millis.computeIfAbsent(shop.getKey(), any -> new double[changes])[i] =
              shop.getValue().renameCustomer();
        }
      }
      if (round > 0) {
        for (Map.Entry<String, double[]> it : millis.entrySet()) {
          rounds.add(
              it.getKey(),
              round,
              new Cost(Results.median(it.getValue()) / 1e3, 0).toRun(1),
              results);
        }
      }
    }
    for (FollowedShop shop : shops.values()) {
      shop.requireRight();
    }
    report.timeBar("delay of a customer's ten rows ÷ of a plain row", SMALL, PLAIN, 3);
    report.timeBar("that delay with " + SIZE_FACTOR + " × the documents", LARGE, SMALL, 1.2);
  }

  private void wideChange(FollowedShop shop, int rows) throws IOException, SQLException {
    String what =
        "one change of %,d rows, heap of %d MiB".formatted(rows, FollowedShop.HEAP_MEBIBYTES);
    Rounds.say(what);
    FollowedShop.WideChange change = shop.renameCountry();
    shop.requireRight();
    report.bar(
        Bar.withoutGoal(what + ": time ÷ snapshot", change.seconds() / shop.snapshotSeconds(), " ×")
            .comparing(change.seconds(), shop.snapshotSeconds(), " s"));
    report.bar(Bar.withoutGoal("its peak memory", change.bytes() / (double) (1 << 20), " MiB"));
    report.bar(Bar.atLeast("its steps of progress in the status", change.steps(), 2, ""));
  }
}
