package dev.millrace.http;

import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.PipelineMetrics;
import dev.millrace.ha.ClusterView.Role;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The metrics of all pipelines, in the text format of Prometheus. */
final class Metrics implements AutoCloseable {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private final HealthMetrics health;
  private final CopyMetrics copies;
  private final AgeMetrics ages;
  private final MissingValueMetrics missingValues;

  Metrics(Instance instance, List<PipelineHandle> pipelines) {
    for (PipelineHandle one : pipelines) {
      register(one);
      AuditMetrics.register(registry, one);
    }
    Gauge.builder("millrace.leader", instance, Metrics::leads)
        .description("1 if this instance is the leader and runs the pipelines, otherwise 0")
        .register(registry);
    health = new HealthMetrics(registry, instance, pipelines);
    copies = new CopyMetrics(registry, pipelines);
    ages = new AgeMetrics(registry, pipelines);
    missingValues = new MissingValueMetrics(registry, pipelines);
  }

  /** An instance without a cluster counts as the leader. */
  private static int leads(Instance instance) {
    return instance.cluster().get().map(it -> it.role() == Role.LEADER).orElse(true) ? 1 : 0;
  }

  private void register(PipelineHandle pipeline) {
    counter(
        pipeline,
        "events",
        "Changes and snapshot documents written to the target",
        PipelineMetrics::events);
    counter(pipeline, "in.bytes", "Bytes read from MongoDB", PipelineMetrics::bytesIn);
    counter(pipeline, "out.bytes", "Bytes written to the target", PipelineMetrics::bytesOut);
    counter(pipeline, "parcels", "Batches written to the target", PipelineMetrics::parcels);
    counter(
        pipeline,
        "parcels.in.part",
        "Batches that contain only a part of a MongoDB transaction, because it is too large for one batch",
        PipelineMetrics::inParts);
    counter(
        pipeline,
        "retries",
        "Failed attempts to save the resume position; Millrace repeats them",
        PipelineMetrics::retries);
    counter(
        pipeline,
        "restarts",
        "Starts of the pipeline after its first start",
        PipelineMetrics::restarts);
    counter(
        pipeline, "saves", "Number of times the resume position was saved", PipelineMetrics::saves);
    gauge(
        registry,
        pipeline,
        "lag.seconds",
        "Replication lag in seconds: the age of the oldest table, and at least the lag of the stream",
        s -> orNaN(s.metrics().lagSeconds()));
    gauge(
        registry,
        pipeline,
        "stream.lag.seconds",
        "The age of the oldest change that waits in the stream, without snapshots, scans and suspended collections",
        s -> orNaN(s.metrics().streamLagSeconds()));
    gauge(
        registry,
        pipeline,
        "commit.delay.seconds",
        "The lag that is normal, because the target collects changes for each commit",
        s -> (double) s.config().target().traits().commitDelay().toSeconds());
    gauge(
        registry,
        pipeline,
        "saved.age.seconds",
        "Seconds since the resume position was last saved",
        s -> orNaN(s.metrics().savedAgeSeconds()));
    gauge(
        registry,
        pipeline,
        "dead.letters",
        "Dead letters: documents that the target rejected",
        s -> orNaN(s.knownDeadLetters()));
    gauge(
        registry,
        pipeline,
        "mismatches",
        "Values that did not fit the column for their field since the pipeline started",
        s -> orNaN(s.ifRunning(s::mismatches)));
    gauge(
        registry,
        pipeline,
        "queue.bytes",
        "Bytes read from MongoDB that wait for delivery to the target",
        PipelineHandle::queueBytes);
    for (String state : PipelineState.NAMES) {
      Gauge.builder("millrace.state", pipeline, s -> s.state().name().equals(state) ? 1 : 0)
          .description("1 for the current state of the pipeline, 0 for all other states")
          .tag("pipeline", pipeline.name())
          .tag("state", state)
          .register(registry);
    }
  }

  private void counter(
      PipelineHandle pipeline, String name, String what, ToDoubleFunction<PipelineMetrics> value) {
    FunctionCounter.builder("millrace." + name, pipeline.metrics(), value)
        .description(what)
        .tag("pipeline", pipeline.name())
        .register(registry);
  }

  /** Registers a gauge of one pipeline, which is evaluated when the metrics are read. */
  static void gauge(
      MeterRegistry registry,
      PipelineHandle pipeline,
      String name,
      String what,
      ToDoubleFunction<PipelineHandle> value) {
    Gauge.builder("millrace." + name, pipeline, value)
        .description(what)
        .tag("pipeline", pipeline.name())
        .register(registry);
  }

  static double orNaN(long value) {
    return value < 0 ? Double.NaN : value;
  }

  String text() {
    health.refresh();
    copies.refresh();
    ages.refresh();
    missingValues.refresh();
    return registry.scrape() + ProcessMetrics.text();
  }

  @Override
  public void close() {
    registry.close();
  }
}
