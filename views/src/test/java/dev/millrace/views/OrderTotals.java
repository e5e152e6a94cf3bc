package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.testing.Origin;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.query.ViewRules;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;

/** A collection of orders with a view {@code v}, and what its changes cost MongoDB. */
abstract class OrderTotals {
  static final String TOTAL = "{$group: {_id: null, sum: {$sum: '$v'}, mean: {$avg: '$v'}}}";

  final Origin origin = new Origin(Lab.mongo(), Lab.freshName("differences"));
  final MongoDatabase database = origin.database();
  final MongoCollection<BsonDocument> orders = database.getCollection("orders", BsonDocument.class);

  @AfterEach
  void dropDatabase() {
    origin.close();
  }

  void insert(int from, int to, IntFunction<String> fields) {
    orders.insertMany(
        IntStream.range(from, to)
            .mapToObj(i -> BsonDocument.parse("{_id: %d, %s}".formatted(i, fields.apply(i))))
            .toList());
  }

  ViewTables follow(String stages, ViewRules rules) {
    database.createView("v", "orders", Bson.stages(BsonArray.parse("[" + stages + "]")));
    return new ViewTables(database, List.of("v"), rules);
  }

  /** Changes one order, and returns how many documents or index keys MongoDB has read for that. */
  long costOfChange(int id, ViewTables tables) {
    tables.catchUp();
    orders.updateOne(Filters.eq(id), Updates.inc("v", 1));
    return costOfCatchingUp(tables);
  }

  long costOfCatchingUp(ViewTables tables) {
    return profiled(tables::catchUp, tables).stream()
        .filter(it -> "orders".equals(collectionOf(it)))
        .mapToLong(OrderTotals::examined)
        .sum();
  }

  /**
   * Returns the profiler's entries for the queries of some work, after which the tables must be
   * right.
   */
  List<Document> profiled(Runnable work, ViewTables tables) {
    database.getCollection("system.profile").drop();
    database.runCommand(BsonDocument.parse("{profile: 2}"));
    work.run();
    database.runCommand(BsonDocument.parse("{profile: 0}"));
    assertThat(tables.difference()).isEmpty();

    return database
        .getCollection("system.profile")
        .find(
            Filters.or(
                Filters.exists("command.aggregate"),
                Filters.exists("originatingCommand.aggregate")))
        .into(new ArrayList<>())
        .stream()
        .filter(it -> !it.toJson().contains("$changeStream"))
        .toList();
  }

  private static Object collectionOf(Document entry) {
    return entry.get("originatingCommand", entry.get("command", Document.class)).get("aggregate");
  }

  static long examined(Document entry) {
    return Math.max(entry.getInteger("docsExamined", 0), entry.getInteger("keysExamined", 0));
  }
}
