package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import dev.millrace.api.ApiJson;
import dev.millrace.engine.PipelineState;
import dev.millrace.verify.audit.AuditView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The same figures as metrics, in the API and in the charts. */
class ChartHistoryTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
  private final FakePipeline pipeline = new FakePipeline("p");

  static String scrape(PipelineHandle pipeline) {
    try (Metrics metrics = new Metrics(new Instance("me", "1", NOW, ""), List.of(pipeline))) {
      return metrics.text();
    }
  }

  private double metric(String name) {
    Matcher line =
        Pattern.compile("(?m)^" + name + "(?:\\{.*})? (\\S+)$").matcher(scrape(pipeline));
    assertThat(line.find()).as(name).isTrue();
    return Double.parseDouble(line.group(1));
  }

  private JsonNode api() {
    return ApiJson.MAPPER.valueToTree(
        Views.pipeline(
            pipeline, false, new Instance("id", "1", Instant.EPOCH, ""), Disclosure.ALL));
  }

  /** The newest value of a chart, as a process that starts later shows it. */
  private JsonNode chart(String name, Path folder) {
    ChartHistory before = new ChartHistory(List.of(pipeline), Optional.of(folder));
    before.sample(NOW);
    before.save(NOW.plusSeconds(1));
    Object view =
        new ChartHistory(List.of(pipeline), Optional.of(folder))
            .view(pipeline, "minutes", NOW.plusSeconds(1));
    JsonNode values = ApiJson.MAPPER.valueToTree(view).get(name);
    return values.get(values.size() - 1);
  }

  @Test
  void anUnknownFigureIsNotZero(@TempDir Path folder) {
    pipeline.state = new PipelineState.Starting(2, "the target is away");
    pipeline.audit =
        Optional.of(
            new AuditView(
                AuditView.State.WAITING,
                "",
                true,
                NOW,
                new AuditView.Totals(0, 0, 0, 0),
                List.of()));
    assertThat(
            List.of(
                "dead_letters",
                "mismatches",
                "suspended_collections",
                "copy_pending",
                "consistent",
                "audit_differences",
                "audit_decisions",
                "audit_errors"))
        .allSatisfy(name -> assertThat(metric("millrace_" + name)).isNaN());
    assertThat(
            List.of(
                api().at("/dead_letters"),
                api().at("/copy/summary/suspended"),
                chart("dead_letters", folder),
                chart("lag", folder)))
        .allMatch(JsonNode::isNull);
  }

  @Test
  void aKnownZeroIsZero(@TempDir Path folder) {
    assertThat(metric("millrace_dead_letters")).isZero();
    assertThat(metric("millrace_suspended_collections")).isZero();
    assertThat(api().get("dead_letters")).hasToString("0");
    assertThat(chart("dead_letters", folder)).hasToString("0");
  }

  @Test
  void hasTheUsualMetricsOfAProcess() {
    assertThat(
            List.of(
                "process_cpu_seconds_total",
                "process_start_time_seconds",
                "process_uptime_seconds",
                "process_open_fds",
                "process_max_fds",
                "jvm_threads_live_threads",
                "jvm_gc_max_data_size_bytes"))
        .allSatisfy(name -> assertThat(metric(name)).isPositive());
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows the resident memory")
  void memoryIsThatOfTheWholeProcess(@TempDir Path folder) {
    // The memory can change between two readings.
    await()
        .untilAsserted(() -> {
          String sums = Files.readString(Path.of("/proc/self/smaps"), StandardCharsets.ISO_8859_1);
          double resident =
              Pattern.compile("(?m)^Rss: +(\\d+)")
                  .matcher(sums)
                  .results()
                  .mapToDouble(it -> 1024 * Double.parseDouble(it.group(1)))
                  .sum();
          assertThat(metric("process_resident_memory_bytes"))
              .isCloseTo(resident, withinPercentage(10));
          assertThat(chart("memory", Files.createTempDirectory(folder, "")).asDouble())
              .isCloseTo(resident, withinPercentage(10));
        });
  }
}
