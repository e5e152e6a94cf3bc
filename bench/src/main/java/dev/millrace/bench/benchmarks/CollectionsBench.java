package dev.millrace.bench.benchmarks;

import dev.millrace.bench.process.SqlitePipeline;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Ratio;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.lab.MongoServers;
import java.util.List;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.stream.LongStream;
import org.bson.BsonDouble;
import org.bson.RawBsonDocument;

/** `bench/run collections`: ten collections that are written to, alone and among thousands. */
public final class CollectionsBench {
  public static final String USAGE =
      """
      bench/run collections [--collections N] [--inserts N] [--rounds R] …
        --collections N compare ten collections with so many (default: 2,000, then 5,000)
        --inserts N     documents of 1 KB that are inserted while Millrace runs (default 100,000)
        --rounds R      runs with each number of collections (default 3)
      """;

  private static final String LEGEND =
      "All of whole processes that write into SQLite. restart: until a change that waited is readable, five times in a round."
          + " inserts: from the first one until the last one is readable. memory: peak (VmHWM).";

  private static final String FEW = "few";
  private static final String MANY = "many";

  /** Few collections in a file with the tables of many: what SQLite itself adds to a restart. */
  private static final String CROWDED = "crowded";

  private static final String RESTART = "-restart";
  private static final int RESTARTS = 5;
  private static final double SNAPSHOT_SECONDS_EACH = 0.004;

  private final List<Long> counts;
  private final long inserts;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "insert", "SQLite", LEGEND);

  private CollectionsBench(Options options) {
    this.counts =
        options.has("--collections")
            ? List.of(options.number("--collections", 0))
            : List.of(2_000L, 5_000L);
    this.inserts = options.number("--inserts", 100_000);
    this.rounds = new Rounds(options, 3, 1);
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = Set.of("--collections", "--inserts", "--rounds", "--json-lines");
    return new CollectionsBench(new Options(args, valued, Set.of())).run();
  }

  private Report run() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start()) {
      report.versions(mongo.client(), SqlitePipeline.versions());
      Orders orders = new Orders(mongo.client(), "unused", 1_024);
      List<RawBsonDocument> documents =
          LongStream.rangeClosed(0, Orders.SHAPES + RESTARTS + inserts)
              .mapToObj(orders::ready)
              .toList();
      // Not measured: this run lets the launcher create its class archive.
      try (CollectionsRun first = new CollectionsRun(mongo, FEW)) {
        first.snapshot(documents.subList(0, Orders.SHAPES));
      }
      long made = CollectionsRun.WRITTEN;
      for (long count : counts) {
        Rounds.say("making %d collections".formatted(count));
        for (; made < count; made++) {
          CollectionsRun.collection(mongo, MANY, made).insertOne(documents.getFirst());
        }
        MeasuredMongo.settle(mongo);
        for (int round = 1; round <= rounds.rounds(); round++) {
          round(mongo, count, round, documents);
        }
        bars(count, name(MANY, count), name(FEW, count));
      }
    }
    return report;
  }

  /**
   * @param documents one of each shape, then one for each restart, then those to insert
   */
  private void round(MongoServers mongo, long count, int round, List<RawBsonDocument> documents)
      throws Exception {
    List<RawBsonDocument> shapes = documents.subList(0, Orders.SHAPES);
    List<RawBsonDocument> waiting = documents.subList(Orders.SHAPES, Orders.SHAPES + RESTARTS);
    List<RawBsonDocument> inserted = documents.subList(Orders.SHAPES + RESTARTS, documents.size());
    try (CollectionsRun few = new CollectionsRun(mongo, FEW);
        CollectionsRun crowded = new CollectionsRun(mongo, CROWDED);
        CollectionsRun many = new CollectionsRun(mongo, MANY)) {
      few.snapshot(shapes);
      crowded.snapshot(shapes);
      BsonDouble snapshot = new BsonDouble(many.snapshot(shapes));
      crowded.addTablesOf(many);
      // Alternate, so that the machine's load affects all alike.
      for (RawBsonDocument document : waiting) {
        results.add(name(CROWDED, count) + RESTART, crowded.restart(document));
        results.add(name(FEW, count) + RESTART, few.restart(document));
        results.add(name(MANY, count) + RESTART, many.restart(document));
      }
      rounds.add(name(FEW, count), round, few.inserts(inserted), results);
      rounds.add(
          name(MANY, count), round, many.inserts(inserted).append("snapshot", snapshot), results);
    }
  }

  private static String name(String database, long count) {
    return database + "-" + count;
  }

  private void bars(long count, String many, String few) {
    String these = Report.thousands((double) count) + " collections: ";
    report.bar(
        Bar.atMost(
            these + "first snapshot",
            results.typical(many, "snapshot"),
            count * SNAPSHOT_SECONDS_EACH,
            " s"));
    report.ratioBar(these + "inserts ÷ with 10", many, few, 0.9);
    report.bar(
        restartBar(many, few, ratio -> Bar.withoutGoal(these + "restart ÷ with 10", ratio, " ×")));
    report.bar(
        restartBar(
            name(CROWDED, count),
            few,
            ratio ->
                Bar.withoutGoal(
                    "10 collections in a file with as many tables: the same", ratio, " ×")));
    double memory = results.mostMebibytes(many, "rss");
    double usualMemory = results.mostMebibytes(few, "rss");
    report.bar(
        Bar.atMost(these + "memory − with 10", Math.rint(memory - usualMemory), 64, " MiB")
            .comparing(memory, usualMemory, " MiB"));
  }

  private Bar restartBar(String name, String few, DoubleFunction<Bar> bar) {
    Ratio longer = results.compare(few + RESTART, name + RESTART);
    return bar.apply(longer.median())
        .within(longer.range())
        .comparing(
            results.typical(name + RESTART, "seconds"),
            results.typical(few + RESTART, "seconds"),
            " s");
  }
}
