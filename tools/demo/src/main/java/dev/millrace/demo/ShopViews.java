package dev.millrace.demo;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Indexes;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/** The shop's views: each order with its customer's name and city, and the revenue of each day. */
final class ShopViews {
  private static final String WITH_CUSTOMER = "orders_with_customer";
  private static final String BY_DAY = "revenue_by_day";
  static final List<String> NAMES = List.of(WITH_CUSTOMER, BY_DAY);

  private static final String ORDERS = "orders";
  private static final String JOIN =
      "{$lookup: {from: 'customers', localField: 'customer_id', foreignField: '_id', as: 'buyer'}}";
  private static final String FIELDS =
      "{$project: {customer: {$first: '$buyer.name'}, city: {$first: '$buyer.address.city'}, status: 1, total: 1}}";

  private static final String GROUP =
      "{$group: {_id: {$dateTrunc: {date: '$placed_at', unit: 'day'}}, orders: {$sum: 1}, revenue: {$sum: '$total'}}}";

  private ShopViews() {}

  static void create(MongoDatabase shop, boolean isSharded) {
    // Millrace uses it to find the orders of a customer who moves.
    shop.getCollection(ORDERS).createIndex(Indexes.ascending("customer_id"));
    shop.createView(
        WITH_CUSTOMER, ORDERS, Stream.of(JOIN, FIELDS).map(BsonDocument::parse).toList());
    shop.getCollection(ORDERS).createIndex(Indexes.ascending("placed_at"));
    shop.createView(BY_DAY, ORDERS, List.of(BsonDocument.parse(GROUP)));
    if (isSharded) {
      // On shards, only a pre-image tells Millrace the day of a deleted order.
      shop.runCommand(
          BsonDocument.parse(
              "{collMod: '%s', changeStreamPreAndPostImages: {enabled: true}}".formatted(ORDERS)));
    }
  }
}
