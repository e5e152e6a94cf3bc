package dev.millrace.bench.views;

import dev.millrace.bench.process.Cost;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.report.Results;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** The part of {@link ViewsBench} for a view with one total over all orders. */
record TotalsBench(
    MongoServers mongo, PostgresServer postgres, Rounds rounds, Results results, Report report) {
  private static final String VIEW = "total";
  private static final String FEW = "few_orders";
  private static final String MANY = "many_orders";
  private static final String WHOLE = "whole-total";
  private static final Duration BETWEEN_ORDERS = Duration.ofMillis(100);

  void run(int orders, int sizeFactor, int changes) throws Exception {
    BusyShop few = shop(FEW, orders);
    BusyShop many = shop(MANY, sizeFactor * orders);
    MeasuredMongo.settle(mongo);
    try (FollowedViews ofFew = new FollowedViews(mongo, postgres, FEW, List.of(VIEW));
        FollowedViews ofMany = new FollowedViews(mongo, postgres, MANY, List.of(VIEW))) {
      for (int round = 0; round <= rounds.rounds(); round++) {
        double[] withFew = new double[changes];
        double[] withMany = new double[changes];
        for (int i = 0; i < changes; i++) {
          withFew[i] = secondsOfOneOrder(few, ofFew);
          withMany[i] = secondsOfOneOrder(many, ofMany);
        }
        note(FEW, round, Results.median(withFew));
        note(MANY, round, Results.median(withMany));
        note(WHOLE, round, secondsOfWholeView(many));
      }
      ofFew.verify();
      ofMany.verify();
    }
    report.timeBar(
        "delay of a total over %,d orders ÷ one run of its view".formatted(sizeFactor * orders),
        MANY,
        WHOLE,
        0.05);
    report.timeBar("that delay ÷ the delay with %,d orders".formatted(orders), MANY, FEW, 2);
  }

  private BusyShop shop(String name, int orders) {
    Rounds.say("writing %,d orders".formatted(orders));
    BusyShop shop = new BusyShop(mongo.client().getDatabase(name), orders);
    shop.createView(VIEW, "{$group: {_id: null, revenue: {$sum: '$total'}, orders: {$sum: 1}}}");
    return shop;
  }

  /** Round 0 warms up. */
  private void note(String name, int round, double seconds) throws IOException {
    if (round > 0) {
      rounds.add(name, round, new Cost(seconds, 0).toRun(1), results);
    }
  }

  private static double secondsOfOneOrder(BusyShop shop, FollowedViews tables)
      throws IOException, SQLException {
    LockSupport.parkNanos(BETWEEN_ORDERS.toNanos());
    long start = System.nanoTime();
    shop.placeOrder();
    tables.await("SELECT orders FROM " + VIEW, shop.count());
    return (System.nanoTime() - start) / 1e9;
  }

  private static double secondsOfWholeView(BusyShop shop) {
    long start = System.nanoTime();
    shop.database().getCollection(VIEW).find().forEach(row -> {});
    return (System.nanoTime() - start) / 1e9;
  }
}
