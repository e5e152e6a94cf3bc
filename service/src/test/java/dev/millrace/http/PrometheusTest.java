package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Promtool;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repository;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Evaluates the alerts and the dashboard with Prometheus's own engine. */
@NeedsServers
@SystemTest
class PrometheusTest {
  private static final Path PACKAGE = Repository.root().resolve("package");
  private static final Pattern SERIES = Pattern.compile("(?m)^(\\w+)(?:\\{(.*)})? ");

  private static Promtool promtool() {
    try {
      return Promtool.find();
    } catch (IOException e) {
      return Assumptions.abort("no promtool: " + e.getMessage());
    }
  }

  @Test
  void alertsFireAndStaySilentAsTheirTestsExpect() throws IOException {
    assertThat(promtool().failures(PACKAGE.resolve("monitoring-test.yml"))).isEmpty();
  }

  @Test
  void eachPanelHasDataWithOneScrapeAMinute(@TempDir Path folder) throws IOException {
    FakePipeline pipeline = new FakePipeline("shop");
    pipeline.copy = FakePipeline.someCopied();
    List<?> series =
        SERIES
            .matcher(ChartHistoryTest.scrape(pipeline))
            .results()
            .map(PrometheusTest::scraped)
            .toList();
    List<?> queries =
        JsonMapper.shared()
            .readTree(PACKAGE.resolve("monitoring/dashboard.json"))
            .findParents("expr")
            .stream()
            .map(PrometheusTest::hasData)
            .toList();
    assertThat(queries).isNotEmpty();
    Path tests = folder.resolve("dashboard-test.yml");
    JsonMapper.shared()
        .writeValue(
            tests,
            Map.of(
                "tests",
                List.of(
                    Map.of(
                        "interval", "1m", "input_series", series, "promql_expr_test", queries))));
    assertThat(promtool().failures(tests)).isEmpty();
  }

  private static Map<String, String> scraped(MatchResult series) {
    String labels = Objects.requireNonNullElse(series.group(2), "");
    return Map.of(
        "series",
        "%s{job='j',instance='i',%s}".formatted(series.group(1), labels),
        "values",
        "1x10");
  }

  /** Grafana's rate interval is at least four times the query's least step, by default 15 s. */
  private static Map<String, Object> hasData(JsonNode query) {
    Duration step = Duration.parse("PT" + query.path("interval").asString("15s"));
    String expression =
        query
            .get("expr")
            .asString()
            .replace("$__rate_interval", 4 * step.toSeconds() + "s")
            .replace("$job", "j")
            .replace("$pipeline", "shop");
    return Map.of(
        "expr", "absent(" + expression + ")", "eval_time", "9m30s", "exp_samples", List.of());
  }
}
