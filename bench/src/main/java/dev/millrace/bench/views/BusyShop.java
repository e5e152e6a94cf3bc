package dev.millrace.bench.views;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonValue;
import org.bson.Document;

/** A database of numbered orders, a thousand a day, with their customers and products. */
final class BusyShop {
  static final String ORDERS = "orders";

  private static final int CUSTOMERS = 5_000;
  private static final int PRODUCTS = 499;
  private static final int SHOPS = 19;
  private static final int RECENT_ORDERS = 1_000;
  private static final long MILLIS_BETWEEN_ORDERS = 86_400;
  private static final Instant OPENED = Instant.parse("2020-01-01T00:00:00Z");
  private static final List<String> STATES = List.of("paid", "shipped", "open");
  private static final String NOTE = "Leave it at the door. ".repeat(8);
  private static final int BATCH = 10_000;

  private final MongoDatabase database;
  private final MongoCollection<Document> orders;
  private final Random random = new Random(1);
  private int count;

  /**
   * Fills the database. Order 0 is so large that its customer, product and shop lead every list.
   */
  BusyShop(MongoDatabase database, int size) {
    this.database = database;
    this.orders = database.getCollection(ORDERS).withWriteConcern(WriteConcern.W1);
    fill(
        "customers",
        CUSTOMERS,
        i -> new Document("name", "customer " + i).append("country", i % 30));
    fill(
        "products", PRODUCTS, i -> new Document("name", "product " + i).append("category", i % 12));
    fill(ORDERS, size, BusyShop::order);
    orders.updateOne(Filters.eq(0), Updates.set("total", 1_000_000_000));
    count = size;
  }

  private void fill(String collection, int size, IntFunction<Document> fields) {
    IntStream.range(0, Math.ceilDiv(size, BATCH))
        .parallel()
        .forEach(batch ->
            database
                .getCollection(collection)
                .insertMany(
                    IntStream.range(batch * BATCH, Math.min(size, (batch + 1) * BATCH))
                        .mapToObj(i -> fields.apply(i).append("_id", i))
                        .toList()));
  }

  private static Document order(int number) {
    return new Document("_id", number)
        .append("at", OPENED.plusMillis(number * MILLIS_BETWEEN_ORDERS))
        .append("customer", number % CUSTOMERS)
        .append("product", number % PRODUCTS)
        .append("shop", number % SHOPS)
        .append("status", STATES.get(number % STATES.size()))
        .append("total", 1 + number % 97)
        .append("note", NOTE);
  }

  MongoDatabase database() {
    return database;
  }

  int count() {
    return count;
  }

  void createView(String name, String stages) {
    database.createView(
        name,
        ORDERS,
        BsonArray.parse("[" + stages + "]").stream().map(BsonValue::asDocument).toList());
  }

  void placeOrder() {
    orders.insertOne(order(count++));
  }

  /** Places a paid order of the leading customer, product and shop, and returns its number. */
  int placeMarker() {
    orders.insertOne(
        order(count)
            .append("customer", 0)
            .append("product", 0)
            .append("shop", 0)
            .append("status", "paid"));
    return count++;
  }

  /**
   * Half of the writes are new orders. Nine of ten others change a recent one, or any if {@code
   * scatters}, but no marker.
   */
  void write(boolean scatters) {
    if (random.nextBoolean()) {
      placeOrder();
      return;
    }
    int among = random.nextInt(10) == 0 || scatters ? count : Math.min(count, RECENT_ORDERS);
    orders.updateOne(
        Filters.and(Filters.eq(count - 1 - random.nextInt(among)), Filters.ne("customer", 0)),
        Updates.combine(
            Updates.set("status", STATES.get(random.nextInt(STATES.size()))),
            Updates.inc("total", 1)));
  }
}
