package dev.millrace.bench.postgres;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Projections;
import com.mongodb.client.model.Sorts;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.Updates;
import dev.millrace.bench.report.Report;
import dev.millrace.bench.rounds.Rounds;
import dev.millrace.bench.setup.MeasuredMongo;
import dev.millrace.lab.MongoServers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.bson.Document;
import org.bson.types.ObjectId;

/**
 * A database with one collection, {@code orders}. Its documents have about 1 KB, one shape and only
 * common types, so that other loaders need no settings for them.
 */
record OrdersDatabase(String name, String uri, long count) {
  /** Enough that each partition of a topic gets one, whose arrival shows the end of a backlog. */
  static final int LAST_INSERTS = 64;

  private static final int BATCH = 5_000;
  private static final int CHANGES_IN_A_TURN = 500;

  static OrdersDatabase fill(MongoServers mongo, String name, long count) {
    Rounds.say("writing %s documents".formatted(Report.thousands((double) count)));
    MongoCollection<Document> orders = mongo.client().getDatabase(name).getCollection("orders");
    Generator generator = new Generator();
    for (long first = 0; first < count; first += BATCH) {
      orders.insertMany(
          LongStream.range(first, Math.min(count, first + BATCH))
              .mapToObj(generator::order)
              .toList());
    }
    MeasuredMongo.settle(mongo);
    return new OrdersDatabase(name, mongo.uri(name), count);
  }

  MongoCollection<Document> orders(MongoServers mongo) {
    return mongo.client().getDatabase(name).getCollection("orders");
  }

  /** The size of all orders as uncompressed BSON. */
  long bsonBytes(MongoServers mongo) {
    Document sum = Document.parse("{$group: {_id: null, bytes: {$sum: {$bsonSize: '$$ROOT'}}}}");
    return Objects.requireNonNull(orders(mongo).aggregate(List.of(sum)).first())
        .get("bytes", Number.class)
        .longValue();
  }

  /**
   * Updates the oldest orders and inserts as many new ones, in turns. The last change is an insert.
   */
  void updateAndInsert(MongoServers mongo, long updates) {
    MongoCollection<Document> orders = orders(mongo);
    List<ObjectId> ids = oldestIds(orders, updates);
    long existing = orders.estimatedDocumentCount();
    Generator generator = new Generator();
    for (int from = 0; from < ids.size(); from += CHANGES_IN_A_TURN) {
      int to = Math.min(ids.size(), from + CHANGES_IN_A_TURN);
      orders.updateMany(Filters.in("_id", ids.subList(from, to)), Updates.inc("revision", 1));
      orders.insertMany(
          LongStream.range(existing + from, existing + to).mapToObj(generator::order).toList());
    }
  }

  /**
   * Updates orders at random, each once, and then inserts {@link #LAST_INSERTS} new ones.
   *
   * @return the number of changes
   */
  long updateScattered(MongoServers mongo, long updates, Random random) {
    MongoCollection<Document> orders = orders(mongo);
    List<ObjectId> ids = oldestIds(orders, count);
    Collections.shuffle(ids, random);
    for (int from = 0; from < updates; from += BATCH) {
      // One statement for each order, because MongoDB would sort the ids of an updateMany.
      orders.bulkWrite(
          ids.subList(from, (int) Math.min(updates, from + BATCH)).stream()
              .map(id -> new UpdateOneModel<Document>(Filters.eq(id), Updates.inc("revision", 1)))
              .toList());
    }
    long existing = orders.estimatedDocumentCount();
    orders.insertMany(
        LongStream.range(existing, existing + LAST_INSERTS)
            .mapToObj(new Generator()::order)
            .toList());
    return updates + LAST_INSERTS;
  }

  private static List<ObjectId> oldestIds(MongoCollection<Document> orders, long limit) {
    return orders
        .find()
        .projection(Projections.include("_id"))
        .sort(Sorts.ascending("_id"))
        .limit(Math.toIntExact(limit))
        .map(order -> order.getObjectId("_id"))
        .into(new ArrayList<>());
  }

  private static final class Generator {
    private static final List<String> LETTERS = List.of("etaoinshrdlu".split(""));
    private static final List<String> STATUSES = List.of("new", "paid", "sent");
    private static final Instant FIRST_ORDER = Instant.parse("2026-01-01T00:00:00Z");

    private final Random random = new Random(1);
    private final List<String> vocabulary =
        Stream.generate(() -> draw(LETTERS, random.nextInt(3, 10), "")).limit(5_000).toList();

    Document order(long number) {
      return new Document("_id", new ObjectId())
          .append("number", Math.toIntExact(number))
          .append("revision", 0)
          .append("customer", new ObjectId())
          .append("status", draw(STATUSES, 1, ""))
          .append("total", amountBelow(500))
          .append("createdAt", FIRST_ORDER.plusSeconds(number))
          .append("note", words(25))
          .append("address", address())
          .append("items", Stream.generate(this::item).limit(random.nextInt(2, 11)).toList());
    }

    private Document address() {
      return new Document("street", words(3))
          .append("city", words(1))
          .append("zip", Integer.toString(random.nextInt(10_000, 100_000)));
    }

    private Document item() {
      return new Document("sku", new ObjectId())
          .append("name", words(5))
          .append("qty", random.nextInt(1, 6))
          .append("price", amountBelow(90));
    }

    private double amountBelow(int limit) {
      return random.nextInt(limit * 100) / 100.0;
    }

    private String words(int count) {
      return draw(vocabulary, count, " ");
    }

    private String draw(List<String> from, int count, String separator) {
      return random
          .ints(count, 0, from.size())
          .mapToObj(from::get)
          .collect(Collectors.joining(separator));
    }
  }
}
