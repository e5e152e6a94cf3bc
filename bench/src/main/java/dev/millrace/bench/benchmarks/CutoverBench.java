package dev.millrace.bench.benchmarks;

import dev.millrace.bench.process.ComparedPipeline;
import dev.millrace.bench.process.ComparedPipeline.Running;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.Document;

/** `bench/run cutover`: whether the stop of the applications grows with the database. */
public final class CutoverBench {
  public static final String USAGE =
      """
      bench/run cutover [--documents N] [--changes N] [--rounds R] …
        --documents N   documents of 1 KB in the smaller database (default 100,000)
        --changes N     changes between the dry run and the cut-over (default 2,000)
        --rounds R      moves of each database (default 1)
      """;

  private static final String LEGEND =
      "The stop is the whole process of `millrace cutover`, without --quiet-for. read: documents, keys and events that both servers return meanwhile.";

  private static final int SIZE_FACTOR = 10;
  private static final int BYTES = 1_024;
  private static final double MAX_GROWTH = 1.2;
  private static final double FEW_SECONDS = 5;
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final String SMALL = "small";
  private static final String LARGE = "large";

  private final long documents;
  private final long changes;
  private final Rounds rounds;
  private final Results results = new Results();

  private CutoverBench(Options options) {
    this.documents = options.number("--documents", 100_000);
    this.changes = options.number("--changes", 2_000);
    this.rounds = new Rounds(options, 1, 1);
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = Set.of("--documents", "--changes", "--rounds", "--json-lines");
    return new CutoverBench(new Options(args, valued, Set.of())).run();
  }

  private Report run() throws Exception {
    Report report = new Report(new Results(), "", "", LEGEND);
    try (MongoServers source = MeasuredMongo.start();
        MongoServers target = MeasuredMongo.start()) {
      report.versions(source.client(), "");
      for (int round = 1; round <= rounds.rounds(); round++) {
        rounds.add(SMALL, round, move(source, target, SMALL + round, documents), results);
        rounds.add(
            LARGE, round, move(source, target, LARGE + round, SIZE_FACTOR * documents), results);
      }
    }
    String large = "for %s documents".formatted(Report.thousands((double) SIZE_FACTOR * documents));
    report.bar(flat("the stop %s ÷ for a tenth".formatted(large), "seconds", " s"));
    report.bar(flat("read during it", "read", ""));
    report.bar(
        Bar.atMost("the stop " + large, results.typical(LARGE, "seconds"), FEW_SECONDS, " s"));
    report.bar(
        Bar.withoutGoal("the first dry run " + large, results.typical(LARGE, "dryRun"), " s"));
    return report;
  }

  private Bar flat(String what, String field, String unit) {
    double large = results.typical(LARGE, field);
    double small = results.typical(SMALL, field);
    return Bar.atMost(what, large / small, MAX_GROWTH, " ×").comparing(large, small, unit);
  }

  private BsonDocument move(MongoServers source, MongoServers target, String database, long count)
      throws Exception {
    Orders orders = CopyBench.fill(source, database, count, BYTES);
    try (ComparedPipeline pipeline =
        ComparedPipeline.intoMongo(source.uri(database), target.uri(), database + "_own")) {
      pipeline.snapshot();
      try (Running running = pipeline.follow("false")) {
        Cost dryRun = pipeline.cutover("--dry-run");
        orders.insertAndUpdate(count, changes / 2);
        awaitDelivery(source, target, database, running);
        MeasuredMongo.settle(target);
        long before = returned(source) + returned(target);
        Cost stop = pipeline.cutover();
        return stop.toRun(count)
            .append("read", new BsonInt64(returned(source) + returned(target) - before))
            .append("dryRun", new BsonDouble(dryRun.seconds()));
      }
    }
  }

  private static void awaitDelivery(
      MongoServers source, MongoServers target, String database, Running running) throws Exception {
    Document last = new Document("_id", "last");
    source.client().getDatabase(database).getCollection(Orders.COLLECTION).insertOne(last);
    long start = System.nanoTime();
    while (target
            .client()
            .getDatabase(database)
            .getCollection(Orders.COLLECTION)
            .countDocuments(last)
        == 0) {
      running.requireAlive();
      if (System.nanoTime() - start > DEADLINE.toNanos()) {
        throw new IOException("a change did not arrive");
      }
      Thread.sleep(50);
    }
  }

  private static long returned(MongoServers server) {
    return server
        .runOnPrimary(new Document("serverStatus", 1))
        .getDocument("metrics")
        .getDocument("document")
        .getNumber("returned")
        .longValue();
  }
}
