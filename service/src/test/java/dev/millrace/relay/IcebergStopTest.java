package dev.millrace.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.demo.targets.IcebergImage;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A signal also runs the shutdown hooks of Iceberg's library, so this needs a real process. */
@NeedsServers
@SystemTest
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

  private static boolean hasOrders(Path namespace) throws IOException {
    try (Stream<Path> tables = Files.list(namespace)) {
      return tables.anyMatch(it -> it.getFileName().toString().startsWith("orders"));
    }
  }
}
