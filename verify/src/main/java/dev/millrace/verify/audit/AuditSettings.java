package dev.millrace.verify.audit;

import dev.millrace.model.Namespace;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * What the audit of one pipeline does.
 *
 * @param rate the budget, in documents and rows a second
 * @param interval the pause between two passes over a collection
 * @param maxLag the audit waits while the pipeline is further behind
 * @param repair whether rows that differ are refreshed
 * @param maxDeletes a person decides if a repair would delete more rows of a collection
 * @param filtered whether a filter leaves out documents of a collection, so that counts cannot be
 *     compared
 */
public record AuditSettings(
    int rate,
    Duration interval,
    Duration maxLag,
    boolean repair,
    int maxDeletes,
    Predicate<Namespace> filtered) {

  /** The period of a routine task: a short interval makes all of the audit quicker. */
  Duration every(Duration usual) {
    return interval.compareTo(usual) < 0 ? interval : usual;
  }
}
