package dev.millrace.demo.targets;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import dev.millrace.lab.DemoPlace;
import dev.millrace.lab.DemoTarget;
import dev.millrace.lab.DemoTargetType;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.SinkImage;
import java.util.Optional;

/** Provides a temporary MongoDB database, named like the source's, as the demo's target. */
public final class MongoDemo implements DemoTargetType {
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
        MongoServers.builder().binary(place.binaries().mongod()).nodes(place.nodes()).start();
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
    public SinkImage read() {
      try (MongoClient client = MongoClients.create(address)) {
        return MongoImage.read(client, name, name);
      }
    }
  }
}
