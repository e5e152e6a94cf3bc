package dev.millrace.bench.benchmarks;

import dev.millrace.bench.contenders.Plans;
import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.SqlitePipeline;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.FullDocument;
import dev.millrace.source.mongo.MongoSourceOpener;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;

/** `bench/run growth`: what a snapshot costs with more documents, and with larger ones. */
public final class GrowthBench {
  public static final String USAGE =
      """
      bench/run growth [--documents N] [--rounds R] …
        --documents N   documents of 1 KB in the smallest collection (default 100,000)
        --rounds R      snapshots of each collection (default 3)
      """;

  private static final String LEGEND =
      "Snapshots are whole processes that write into SQLite. memory: peak (VmHWM). planning: listing the collection and dividing it by _id.";

  private static final int SIZE_FACTOR = 10;
  private static final int BYTES = 1_024;
  private static final double MAX_GROWTH = 1.25;

  /** The largest number of ranges that a snapshot with 64 readers starts with. */
  private static final int RANGES = 256;

  private static final String BASE = "base";
  private static final String MORE = "more";
  private static final String LARGER = "larger";

  private final long documents;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "document", "SQLite", LEGEND);

  private GrowthBench(Options options) {
    this.documents = options.number("--documents", 100_000);
    this.rounds = new Rounds(options, 3, 1);
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = Set.of("--documents", "--rounds", "--json-lines");
    return new GrowthBench(new Options(args, valued, Set.of())).run();
  }

  private Report run() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start()) {
      report.versions(mongo.client(), SqlitePipeline.versions());
      CopyBench.fill(mongo, BASE, documents, BYTES);
      CopyBench.fill(mongo, MORE, SIZE_FACTOR * documents, BYTES);
      CopyBench.fill(mongo, LARGER, documents, SIZE_FACTOR * BYTES);
      // Not measured: this run lets the launcher create its class archive.
      snapshot(mongo, BASE);
      for (int round = 1; round <= rounds.rounds(); round++) {
        for (String database : List.of(BASE, MORE, LARGER)) {
          rounds.add(database, round, snapshot(mongo, database), results);
        }
      }
      bars(SIZE_FACTOR + " × the documents: ", MORE);
      bars(SIZE_FACTOR + " × the size of documents: ", LARGER);
      double seconds = Math.max(planning(mongo, MORE), planning(mongo, LARGER));
      report.bar(Bar.atMost("planning %d ranges of either".formatted(RANGES), seconds, 10, " s"));
    }
    return report;
  }

  private BsonDocument snapshot(MongoServers mongo, String database) throws Exception {
    try (SqlitePipeline pipeline = new SqlitePipeline(mongo.uri(database))) {
      Cost cost = pipeline.snapshot();
      return new BsonDocument(
              "events", new BsonInt64(database.equals(MORE) ? SIZE_FACTOR * documents : documents))
          .append("seconds", new BsonDouble(cost.seconds()))
          .append("rss", new BsonInt64(cost.bytes()));
    }
  }

  private void bars(String what, String database) {
    double seconds = results.typical(database, "seconds");
    double baseSeconds = results.typical(BASE, "seconds");
    report.bar(
        Bar.atMost(what + "time", seconds / baseSeconds, SIZE_FACTOR, " ×")
            .comparing(seconds, baseSeconds, " s"));
    double memory = results.mostMebibytes(database, "rss");
    double baseMemory = results.mostMebibytes(BASE, "rss");
    report.bar(
        Bar.atMost(what + "memory", memory / baseMemory, MAX_GROWTH, " ×")
            .comparing(memory, baseMemory, " MiB"));
  }

  private static double planning(MongoServers mongo, String database) {
    long start = System.nanoTime();
    try (CopySource source =
        new MongoSourceOpener(Plans.source(mongo.uri(), database, FullDocument.LOOKUP))
            .copying(CopyState.Edits.NONE)) {
      source.list(source.now());
      Namespace orders = new Namespace(database, Orders.COLLECTION);
      if (source.roughCuts(orders, new CopySource.Span(null, null, null), RANGES).isEmpty()) {
        throw new IllegalStateException(orders + " was not divided");
      }
    }
    return (System.nanoTime() - start) / 1e9;
  }
}
