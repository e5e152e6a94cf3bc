package dev.millrace.http;

import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.audit.AuditView.State;
import dev.millrace.verify.audit.AuditView.Verdict;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of audits, which compare source and target in the background. A pipeline without an
 * audit has none of them.
 */
record AuditMetrics(MeterRegistry registry, PipelineHandle pipeline) {
  static void register(MeterRegistry registry, PipelineHandle pipeline) {
    if (pipeline.audit().isPresent()) {
      new AuditMetrics(registry, pipeline).register();
    }
  }

  private void register() {
    counter(
        "documents",
        "Documents that the audit has compared with their rows",
        it -> it.totals().documents());
    counter("found", "Differences that the audit has confirmed", it -> it.totals().found());
    counter("repaired", "Rows that the audit has repaired", it -> it.totals().repaired());
    gauge(
        "differences",
        "Rows that are known to differ from the source",
        it -> lacksResults(it) ? Double.NaN : (double) it.differing());
    gauge(
        "decisions",
        "Collections in which a repair would delete so many rows that a person must decide",
        it -> lacksResults(it) ? Double.NaN : (double) it.count(Verdict.TOO_MANY_TO_DELETE));
    gauge(
        "errors",
        "Collections that the audit cannot compare, plus 1 if it fails as a whole",
        AuditMetrics::errors);
    gauge(
        "age.seconds",
        "Seconds since the last complete pass over the collection that has waited longest",
        AuditMetrics::age);
  }

  /** Whether the audit has no results, as on a follower or if the target was never reachable. */
  private static boolean lacksResults(AuditView audit) {
    return audit.collections().isEmpty() && audit.state() != State.RUNNING;
  }

  private static double errors(AuditView audit) {
    if (audit.state() == State.WAITING && lacksResults(audit)) {
      return Double.NaN;
    }
    return (double) audit.count(Verdict.FAILED) + (audit.error().isEmpty() ? 0 : 1);
  }

  /**
   * Returns the seconds since the oldest check of a collection. A collection that was never checked
   * counts from the start of the audit.
   */
  private static double age(AuditView audit) {
    if (audit.state() == State.WAITING || lacksResults(audit)) {
      return Double.NaN;
    }
    Instant now = Instant.now();
    return audit.collections().stream()
        .filter(it -> it.verdict() != Verdict.INCOMPLETE)
        .mapToLong(it -> Duration.between(it.checked().orElse(audit.started()), now).toSeconds())
        .max()
        .orElse(0);
  }

  private void counter(String name, String what, ToDoubleFunction<AuditView> value) {
    FunctionCounter.builder("millrace.audit." + name, pipeline, of(value))
        .description(what)
        .tag("pipeline", pipeline.name())
        .register(registry);
  }

  private void gauge(String name, String what, ToDoubleFunction<AuditView> value) {
    Metrics.gauge(registry, pipeline, "audit." + name, what, of(value));
  }

  private static ToDoubleFunction<PipelineHandle> of(ToDoubleFunction<AuditView> value) {
    return it -> it.audit().map(value::applyAsDouble).orElse(Double.NaN);
  }
}
