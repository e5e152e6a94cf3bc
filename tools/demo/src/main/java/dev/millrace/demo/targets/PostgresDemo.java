package dev.millrace.demo.targets;

import dev.millrace.lab.DemoPlace;
import dev.millrace.lab.DemoTarget;
import dev.millrace.lab.DemoTargetType;
import dev.millrace.lab.PostgresImage;
import dev.millrace.lab.PostgresServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.settings.Secret;
import dev.millrace.targets.postgres.TemporarySchema;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** Provides a temporary PostgreSQL schema as the demo's target. */
public final class PostgresDemo implements DemoTargetType {
  @Override
  public String name() {
    return "postgres";
  }

  @Override
  public Optional<AddressOption> address() {
    return Optional.of(
        new AddressOption(
            "--postgres-url",
            "URL",
            "With --sink postgres: write to this database, in a new schema that is dropped at the end. Default: start a temporary one."));
  }

  @Override
  public boolean canStoreRest() {
    return true;
  }

  @Override
  public DemoTarget start(DemoPlace place) {
    PostgresServer server = PostgresServer.builder().binary(place.binaries().postgres()).start();
    // This server has no TLS, so the URL must overrule a PGSSLMODE that is meant for others.
    String url = server.uri() + "?sslmode=disable";
    return new Schema(
        url, TemporarySchema.of(new Secret(url), place.name()), ShopTables.settings(place), server);
  }

  @Override
  public DemoTarget use(String url, DemoPlace place) {
    TemporarySchema schema = TemporarySchema.of(new Secret(url), place.name());
    schema.demandServer();
    return new Schema(url, schema, ShopTables.settings(place), schema::drop);
  }

  private record Schema(String address, TemporarySchema schema, String settings, AutoCloseable end)
      implements DemoTarget {
    @Override
    public String title() {
      return "PostgreSQL schema " + schema.name();
    }

    @Override
    public String variable() {
      return "POSTGRES_URL";
    }

    @Override
    public boolean isAudited() {
      return true;
    }

    @Override
    public String configured(String reference) {
      return "{type: postgres, url: \"%s\", schema: %s%s}"
          .formatted(reference, schema.name(), settings);
    }

    @Override
    public Optional<String> example() throws SQLException {
      try (Connection connection = schema.connect()) {
        connection.setSchema(schema.name());
        return ShopTables.bestSellers(connection);
      }
    }

    @Override
    public Optional<DemoTarget> forViews() {
      return Optional.of(new Schema(address, schema, "", end));
    }

    @Override
    public SinkImage read() throws SQLException {
      try (Connection connection = schema.connect()) {
        return PostgresImage.read(connection, schema.name());
      }
    }
  }
}
