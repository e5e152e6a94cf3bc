package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Main;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.PipelineConfig;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PostgresServer;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines with default limits in one process, whose heap is far too small for all of these. */
@SystemTest
class ManyPipelinesTest {
  private static final long MIB = 1 << 20;
  private static final Duration LONG_ENOUGH = Duration.ofMinutes(10);

  @TempDir Path folder;

  private Path configure(int pipelines, String source, String target, String more)
      throws IOException {
    StringBuilder text = new StringBuilder("http: {port: 0}\npipelines:\n");
    for (int i = 0; i < pipelines; i++) {
      text.append(
          "  - {name: p%d, source: {uri: \"%s\"}, sink: {type: postgres, url: \"%s\", schema: s%d}%s}%n"
              .formatted(i, source, target, i, more));
    }
    return Files.writeString(folder.resolve("millrace.yaml"), text);
  }

  private List<PipelineConfig> pipelines(int count, String more) throws IOException {
    Path file = configure(count, "mongodb://127.0.0.1/shop", "postgresql://127.0.0.1/db", more);
    return ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config().pipelines();
  }

  @Test
  void warnsOfAHeapThatIsTooSmallAndNamesOneThatFits() throws IOException {
    assertThat(HeapSize.problem(pipelines(30, ""), 495 * MIB)).isEmpty();
    assertThat(HeapSize.problem(pipelines(30, ""), 247 * MIB).orElseThrow().message())
        .contains("has 247 MiB", "needs 288 MiB", "-Xmx384m", "fewer pipelines");
    assertThat(
            HeapSize.problem(pipelines(10, ", copy: {prefetch: 32MiB}"), 495 * MIB)
                .orElseThrow()
                .message())
        .contains("copy.prefetch");
  }

  @Test
  @NeedsServers
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void sixPipelinesCompleteInAHeapOf128Mib() throws Exception {
    replicate(Lab.mongo(), Lab.postgres(), 6, "-Xmx128m", 10_000, 2 << 20);
  }

  @Test
  @NeedsServers
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  @EnabledIfSystemProperty(named = "full", matches = "true")
  void thirtyPipelinesCompleteInAHeapOf512Mib() throws Exception {
    try (MongoServers mongo = MongoServers.replicaSet();
        PostgresServer postgres =
            PostgresServer.builder().setting("max_connections", "200").start()) {
      replicate(mongo, postgres, 30, "-Xmx512m", 20_000, 8 << 20);
    }
  }

  /** A snapshot with one large document; then, after a stop, a backlog that updates all others. */
  private void replicate(
      MongoServers mongo,
      PostgresServer postgres,
      int pipelines,
      String heap,
      int documents,
      int largeBytes)
      throws Exception {
    String name = Lab.freshName("many");
    postgres.createDatabase(name);
    MongoCollection<Document> orders = mongo.client().getDatabase(name).getCollection("orders");
    orders.insertMany(
        IntStream.range(0, documents)
            .mapToObj(i ->
                new Document("_id", i)
                    .append("text", "x".repeat(i == documents / 3 ? largeBytes : 1_000))
                    .append("round", 0))
            .toList());
    String file = configure(pipelines, mongo.uri(name), postgres.uri(name), "").toString();
    try (Installation installed = new Installation(folder, Main.class);
        Connection target = DriverManager.getConnection(postgres.url(name))) {
      for (int round = 0; round < 2; round++) {
        orders.updateMany(Filters.ne("round", round), Updates.set("round", round));
        Process millrace = installed.start(heap, "run", file);
        for (int i = 0; i < pipelines; i++) {
          String query = "SELECT count(*) FROM s%d.orders WHERE round = %d".formatted(i, round);
          await(query)
              .atMost(LONG_ENOUGH)
              .pollInterval(Duration.ofMillis(300))
              .ignoreExceptions()
              .until(() -> !millrace.isAlive() || count(target, query) == documents);
          assertThat(millrace.isAlive()).as(query + "\n" + installed.stderr()).isTrue();
        }
        millrace.destroy();
        millrace.waitFor();
        assertThat(installed.stderr()).doesNotContain("MR-OUT-OF-MEMORY", "MR-HEAP-SMALL");
      }
    } finally {
      mongo.client().getDatabase(name).drop();
    }
  }

  private static int count(Connection target, String query) throws Exception {
    try (Statement statement = target.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getInt(1);
    }
  }
}
