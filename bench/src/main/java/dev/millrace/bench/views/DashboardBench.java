package dev.millrace.bench.views;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Projections;
import dev.millrace.bench.report.Bar;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.bson.Document;

/** The part of {@link ViewsBench} for the {@link DashboardViews} under constant writes. */
final class DashboardBench {
  private static final String DATABASE = "dashboard";
  private static final String PROFILE = "system.profile";
  private static final long PROFILE_BYTES = 4L << 30;
  private static final int MARKERS_PER_SECOND = 4;
  private static final Duration AGE_POLL = Duration.ofMillis(100);
  private static final List<String> VIEWS =
      DashboardViews.STAGES.keySet().stream().sorted().toList();

  private final MongoServers mongo;
  private final PostgresServer postgres;
  private final Report report;
  private final boolean scatters;

  /** When the write of each marker began, by its number. */
  private final NavigableMap<Long, Long> markerNanos = new ConcurrentSkipListMap<>();

  DashboardBench(MongoServers mongo, PostgresServer postgres, Report report, boolean scatters) {
    this.scatters = scatters;
    this.mongo = mongo;
    this.postgres = postgres;
    this.report = report;
  }

  void run(int orders, long rate, Duration duration) throws Exception {
    Rounds.say("writing %,d orders, and copying %d views".formatted(orders, VIEWS.size()));
    BusyShop shop = new BusyShop(mongo.client().getDatabase(DATABASE), orders);
    DashboardViews.createIn(shop);
    MeasuredMongo.settle(mongo);
    try (FollowedViews tables = new FollowedViews(mongo, postgres, DATABASE, VIEWS)) {
      for (String view : VIEWS) {
        tables.execute("CREATE INDEX ON %s (newest)".formatted(view));
      }
      catchUp(shop, tables);
      Rounds.say("warming up");
      write(shop, rate, duration.dividedBy(4));
      catchUp(shop, tables);
      measure(shop, tables, rate, duration);
      catchUp(shop, tables);
      tables.verify();
    }
  }

  private void measure(BusyShop shop, FollowedViews tables, long rate, Duration duration)
      throws IOException, SQLException {
    Rounds.say("%d writes a second".formatted(rate));
    MongoDatabase database = shop.database();
    database.createCollection(
        PROFILE, new CreateCollectionOptions().capped(true).sizeInBytes(PROFILE_BYTES));
    database.runCommand(
        new Document("profile", 1).append("filter", new Document("appName", "millrace")));
    long start = System.nanoTime();
    CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> write(shop, rate, duration));
    Map<String, Double> ages = new TreeMap<>();
    while (!writes.isDone()) {
      for (String view : VIEWS) {
        ages.merge(view, ageSeconds(tables, view), Math::max);
      }
      LockSupport.parkNanos(AGE_POLL.toNanos());
    }
    writes.join();
    database.runCommand(new Document("profile", 0));
    double elapsed = (System.nanoTime() - start) / 1e9;
    double worked = profiledSeconds(database);

    ages.forEach((view, age) -> Rounds.say("%s was at most %.1f s old".formatted(view, age)));
    report.bar(
        Bar.atMost(
                "share of time in which MongoDB works for %d views".formatted(VIEWS.size()),
                worked / elapsed,
                0.25,
                " ×")
            .comparing(worked, elapsed, " s"));
    report.bar(Bar.atMost("the oldest of those tables", Collections.max(ages.values()), 5, " s"));
    report.bar(
        Bar.atLeast("their writes", rate * duration.toSeconds() / elapsed, 0.95 * rate, "/s"));
  }

  private void write(BusyShop shop, long rate, Duration duration) {
    long start = System.nanoTime();
    for (long i = 0; i < rate * duration.toSeconds(); i++) {
      LockSupport.parkNanos(start + TimeUnit.SECONDS.toNanos(i) / rate - System.nanoTime());
      if (i % Math.ceilDiv(rate, MARKERS_PER_SECOND) == 0) {
        long began = System.nanoTime();
        markerNanos.put((long) shop.placeMarker(), began);
      } else {
        shop.write(scatters);
      }
    }
  }

  /** The time since the oldest marker that the table lacks. */
  private double ageSeconds(FollowedViews tables, String view) throws IOException, SQLException {
    Map.Entry<Long, Long> lacking = markerNanos.higherEntry(tables.number(newestIn(view)));
    return lacking == null ? 0 : (System.nanoTime() - lacking.getValue()) / 1e9;
  }

  private static void catchUp(BusyShop shop, FollowedViews tables)
      throws IOException, SQLException {
    int marker = shop.placeMarker();
    for (String view : VIEWS) {
      tables.await(newestIn(view), marker);
    }
  }

  private static String newestIn(String view) {
    return "SELECT max(newest) FROM " + view;
  }

  /** Leaves out the polls of the change stream, which mostly wait. */
  private static double profiledSeconds(MongoDatabase database) throws IOException {
    double millis = 0;
    for (Document request :
        database
            .getCollection(PROFILE)
            .find()
            .projection(Projections.include("millis", "originatingCommand"))) {
      if (!request.toJson().contains("$changeStream")) {
        // The profiler rounds down to whole milliseconds.
        millis += request.get("millis", Number.class).doubleValue() + 0.5;
      }
    }
    if (millis == 0) {
      throw new IOException("MongoDB's profile has no query of Millrace");
    }
    return millis / 1e3;
  }
}
