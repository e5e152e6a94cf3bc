package dev.millrace.bench.views;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Indexes;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.Document;

/**
 * A database with a thousand orders a day, a view of each day's revenue, and one of the best days.
 */
record DailyShop(MongoDatabase database, int days) {
  static final String BY_DAY = "revenue_by_day";
  static final String BEST_DAYS = "best_days";
  static final int ORDERS_PER_DAY = 1_000;

  private static final String ORDERS = "orders";
  private static final Instant LAST_DAY = Instant.parse("2026-01-01T00:00:00Z");
  private static final String NOTE = "Leave it at the door. ".repeat(8);

  /** Each order has the total 1, so a day's revenue is the number of its orders. */
  void fill() {
    for (int day = days - 1; day >= 0; day--) {
      Instant start = LAST_DAY.minus(Duration.ofDays(day));
      database
          .getCollection(ORDERS)
          .insertMany(
              IntStream.range(0, ORDERS_PER_DAY)
                  .mapToObj(i -> order(start.plusSeconds(86L * i)))
                  .toList());
    }
    database.getCollection(ORDERS).createIndex(Indexes.ascending("placed_at"));
    database.createView(
        BY_DAY,
        ORDERS,
        List.of(
            Document.parse(
                "{$group: {_id: {$dateToString: {date: '$placed_at', format: '%Y-%m-%d'}}, revenue: {$sum: '$total'}}}")));
    // $first keeps this view from being kept by differences.
    database.createView(
        BEST_DAYS,
        ORDERS,
        List.of(
            Document.parse(
                "{$group: {_id: {$dateToString: {date: '$placed_at', format: '%Y-%m-%d'}}, revenue: {$sum: '$total'}, opened: {$first: '$placed_at'}}}"),
            Document.parse("{$sort: {revenue: -1}}"),
            Document.parse("{$limit: 10}")));
  }

  private static Document order(Instant placed) {
    return new Document("placed_at", placed).append("total", 1).append("note", NOTE);
  }

  /** The id of the row that {@link #placeOrder} changes. */
  static String today() {
    return LAST_DAY.atOffset(ZoneOffset.UTC).toLocalDate().toString();
  }

  void placeOrder() {
    database.getCollection(ORDERS).insertOne(order(LAST_DAY.plus(Duration.ofHours(23))));
  }

  long revenueOfToday() {
    return database.getCollection(ORDERS).countDocuments(Filters.gte("placed_at", LAST_DAY));
  }

  double secondsOfWholeView() {
    long start = System.nanoTime();
    database.getCollection(BY_DAY).find().forEach(row -> {});
    return (System.nanoTime() - start) / 1e9;
  }

  /** Lets MongoDB record each request of Millrace that reads the orders. */
  void beginProfile() {
    database.runCommand(
        new Document("profile", 1)
            .append(
                "filter",
                new Document("appName", "millrace")
                    .append("ns", database.getName() + "." + ORDERS)));
  }

  /** The time that MongoDB has worked for the recorded requests. */
  double profiledSeconds() {
    return database.getCollection("system.profile").find().into(new ArrayList<>()).stream()
            .mapToLong(it -> it.get("millis", 0).longValue())
            .sum()
        / 1e3;
  }
}
