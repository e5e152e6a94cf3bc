package dev.millrace.verify.audit;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Differing;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and counts what the audit of one pipeline does. The log has {@code _id}s, as for dead
 * letters, but names of fields only in the advice for a missing column.
 */
final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger(Audit.class);
  private static final int EXAMPLES = 10;

  private final String pipeline;
  private final boolean repair;
  private final AtomicLong documents = new AtomicLong();
  private final AtomicLong rowsRead = new AtomicLong();
  private final AtomicLong found = new AtomicLong();
  private final AtomicLong repaired = new AtomicLong();

  AuditLog(String pipeline, boolean repair) {
    this.pipeline = pipeline;
    this.repair = repair;
  }

  static String describe(Throwable error) {
    Failure failure =
        (error instanceof MillraceException known ? known : Failure.fault(error)).failure();
    return failure.code() + ": " + failure.message();
  }

  AuditView.Totals totals() {
    return new AuditView.Totals(documents.get(), rowsRead.get(), found.get(), repaired.get());
  }

  /** Counts what a turn has added to its pass. */
  void compared(Tally before, Tally after) {
    documents.addAndGet(after.documents() - before.documents());
    rowsRead.addAndGet(after.rows() - before.rows());
  }

  void found(Namespace collection, List<ConfirmedDifference> rows, List<String> advice) {
    if (rows.isEmpty()) {
      return;
    }
    found.addAndGet(rows.size());
    Warning.of(
            "MR-AUDIT-DIFFERENCE",
            "pipeline {}: rows of {collection} differ from the source: {count} missing, {count} different, {count} extra (_id {id}). {}{}{}",
            pipeline,
            collection,
            count(rows, Difference.MISSING),
            count(rows, Difference.DIFFERENT),
            count(rows, Difference.EXTRA),
            examples(rows),
            Differing.repair(
                repair ? "Millrace" : "`millrace verify %s --repair -f FILE`".formatted(pipeline),
                rows.stream().filter(it -> it.obstacle().isEmpty()).count(),
                rows.size()),
            repair && count(rows, Difference.EXTRA) > 0
                ? "; it deletes extra rows at the end of the pass"
                : "",
            advice.stream()
                .map(it -> "; " + it.replaceAll("\\p{Cntrl}", "?"))
                .collect(Collectors.joining()))
        .risk(
            repair && count(rows, Difference.EXTRA) > 0 ? Warning.Risk.DELETES : Warning.Risk.NONE)
        .log(AuditLog.class);
  }

  private static long count(List<ConfirmedDifference> rows, Difference how) {
    return rows.stream().filter(it -> it.how() == how).count();
  }

  private static String examples(List<ConfirmedDifference> rows) {
    return rows.stream()
            .limit(EXAMPLES)
            .map(it -> it.shortKey().replaceAll("\\p{Cntrl}", "?"))
            .collect(Collectors.joining(", "))
        + (rows.size() > EXAMPLES ? ", …" : "");
  }

  void repaired(Namespace collection, List<ConfirmedDifference> rows) {
    if (!rows.isEmpty()) {
      repaired.addAndGet(rows.size());
      LOG.info(
          "pipeline {}: the audit has repaired {} of the rows of {} (_id {})",
          pipeline,
          rows.size(),
          collection,
          examples(rows));
    }
  }

  void tooManyExtra(Namespace collection, long rows) {
    Warning.of(
            "MR-AUDIT-DELETES", "pipeline {}: {}", pipeline, decision(pipeline, collection, rows))
        .about(collection)
        .risk(Warning.Risk.DELETES)
        .log(AuditLog.class);
  }

  static String decision(String pipeline, Namespace collection, long rows) {
    return String.format(
        Locale.ROOT,
        "a repair would DELETE %,d rows of %s, because the source does not have their documents. The audit does not delete so many (`audit.max_deletes`). If the source is right, run `millrace verify %s --repair -f FILE`",
        rows,
        collection,
        pipeline);
  }

  /**
   * @param what continues "the audit …"
   */
  void failed(String what, String error) {
    Warning.of(
            "MR-AUDIT-FAILED",
            "pipeline {}: the audit {}, and tries again; delivery continues. {}",
            pipeline,
            what,
            error)
        .log(AuditLog.class);
  }

  void debug(Throwable error) {
    LOG.debug("pipeline {}: an attempt of the audit failed", pipeline, error);
  }
}
