package dev.millrace.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.harness.Relay;
import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a new user sees of {@code millrace demo}. */
@NeedsServers
@SystemTest
class ShopDemoTest {
  private static final String A_ROW = "House espresso, 1 kg +\\| +\\d+ \\| +\\d+\\.\\d\\d";

  /** For 300 documents and the default seed. SQL, MongoDB and Java each compute it. */
  private static final String BEST_SELLERS =
      """
       House espresso, 1 kg   |    153 |    3809.70
       Hand grinder           |     22 |    1738.00
       Ethiopia Sidamo, 250 g |     84 |     966.00
       French press           |     23 |     782.00
       Gooseneck kettle       |     10 |     649.00
      """;

  @TempDir Path folder;

  @Test
  void theDefaultDemoEndsWithTheBestSellers() {
    assertThat(runToTheEnd(300)).endsWith(BEST_SELLERS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "sqlite", "mongodb", "kafka", "iceberg"})
  void everyTargetHasTheSameBestSellers(String sink) {
    assertThat(runToTheEnd(300, "--sink", sink)).endsWith(BEST_SELLERS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"nats", "postgres", "sqlite"})
  @Repetition(except = "postgres")
  void theViewIsRightAfterAKill(String sink) {
    String line = "--sink %s --documents 300 --kill 1 --exit".formatted(sink);
    try (Relay demo = demo(List.of(line.split(" ")))) {
      demo.start();
      assertThat(demo.awaitExit()).as(demo::said).isZero();
      assertThat(demo.said())
          .contains("keeping its views orders_with_customer and revenue_by_day current");
      BsonDocument report = BsonDocument.parse(demo.stdouts().getFirst());
      assertThat(report.getNumber("view_rows").longValue()).isPositive();
    }
  }

  @Test
  void theDemoOfASearchIndexEndsWithASearch() {
    assertThat(runToTheEnd(300, "--sink", "opensearch", "--kill", "2"))
        .containsSubsequence("expresso grindr", "Hand grinder", "House espresso");
  }

  @Test
  @Repetition
  void aShardedShopHasTheSameBestSellers() {
    assertThat(runToTheEnd(300, "--sink", "sqlite", "--shards", "2", "--rate", "200"))
        .endsWith(BEST_SELLERS);
  }

  @Test
  void aShopWithoutOrdersHasNoQuery() {
    assertThat(runToTheEnd(1, "--sink", "sqlite")).doesNotContain("best sellers");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nats", "iceberg"})
  @Repetition(except = "nats")
  void ctrlCShowsTheBestSellersAndRemovesTheData(String sink) {
    List<String> before = demoDatabases();
    try (Relay demo =
        demo(List.of("--sink", sink, "--rate", "100", "--mongo-uri", Lab.mongo().uri()))) {
      // A build in the background ignores SIGINT, and its processes inherit that.
      demo.wrapIn("exec env --default-signal=INT \"$@\"");
      demo.start();
      demo.until("delivering", true, () -> demo.said().matches("(?s).*delivered \\d+,\\d{3}.*"));
      assertThat(demoDatabases()).hasSize(before.size() + 1);
      assertThat(demo.interrupt()).isEqualTo(130);
      assertThat(demo.said()).containsPattern(A_ROW).doesNotContain("WARN", "ERROR", "Exception");
    }
    assertThat(demoDatabases()).isEqualTo(before);
  }

  private static List<String> demoDatabases() {
    return Lab.mongo().client().listDatabaseNames().into(new ArrayList<>()).stream()
        .filter(it -> it.startsWith("demo_"))
        .toList();
  }

  /** Returns stderr, after checking that the demo succeeded without a warning. */
  private String runToTheEnd(int documents, String... options) {
    List<String> line = new ArrayList<>(List.of(options));
    line.addAll(List.of("--documents", Integer.toString(documents), "--exit"));
    try (Relay demo = demo(line)) {
      demo.start();
      assertThat(demo.awaitExit()).as(demo::said).isZero();
      assertThat(demo.said()).doesNotContain("WARN", "ERROR", "MR-");
      assertThat(demo.stdouts().getFirst())
          .hasLineCount(1)
          .startsWith("{\"documents\": %d,".formatted(documents));
      return demo.said();
    }
  }

  private Relay demo(List<String> options) {
    return new Relay(folder, "demo", Map.of(), "demo", options.toArray(String[]::new));
  }
}
