package dev.millrace.bench.views;

import com.mongodb.client.model.Indexes;
import java.util.List;
import java.util.Map;

/**
 * Twenty usual views of a {@link BusyShop}. Each row has the number of its newest order in {@code
 * newest}, and each view shows every marker, so a table itself tells how old it is.
 */
final class DashboardViews {
  private static final String PAID = "{$match: {status: 'paid'}}, ";
  private static final String TOP_TEN = ", {$sort: {revenue: -1, _id: 1}}, {$limit: 10}";
  private static final String ROW =
      "{$project: {at: 1, status: 1, total: 1, name: '$joined.name', newest: '$_id'}}";

  static final Map<String, String> STAGES =
      Map.ofEntries(
          Map.entry("total", sumsBy("null")),
          Map.entry("total_paid", PAID + sumsBy("null")),
          Map.entry(
              "order_sizes",
              "{$group: {_id: null, mean: {$avg: '$total'}, low: {$min: '$total'}, high: {$max: '$total'}, newest: {$max: '$_id'}}}"),
          Map.entry("by_status", sumsBy("'$status'")),
          Map.entry("by_shop", sumsBy("'$shop'")),
          Map.entry("by_shop_and_status", sumsBy("{shop: '$shop', status: '$status'}")),
          Map.entry("by_customer", sumsBy("'$customer'")),
          Map.entry("by_product", sumsBy("'$product'")),
          Map.entry("by_hour", sumsBy(period("hour"))),
          Map.entry("by_day", sumsBy(period("day"))),
          Map.entry("by_month", sumsBy(period("month"))),
          Map.entry("paid_by_day", PAID + sumsBy(period("day"))),
          Map.entry("by_day_and_shop", sumsBy("{day: %s, shop: '$shop'}".formatted(period("day")))),
          Map.entry("top_shops", PAID + sumsBy("'$shop'") + TOP_TEN),
          Map.entry(
              "top_products", sumsBy("'$product'") + TOP_TEN + ", " + join("products", "_id")),
          Map.entry("top_customers", sumsBy("'$customer'") + TOP_TEN),
          Map.entry(
              "by_category",
              sumsBy("'$product'")
                  + ", "
                  + join("products", "_id")
                  + ", {$group: {_id: '$joined.category', revenue: {$sum: '$revenue'}, newest: {$max: '$newest'}}}"),
          Map.entry("latest_orders", "{$sort: {_id: -1}}, {$limit: 20}, " + ROW),
          Map.entry("paid_orders", PAID + ROW),
          Map.entry("orders_with_customer", join("customers", "customer") + ", " + ROW));

  private DashboardViews() {}

  /** Creates the views, and indexes for their keys and joins. */
  static void createIn(BusyShop shop) {
    for (String fields :
        List.of("at", "customer", "product", "status at", "shop at", "shop status")) {
      shop.database()
          .getCollection(BusyShop.ORDERS)
          .createIndex(Indexes.ascending(fields.split(" ", -1)));
    }
    STAGES.forEach(shop::createView);
  }

  private static String sumsBy(String key) {
    return "{$group: {_id: %s, revenue: {$sum: '$total'}, orders: {$sum: 1}, newest: {$max: '$_id'}}}"
        .formatted(key);
  }

  private static String period(String unit) {
    return "{$dateTrunc: {date: '$at', unit: '%s'}}".formatted(unit);
  }

  private static String join(String collection, String field) {
    return "{$lookup: {from: '%s', localField: '%s', foreignField: '_id', as: 'joined'}}, {$unwind: '$joined'}"
        .formatted(collection, field);
  }
}
