package dev.millrace.bench.benchmarks;

import dev.millrace.bench.process.ComparedPipeline;
import dev.millrace.bench.process.ComparedPipeline.Running;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.Orders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.Document;

/** `bench/run audit`: what the audit costs delivery, and how fast {@code verify} is. */
public final class AuditBench {
  public static final String USAGE =
      """
      bench/run audit [--documents N] [--changes N] [--rounds R] …
        --documents N   documents of 1 KB in the smaller collection (default 50,000)
        --changes N     changes in each run of delivery, half of them updates (default 120,000)
        --rounds R      runs of delivery with and without the audit (default 5)
      """;

  private static final String LEGEND =
      "Snapshots and verify are whole processes, and run once. memory: peak (VmHWM). Delivery is into PostgreSQL.";

  private static final int SIZE_FACTOR = 10;
  private static final int BYTES = 1_024;
  private static final double MAX_GROWTH = 1.25;
  private static final Duration DEADLINE = Duration.ofMinutes(2);

  /** The default budget. The short interval keeps a pass under way all the time. */
  private static final String AUDIT = "{interval: 1s}";

  private static final String SMALL = "small";
  private static final String LARGE = "large";
  private static final String WITH = "audited";
  private static final String WITHOUT = "not-audited";
  private static final String MARKS = "marks";

  private final long documents;
  private final long changes;
  private final Rounds rounds;
  private final Results results = new Results();
  private final Report report = new Report(results, "document", "postgres", LEGEND);
  private long inserted;
  private long marks;

  private AuditBench(Options options) {
    this.documents = options.number("--documents", 50_000);
    this.changes = options.number("--changes", 120_000);
    this.rounds = new Rounds(options, 5, 1);
    this.inserted = documents;
  }

  public static Report main(List<String> args) throws Exception {
    Set<String> valued = Set.of("--documents", "--changes", "--rounds", "--json-lines");
    return new AuditBench(new Options(args, valued, Set.of())).run();
  }

  private Report run() throws Exception {
    try (MongoServers mongo = MeasuredMongo.start();
        PostgresServer postgres = SqlBench.server()) {
      report.versions(mongo.client(), SqlBench.versions(postgres));
      CopyBench.fill(mongo, SMALL, documents, BYTES);
      CopyBench.fill(mongo, LARGE, SIZE_FACTOR * documents, BYTES);
      mark(mongo);
      try (ComparedPipeline unmeasured = ComparedPipeline.intoSqlite(mongo.uri(SMALL))) {
        // This run lets the launcher create its class archive.
        unmeasured.snapshot();
      }
      try (ComparedPipeline small = ComparedPipeline.intoSqlite(mongo.uri(SMALL));
          ComparedPipeline large = ComparedPipeline.intoSqlite(mongo.uri(LARGE))) {
        verify("SQLite", small, large);
      }
      try (ComparedPipeline small =
              ComparedPipeline.intoPostgres(mongo.uri(SMALL), postgres.uri(), SMALL);
          ComparedPipeline large =
              ComparedPipeline.intoPostgres(mongo.uri(LARGE), postgres.uri(), LARGE)) {
        verify("PostgreSQL", small, large);
        delivery(mongo, postgres, small);
      }
    }
    return report;
  }

  private void verify(String target, ComparedPipeline small, ComparedPipeline large)
      throws Exception {
    String snapshot = "snapshot-" + target;
    String verify = "verify-" + target;
    String ofFewer = verify + "-" + SMALL;
    small.snapshot();
    rounds.add(ofFewer, 1, small.verify().toRun(documents), results);
    rounds.add(snapshot, 1, large.snapshot().toRun(SIZE_FACTOR * documents), results);
    rounds.add(verify, 1, large.verify().toRun(SIZE_FACTOR * documents), results);
    report.ratioBar("`verify` of %s ÷ a snapshot into it".formatted(target), verify, snapshot, 1);
    double memory = results.mostMebibytes(verify, "rss");
    double forFewer = results.mostMebibytes(ofFewer, "rss");
    report.bar(
        Bar.atMost(
                "`verify` of %s, %d × the rows: memory".formatted(target, SIZE_FACTOR),
                memory / forFewer,
                MAX_GROWTH,
                " ×")
            .comparing(memory, forFewer, " MiB"));
  }

  private void delivery(MongoServers mongo, PostgresServer postgres, ComparedPipeline pipeline)
      throws Exception {
    try (Connection target = DriverManager.getConnection(postgres.url())) {
      for (int round = 1; round <= rounds.rounds(); round++) {
        // The table grows with each run, so the two take turns in being first.
        for (String name : round % 2 == 0 ? List.of(WITH, WITHOUT) : List.of(WITHOUT, WITH)) {
          try (Running running = pipeline.follow(name.equals(WITH) ? AUDIT : "false")) {
            rounds.add(name, round, deliver(mongo, target, running), results);
          }
        }
      }
    }
    report.ratioBar("delivery with the audit ÷ without", WITH, WITHOUT, 0.95);
    report.bar(
        Bar.withoutGoal(
            "documents and rows that the audit read meanwhile",
            Math.rint(results.typical(WITH, "audited")),
            "/s"));
  }

  /** Warms up with a quarter of the changes, then measures. */
  private BsonDocument deliver(MongoServers mongo, Connection target, Running running)
      throws Exception {
    write(mongo, target, running, changes / 4);
    long auditedBefore = running.audited();
    long start = System.nanoTime();
    write(mongo, target, running, changes);
    double seconds = (System.nanoTime() - start) / 1e9;
    return new BsonDocument("events", new BsonInt64(changes))
        .append("seconds", new BsonDouble(seconds))
        .append("audited", new BsonDouble((running.audited() - auditedBefore) / seconds));
  }

  /**
   * Writes as fast as MongoDB accepts, and waits until the last write is readable in the target.
   */
  private void write(MongoServers mongo, Connection target, Running running, long count)
      throws Exception {
    new Orders(mongo.client(), SMALL, BYTES).insertAndUpdate(inserted, count / 2);
    inserted += count / 2;
    mark(mongo);
    for (long start = System.nanoTime(); System.nanoTime() - start < DEADLINE.toNanos(); ) {
      try (Statement statement = target.createStatement();
          ResultSet row = statement.executeQuery("SELECT count(*) FROM " + SMALL + "." + MARKS)) {
        if (row.next() && row.getLong(1) == marks) {
          return;
        }
      }
      running.requireAlive();
      Thread.sleep(10);
    }
    throw new IOException("a change did not arrive");
  }

  private void mark(MongoServers mongo) {
    mongo.client().getDatabase(SMALL).getCollection(MARKS).insertOne(new Document("_id", ++marks));
  }
}
