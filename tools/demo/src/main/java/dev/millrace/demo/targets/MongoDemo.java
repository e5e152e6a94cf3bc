package dev.millrace.demo.targets;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.millrace.lab.DemoPlace;
import dev.millrace.lab.DemoTarget;
import dev.millrace.lab.DemoTargetType;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.SinkImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bson.Document;
import org.bson.types.Decimal128;

/** Provides a temporary MongoDB database, named like the source's, as the demo's target. */
public final class MongoDemo implements DemoTargetType {
  private static final List<String> BEST_SELLERS =
      List.of(
          "{$match: {status: {$ne: 'unpaid'}}}",
          "{$unwind: '$items'}",
          "{$group: {_id: '$items.name', sold: {$sum: '$items.quantity'},\n    revenue: {$sum: {$multiply: ['$items.quantity', '$items.price']}}}}",
          "{$sort: {revenue: -1, _id: 1}}",
          "{$limit: %d}".formatted(BestSellers.SHOWN));

  @Override
  public String name() {
    return "mongodb";
  }

  @Override
  public Optional<AddressOption> address() {
    return Optional.of(
        new AddressOption(
            "--target-uri",
            "URI",
            "With --sink mongodb: write to this MongoDB, in new databases that are dropped at the end. Default: start a temporary one."));
  }

  @Override
  public DemoTarget start(DemoPlace place) {
    MongoServers servers =
        MongoServers.builder()
            .binary(place.binaries().mongod())
            .nodes(place.nodes())
            .quickElections()
            .start();
    place.startedMongo().accept(servers);
    return new Database(servers.uri(), place.name(), servers);
  }

  @Override
  public DemoTarget use(String uri, DemoPlace place) {
    return new Database(uri, place.name(), () -> drop(uri, place.name()));
  }

  private static void drop(String uri, String database) {
    try (MongoClient client = MongoClients.create(uri)) {
      client.getDatabase(database).drop();
      client.getDatabase(own(database)).drop();
    }
  }

  private static String own(String database) {
    return database + "_millrace";
  }

  private record Database(String address, String name, AutoCloseable end) implements DemoTarget {
    @Override
    public String title() {
      return "database %s of another MongoDB".formatted(name);
    }

    @Override
    public String variable() {
      return "TARGET_URI";
    }

    @Override
    public boolean isAudited() {
      return true;
    }

    @Override
    public String configured(String reference) {
      return "{type: mongodb, uri: \"%s\", database: %s}".formatted(reference, own(name));
    }

    @Override
    public Optional<String> example() {
      try (MongoClient client = MongoClients.create(address)) {
        List<BestSellers.Row> rows =
            client
                .getDatabase(name)
                .getCollection(BestSellers.ORDERS)
                .aggregate(BEST_SELLERS.stream().map(Document::parse).toList())
                .map(it ->
                    new BestSellers.Row(
                        it.getString("_id"),
                        it.get("sold", Number.class).longValue(),
                        it.get("revenue", Decimal128.class).bigDecimalValue()))
                .into(new ArrayList<>());
        return BestSellers.text(
            "db.orders.aggregate([\n  %s])".formatted(String.join(",\n  ", BEST_SELLERS)), rows);
      }
    }

    @Override
    public SinkImage read() {
      try (MongoClient client = MongoClients.create(address)) {
        return MongoImage.read(client, name, name);
      }
    }
  }
}
