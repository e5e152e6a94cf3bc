package dev.millrace.config;

import java.time.Duration;

/**
 * How a pipeline's target is compared with its source while it runs.
 *
 * @param rate the budget, in documents and rows a second
 * @param interval the pause between two passes over a collection
 * @param maxLag the audit waits while the pipeline is further behind
 * @param repair whether rows that differ are refreshed
 * @param maxDeletes a repair that would delete more rows of a collection waits for an operator
 */
public record AuditConfig(
    int rate, Duration interval, Duration maxLag, boolean repair, int maxDeletes) {
  public static final AuditConfig DEFAULT =
      new AuditConfig(1_000, Duration.ofMinutes(15), Duration.ofSeconds(5), false, 1_000);
}
