package dev.millrace.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.harness.Relay;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.Lab;
import dev.millrace.lab.S3Server;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A signal also runs the shutdown hooks of Iceberg's library, so this needs a real process. */
@NeedsServers
@GuardsData
class IcebergStopTest {
  @Test
  void aSignalLetsThePipelineCommitOnceMore(@TempDir Path folder) throws Exception {
    String database = Lab.freshName("stop");
    Path file =
        Files.writeString(
            folder.resolve("millrace.yaml"),
            """
            http: {port: 0}
            pipelines:
              - name: shop
                source: {uri: "${SOURCE}"}
                sink: {type: iceberg, warehouse: "${FOLDER}/lake", index_folder: "${FOLDER}/index", commit_interval: 1h}
                snapshot: never
                limits: {stop_within: 100s}
            """);
    Map<String, String> variables =
        Map.of("SOURCE", Lab.mongo().uri(database), "FOLDER", folder.toString());
    try (Relay relay = new Relay(folder, "stopped", variables, "run", file.toString())) {
      relay.run();
      Lab.mongo()
          .client()
          .getDatabase(database)
          .getCollection("orders")
          .insertOne(new Document("large", "x".repeat(3 << 20)));
      // A large row goes to a file at once, long before its commit.
      relay.until("written", true, () -> hasOrders(folder.resolve("lake/shop")));
      relay.terminate();
      assertThat(relay.said()).doesNotContain("stopped before the target confirmed");
    }
    try (IcebergImage lake = IcebergImage.in(folder.resolve("lake"))) {
      assertThat(Comparison.compare(Lab.mongo().client(), database, lake.read()).missing())
          .isZero();
    }
  }

  /** The library uploads the parts of a large file on threads of its own. */
  @Test
  void aSignalLetsThePipelineCompleteAnUploadInParts(@TempDir Path folder) throws Exception {
    String database = Lab.freshName("stop");
    try (S3Server s3 = S3Server.start()) {
      Document catalog =
          new Document(s3.icebergProperties())
              .append("uri", "jdbc:sqlite:" + folder.resolve("catalog.db"))
              .append("s3.multipart.part-size-bytes", 5 << 20)
              .append("s3.multipart.threshold", 1);
      Path file =
          Files.writeString(
              folder.resolve("millrace.yaml"),
              """
              http: {port: 0}
              pipelines:
                - name: shop
                  source: {uri: "%s"}
                  sink: {type: iceberg, warehouse: "%s", catalog: %s, index_folder: "%s", commit_interval: 1h}
                  snapshot: never
                  limits: {stop_within: 100s}
              """
                  .formatted(
                      Lab.mongo().uri(database),
                      S3Server.BUCKET,
                      catalog.toJson(),
                      folder.resolve("index")));
      try (Relay relay =
          new Relay(
              folder,
              "stopped",
              Map.of("AWS_EC2_METADATA_DISABLED", "true"),
              "run",
              file.toString())) {
        relay.run();
        byte[] noise = new byte[4 << 20];
        new SplittableRandom(1).nextBytes(noise);
        Lab.mongo()
            .client()
            .getDatabase(database)
            .getCollection("orders")
            .insertOne(new Document("large", noise));
        relay.until("written", true, () -> metadataOfOrders(folder).contains("/00001-"));
        relay.terminate();
        assertThat(metadataOfOrders(folder)).as(relay.said()).contains("/00002-");
      }
    }
  }

  /** Its name has the table's version: 0 when it is created, 1 with columns, and 2 with rows. */
  private static String metadataOfOrders(Path folder) throws SQLException {
    try (Connection catalog =
            DriverManager.getConnection(
                "jdbc:sqlite:" + folder.resolve("catalog.db") + "?busy_timeout=60000");
        Statement query = catalog.createStatement();
        ResultSet row =
            query.executeQuery(
                "SELECT metadata_location FROM iceberg_tables WHERE table_name = 'orders'")) {
      return row.next() ? row.getString(1) : "";
    }
  }

  private static boolean hasOrders(Path namespace) throws IOException {
    try (Stream<Path> tables = Files.list(namespace)) {
      return tables.anyMatch(it -> it.getFileName().toString().startsWith("orders"));
    }
  }
}
