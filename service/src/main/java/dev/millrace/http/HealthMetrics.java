package dev.millrace.http;

import dev.millrace.api.HealthInfo;
import dev.millrace.internal.time.Activity;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;

/** The verdict of each pipeline, and where it spends its time. */
final class HealthMetrics {
  private static final List<String> VERDICTS =
      List.of(HealthInfo.WELL, HealthInfo.BEHIND, HealthInfo.NEEDS_YOU);

  private final Instance instance;
  private final List<PipelineHandle> pipelines;
  private final MultiGauge verdicts;

  HealthMetrics(MeterRegistry registry, Instance instance, List<PipelineHandle> pipelines) {
    this.instance = instance;
    this.pipelines = pipelines;
    this.verdicts =
        MultiGauge.builder("millrace.health")
            .description(
                "1 for the verdict of the pipeline, 0 for the other two; all are 0 on a follower")
            .register(registry);
    for (PipelineHandle one : pipelines) {
      Metrics.gauge(
          registry,
          one,
          "stopped.on.request",
          "1 while the pipeline is stopped by `millrace stop`, otherwise 0",
          it -> it.requestedStop().isPresent() ? 1 : 0);
      for (Activity activity : Activity.values()) {
        FunctionCounter.builder(
                "millrace.time.seconds",
                one.metrics(),
                it -> it.activities().totalSeconds(activity))
            .description("Seconds that the running pipeline has spent on each activity")
            .tags("pipeline", one.name(), "activity", activity.word())
            .register(registry);
      }
    }
  }

  /**
   * Decides each verdict once, so that exactly one of its gauges is 1. Call it before each scrape.
   */
  synchronized void refresh() {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (PipelineHandle one : pipelines) {
      String verdict =
          Views.health(one, instance, Disclosure.PUBLIC).map(HealthInfo::verdict).orElse("");
      for (String each : VERDICTS) {
        rows.add(
            MultiGauge.Row.of(
                Tags.of("pipeline", one.name(), "verdict", each), each.equals(verdict) ? 1 : 0));
      }
    }
    verdicts.register(rows, true);
  }
}
