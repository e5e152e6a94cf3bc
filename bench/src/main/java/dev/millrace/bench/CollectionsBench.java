package dev.millrace.bench;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.MongoServers;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.RawBsonDocument;

/** `bench/run collections`: ten collections that are written to, alone and among thousands. */
final class CollectionsBench {
  static final String USAGE =
      """
      bench/run collections [--collections N] [--inserts N] [--rounds R] …
        --collections N compare ten collections with so many (default: 2,000, then 5,000)
        --inserts N     documents of 1 KB that are inserted while Millrace runs (default 100,000)
        --rounds R      runs with each number of collections (default 3)
        --markdown FILE also write the table to this file
      """;

  private static final String LEGEND =
      "All of whole processes that write into SQLite. restart: until a change that waited is readable, median of five."
          + " inserts: from the first one until the last one is readable. memory: peak (VmHWM).";

  private static final int WRITTEN = 10;
  private static final int RESTARTS = 5;
  private static final int AT_ONCE = 100;
  private static final double SNAPSHOT_SECONDS_EACH = 0.004;
  private static final Duration DEADLINE = Duration.ofMinutes(5);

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

  static Report main(List<String> args) throws Exception {
    Set<String> valued =
        Set.of("--collections", "--inserts", "--rounds", "--markdown", "--json-lines");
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
      // Not measured: the launcher makes its archive of classes.
      once(mongo, "few", documents);
      long made = WRITTEN;
      for (long count : counts) {
        Rounds.say("making %d collections".formatted(count));
        for (; made < count; made++) {
          collection(mongo, "many", made).insertOne(documents.getFirst());
        }
        MeasuredMongo.settle(mongo);
        for (int round = 1; round <= rounds.rounds(); round++) {
          rounds.add("few-" + count, round, once(mongo, "few", documents), results);
          rounds.add("many-" + count, round, once(mongo, "many", documents), results);
        }
        bars(count, "many-" + count, "few-" + count);
      }
    }
    return rounds.conclude(report);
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
    double restart = results.typical(many, "restart");
    double usualRestart = results.typical(few, "restart");
    report.bar(
        Bar.atMost(these + "restart ÷ with 10", restart / usualRestart, 1.1, " ×")
            .comparing(restart, usualRestart, " s"));
    report.bar(
        Bar.withoutGoal(
            these + "SQLite alone opens the file", results.typical(many, "open"), " s"));
    double memory = results.mostMebibytes(many, "rss");
    double usualMemory = results.mostMebibytes(few, "rss");
    report.bar(
        Bar.atMost(these + "memory − with 10", Math.rint(memory - usualMemory), 64, " MiB")
            .comparing(memory, usualMemory, " MiB"));
  }

  /**
   * @param documents one of each shape is in the snapshot, so that the inserts bring no new
   *     columns; each of the next ones waits for a start
   */
  private BsonDocument once(MongoServers mongo, String database, List<RawBsonDocument> documents)
      throws Exception {
    for (int i = 0; i < WRITTEN; i++) {
      collection(mongo, database, i).drop();
      collection(mongo, database, i).insertMany(documents.subList(0, Orders.SHAPES));
    }
    try (SqlitePipeline pipeline = new SqlitePipeline(mongo.uri(database))) {
      double snapshot = pipeline.snapshot().seconds();
      double open = pipeline.secondsToOpen();
      try (Connection target = pipeline.connect();
          PreparedStatement find = target.prepareStatement("SELECT 1 FROM c0 WHERE id = ?")) {
        double restart = restart(pipeline, collection(mongo, database, 0), documents, find);
        collection(mongo, database, 0).insertOne(documents.get(Orders.SHAPES + RESTARTS));
        Program program = pipeline.following();
        Process process = program.start();
        try {
          long running = await(documents.get(Orders.SHAPES + RESTARTS), find, program, process);
          insert(
              mongo, database, documents.subList(Orders.SHAPES + RESTARTS + 1, documents.size()));
          long delivered = await(documents.getLast(), find, program, process);
          return new BsonDocument("events", new BsonInt64(inserts))
              .append("seconds", new BsonDouble((delivered - running) / 1e9))
              .append("snapshot", new BsonDouble(snapshot))
              .append("open", new BsonDouble(open))
              .append("restart", new BsonDouble(restart))
              .append("rss", new BsonInt64(ProcStat.peakBytes(process.pid())));
        } finally {
          Jvm.stop(process);
        }
      }
    }
  }

  /** The median of the seconds from a start until the change that waited is readable. */
  private static double restart(
      SqlitePipeline pipeline,
      MongoCollection<RawBsonDocument> collection,
      List<RawBsonDocument> documents,
      PreparedStatement find)
      throws Exception {
    double[] seconds = new double[RESTARTS];
    for (int i = 0; i < RESTARTS; i++) {
      RawBsonDocument waiting = documents.get(Orders.SHAPES + i);
      collection.insertOne(waiting);
      Program program = pipeline.following();
      long started = System.nanoTime();
      Process process = program.start();
      try {
        seconds[i] = (await(waiting, find, program, process) - started) / 1e9;
      } finally {
        Jvm.stop(process);
      }
    }
    return Results.median(seconds);
  }

  /** Into the collections in turn; the last document into the first one. */
  private static void insert(MongoServers mongo, String database, List<RawBsonDocument> documents) {
    for (int from = 0; from < documents.size(); from += AT_ONCE) {
      int to = Math.min(documents.size(), from + AT_ONCE);
      int number = to == documents.size() ? 0 : from / AT_ONCE % WRITTEN;
      collection(mongo, database, number).insertMany(documents.subList(from, to));
    }
  }

  /** Returns when the document was readable, by {@link System#nanoTime}. */
  private static long await(
      BsonDocument document, PreparedStatement find, Program program, Process process)
      throws Exception {
    find.setString(1, CanonicalKey.of(document.getObjectId("_id")));
    for (long start = System.nanoTime(); System.nanoTime() - start < DEADLINE.toNanos(); ) {
      try (ResultSet row = find.executeQuery()) {
        if (row.next()) {
          return System.nanoTime();
        }
      }
      program.demandAlive(process);
      Thread.sleep(5);
    }
    throw new IOException("a document did not arrive; Millrace's log:\n" + program.said());
  }

  private static MongoCollection<RawBsonDocument> collection(
      MongoServers mongo, String database, long number) {
    return mongo
        .client()
        .getDatabase(database)
        .getCollection("c" + number, RawBsonDocument.class)
        .withWriteConcern(WriteConcern.W1);
  }
}
