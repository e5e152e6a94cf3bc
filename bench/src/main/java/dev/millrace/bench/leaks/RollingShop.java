package dev.millrace.bench.leaks;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.DeleteOneModel;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.InsertOneModel;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.Updates;
import java.util.List;
import java.util.Map;
import org.bson.Document;

/**
 * A database that keeps its size while its ids, join keys and groups are always new. So anything
 * that Millrace keeps for a deleted document adds up. Each document and each row of a view has the
 * field {@code round}.
 */
final class RollingShop {
  /** The documents in each collection. */
  static final int SIZE = 10;

  /** The views of {@code orders}, named after the way in which Millrace reads them. */
  static final Map<String, String> VIEWS =
      Map.of(
          "by_row",
          "{$lookup: {from: 'customers', localField: 'customer', foreignField: 'number', as: 'buyer'}}",
          "by_remembered_row",
          "{$unwind: '$parts'}",
          "by_group",
          "{$group: {_id: '$day', round: {$max: '$round'}, orders: {$sum: 1}, day: {$first: '$day'}}}",
          "by_differences",
          "{$group: {_id: '$day', round: {$max: '$round'}, sum: {$sum: '$round'}}}, {$sort: {_id: -1}}, {$limit: 5}",
          "whole",
          "{$sort: {round: -1}}, {$limit: 5}",
          "timed",
          "{$match: {$expr: {$lt: [{$toDate: '2020-01-01'}, '$$NOW']}}}");

  /** The views of {@code attachments}, which can be too large for Millrace to keep in memory. */
  static final Map<String, String> LARGE_VIEWS =
      Map.of(
          "large_by_row", "{$unwind: '$parts'}",
          "large_whole", "{$sort: {round: -1}}, {$limit: 100}, {$unwind: '$parts'}");

  private final MongoDatabase database;
  private final String attachment;
  private int round;

  RollingShop(MongoDatabase database, int attachmentBytes) {
    this.database = database;
    this.attachment = "x".repeat(attachmentBytes);
    while (round < SIZE) {
      advance();
    }
    VIEWS.forEach((name, stages) -> createView(name, "orders", stages));
    LARGE_VIEWS.forEach((name, stages) -> createView(name, "attachments", stages));
  }

  private void createView(String name, String on, String stages) {
    database.runCommand(
        Document.parse("{create: '%s', viewOn: '%s', pipeline: [%s]}".formatted(name, on, stages)));
  }

  int round() {
    return round;
  }

  /** Deletes, updates and inserts one document in each collection. */
  void advance() {
    round++;
    List<String> parts = List.of("first", "second");
    roll("attachments", new Document("content", attachment).append("parts", parts));
    roll("customers", new Document("number", round));
    roll("orders", new Document("customer", round).append("day", round).append("parts", parts));
  }

  private void roll(String collection, Document fields) {
    database
        .getCollection(collection)
        .bulkWrite(
            List.of(
                new DeleteOneModel<>(Filters.eq(round - SIZE)),
                new UpdateOneModel<>(Filters.eq(round - SIZE / 2), Updates.inc("round", 1)),
                new InsertOneModel<>(fields.append("_id", round).append("round", round))));
  }
}
