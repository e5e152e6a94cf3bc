package dev.millrace.http;

import dev.millrace.table.MissingValues;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;

/**
 * The metric that counts values which exist in MongoDB but not in their field's column, for example
 * because they have another type. Only fields with such values have a time series.
 */
final class MissingValueMetrics {
  private final List<PipelineHandle> pipelines;
  private final MultiGauge gauge;

  MissingValueMetrics(MeterRegistry registry, List<PipelineHandle> pipelines) {
    this.pipelines = pipelines;
    this.gauge =
        MultiGauge.builder("millrace.missing.values")
            .description("Values of a field that its column lacks, so that queries miss them")
            .register(registry);
  }

  /** Rebuilds the gauges of all fields. Call it before each scrape. */
  synchronized void refresh() {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (PipelineHandle one : pipelines) {
      one.missingValues()
          .forEach((collection, fields) -> {
            Tags tags = Tags.of("pipeline", one.name(), "collection", collection.toString());
            MissingValues.byField(fields)
                .forEach(
                    (field, count) -> rows.add(MultiGauge.Row.of(tags.and("field", field), count)));
          });
    }
    gauge.register(rows, true);
  }
}
