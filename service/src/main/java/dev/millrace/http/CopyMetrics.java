package dev.millrace.http;

import dev.millrace.engine.CopyView;
import dev.millrace.model.ClusterTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;

/**
 * The metrics of snapshots. Those per collection are rebuilt for each request, because the set of
 * collections changes.
 */
final class CopyMetrics {
  private final List<PipelineHandle> pipelines;
  private final MultiGauge copied;
  private final MultiGauge estimated;

  CopyMetrics(MeterRegistry registry, List<PipelineHandle> pipelines) {
    this.pipelines = pipelines;
    this.copied =
        MultiGauge.builder("millrace.copy.rows")
            .description(
                "Documents that the snapshot has copied so far, without those that changed meanwhile and arrived as changes")
            .register(registry);
    this.estimated =
        MultiGauge.builder("millrace.copy.estimated.rows")
            .description(
                "Estimated number of documents in the collection when its snapshot started")
            .register(registry);
    for (PipelineHandle one : pipelines) {
      Metrics.gauge(
          registry,
          one,
          "copy.pending",
          "Collections whose snapshot is not complete",
          CopyMetrics::pending);
      Metrics.gauge(
          registry,
          one,
          "suspended.collections",
          "Collections whose table rejects writes: the target lacks their newest changes",
          w -> w.isCopyUnknown() ? Double.NaN : w.copy().suspended().size());
      Metrics.gauge(
          registry,
          one,
          "commit.time.seconds",
          "Last commit point, in Unix seconds: the target contained all changes up to this time",
          w -> time(w.copy()));
      Metrics.gauge(
          registry,
          one,
          "consistent",
          "1 if the target is consistent, 0 from the start of a snapshot until the next commit point",
          CopyMetrics::consistent);
      Metrics.gauge(
          registry,
          one,
          "history.left.seconds",
          "Estimated seconds until the MongoDB oplog no longer contains the resume position, if the position does not advance",
          w -> Metrics.orNaN(w.metrics().historyLeftSeconds()));
    }
  }

  private static double pending(PipelineHandle pipeline) {
    CopyView copy = pipeline.copy();
    if (pipeline.isCopyUnknown() || (copy.active() && !copy.listed())) {
      return Double.NaN;
    }
    return copy.collections().stream().filter(c -> c.status().isPending()).count();
  }

  private static double consistent(PipelineHandle pipeline) {
    if (pipeline.isCopyUnknown()) {
      return Double.NaN;
    }
    return pipeline.copy().commit().consistent() ? 1 : 0;
  }

  private static double time(CopyView copy) {
    long time = copy.commit().time();
    return time == ClusterTime.NONE ? Double.NaN : ClusterTime.seconds(time);
  }

  /** Rebuilds the gauges of all collections. Call it before each scrape. */
  synchronized void refresh() {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    List<MultiGauge.Row<?>> estimates = new ArrayList<>();
    for (PipelineHandle one : pipelines) {
      for (CopyView.Collection collection : one.copy().collections()) {
        Tags tags =
            Tags.of("pipeline", one.name(), "collection", collection.namespace().toString());
        rows.add(MultiGauge.Row.of(tags, collection.copied()));
        estimates.add(MultiGauge.Row.of(tags, Metrics.orNaN(collection.estimated())));
      }
    }
    copied.register(rows, true);
    estimated.register(estimates, true);
  }
}
