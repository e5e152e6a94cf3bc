package dev.millrace.bench.postgres;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.bench.postgres.MillraceFollower.Build;
import dev.millrace.bench.process.Program;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.bench.setup.Options;
import dev.millrace.lab.Folders;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.bson.Document;
import org.bson.types.ObjectId;

/**
 * Measures what changes and queries notice of a retype that Millrace begins by itself. The column
 * of numbers lacks the values of all rows but one, which is the most work: each row is written
 * twice.
 */
public final class RetypeBench {
  public static final String USAGE =
      """
      bench/run retype [--rows N] [--rate N]
        --rows N        rows of the table (default 3000000)
        --rate N        updates a second (default 200)
      """;

  private static final String DATABASE = "retype";
  private static final String TABLE = DATABASE + ".orders";
  private static final int BATCH = 10_000;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration DEADLINE = Duration.ofHours(1);

  private final MongoCollection<Document> orders;
  private final TargetSchema target;

  /** The order that keeps the old type until the measurement. Its changes show the lag. */
  private final ObjectId probe = new ObjectId();

  private long probes;
  private long longestQueryNanos;

  private RetypeBench(MongoCollection<Document> orders, TargetSchema target) {
    this.orders = orders;
    this.target = target;
  }

  public static Report main(List<String> args) throws Exception {
    Options options = new Options(args, Set.of("--rows", "--rate"), Set.of());
    long rows = options.number("--rows", 3_000_000);
    Path folder = Files.createTempDirectory("millrace-bench-");
    try (MongoServers mongo = MeasuredMongo.start(MongoServers.builder().oplogMegabytes(4_096));
        PostgresServer postgres =
            PostgresServer.builder()
                .setting("shared_buffers", "512MB")
                .setting("max_wal_size", "8GB")
                .start();
        TargetSchema target = new TargetSchema(postgres)) {
      OrdersDatabase source = new OrdersDatabase(DATABASE, mongo.uri(DATABASE), rows);
      RetypeBench bench = new RetypeBench(source.orders(mongo), target);
      bench.orders.insertOne(
          order(0).append("_id", bench.probe).append("zip", 8000).append("probe", 0L));
      Report report = new Report(new Results(), "", "");
      report.versions(mongo.client(), "PostgreSQL " + postgres.version());
      try (MillraceFollower millrace =
          new MillraceFollower(new Build(Program.script(), ""), source, target, folder)) {
        bench.fill(rows);
        bench.measure(rows, options.number("--rate", 200), report);
        millrace.verify();
      }
      return report;
    } finally {
      Folders.delete(folder);
    }
  }

  private static Document order(long number) {
    return new Document("number", number)
        .append("revision", 0)
        .append("customer", new ObjectId())
        .append("total", number % 50_000 / 100.0)
        .append("zip", "CH-" + (1_000 + number % 9_000));
  }

  private void fill(long rows) throws Exception {
    Rounds.say("writing %s documents".formatted(Report.thousands((double) rows)));
    for (long first = 1; first < rows; first += BATCH) {
      orders.insertMany(
          LongStream.range(first, Math.min(rows, first + BATCH))
              .mapToObj(RetypeBench::order)
              .toList());
    }
    var _ = lagNanos();
    target.settle();
  }

  private void measure(long rows, long rate, Report report) throws Exception {
    SteadyUpdates updates = new SteadyUpdates(orders);
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> application =
        CompletableFuture.runAsync(
            () -> {
              while (!isDone.get()) {
                updates.send(rate, rate);
              }
            },
            Thread::startVirtualThread);
    Rounds.say("migrating the last document");
    longestQueryNanos = 0;
    long longestLagNanos = 0;
    long began = System.nanoTime();
    long changed = began;
    try {
      orders.updateOne(Filters.eq(probe), Updates.set("zip", "CH-8000"));
      while (!hasColumn("type = 'text' AND type_note NOT LIKE '%phase%'")) {
        longestLagNanos = Math.max(longestLagNanos, lagNanos());
        changed = hasColumn("type = 'text'") ? changed : System.nanoTime();
        requireTime(began);
      }
    } finally {
      isDone.set(true);
      application.join();
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    report.head(
        List.of(
            "%,d rows, %.0f updates a second".formatted(rows, updates.lastRevision() / seconds)));
    report.bar(Bar.atMost("longest lag", longestLagNanos / 1e9, 5, " s"));
    report.bar(Bar.atMost("longest query", longestQueryNanos / 1e9, 1, " s"));
    report.bar(Bar.withoutGoal("until the column has its new type", (changed - began) / 1e9, " s"));
    report.bar(Bar.withoutGoal("until all rows are tidy", seconds, " s"));
    report.bar(
        Bar.mustBeZero(
            "rows that lack the value",
            target.number(
                "SELECT count(*) FROM %s WHERE zip IS NULL OR _mismatches IS NOT NULL"
                    .formatted(TABLE))));
  }

  private boolean hasColumn(String condition) throws SQLException {
    return target.number(
            "SELECT count(*) FROM %s.millrace_columns WHERE field_path = 'zip' AND %s"
                .formatted(DATABASE, condition))
        > 0;
  }

  /** Changes a document, and queries the table until its row has the change. */
  private long lagNanos() throws Exception {
    long began = System.nanoTime();
    orders.updateOne(Filters.eq(probe), Updates.set("probe", ++probes));
    String query = "SELECT probe FROM %s WHERE id = '%s'".formatted(TABLE, probe.toHexString());
    for (long found = 0; found != probes; ) {
      requireTime(began);
      Thread.sleep(POLL_INTERVAL);
      long asked = System.nanoTime();
      found = target.number(query);
      longestQueryNanos = Math.max(longestQueryNanos, System.nanoTime() - asked);
    }
    return System.nanoTime() - began;
  }

  private static void requireTime(long beganNanos) throws IOException {
    if (System.nanoTime() - beganNanos > DEADLINE.toNanos()) {
      throw new IOException("the table has not followed within an hour");
    }
  }
}
