package dev.millrace.verify.audit;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The audit of one pipeline at one moment, for display.
 *
 * @param error why the audit fails as a whole, or cannot save its progress; empty if neither
 * @param findsExtraRows false if the configuration keeps rows that have no document
 * @param started when this instance began to audit
 * @param collections by name; none on a follower
 */
public record AuditView(
    State state,
    String error,
    boolean findsExtraRows,
    Instant started,
    Totals totals,
    List<Collection> collections) {

  /** What the audit does. */
  public enum State {
    /** This instance does not run the pipeline at present. */
    WAITING,
    RUNNING,
    /** It waits until the pipeline has caught up. */
    GIVING_WAY,
    /** It cannot reach the source or the target, and tries again. */
    FAILING
  }

  /** What is known of a collection; the worst comes first. */
  public enum Verdict {
    /** A repair would delete very many rows, and a person must decide. */
    TOO_MANY_TO_DELETE,
    DIFFERENT,
    /** An error keeps the audit from reading it. */
    FAILED,
    /** No row differs without a reason, but some are dead letters or could not be compared. */
    PARTLY_COMPARED,
    /** Its snapshot is not complete, or it is suspended. */
    INCOMPLETE,
    /** Its first pass has not ended. */
    UNCHECKED,
    EQUAL
  }

  /**
   * Counters since the audit was configured in this process.
   *
   * @param documents that were compared with their rows
   * @param rows whose documents were looked for
   * @param found confirmed differences
   */
  public record Totals(long documents, long rows, long found, long repaired) {}

  /**
   * @param audit empty while the collection is {@link Verdict#INCOMPLETE}
   * @param estimated the number of its documents; -1 if unknown
   * @param detail the error, or what a person must decide or do; empty otherwise
   * @param missingValues the values that columns cannot hold, by field; also if the rows are equal
   * @param suspended whether it is {@link Verdict#INCOMPLETE} because its table rejects writes
   */
  public record Collection(
      Namespace namespace,
      Verdict verdict,
      Optional<CollectionAudit> audit,
      long estimated,
      String detail,
      Map<MissingField, Long> missingValues,
      boolean suspended) {
    public Collection(
        Namespace namespace,
        Verdict verdict,
        Optional<CollectionAudit> audit,
        long estimated,
        String detail,
        Map<MissingField, Long> missingValues) {
      this(namespace, verdict, audit, estimated, detail, missingValues, false);
    }

    public Collection(
        Namespace namespace,
        Verdict verdict,
        Optional<CollectionAudit> audit,
        long estimated,
        String detail) {
      this(namespace, verdict, audit, estimated, detail, Map.of());
    }

    public long missingValueCount() {
      return missingValues.values().stream().mapToLong(Long::longValue).sum();
    }

    public long differing() {
      return audit.map(CollectionAudit::differing).orElse(0L);
    }

    /** When its last pass ended. */
    public Optional<Instant> checked() {
      return audit.flatMap(CollectionAudit::last).map(CollectionAudit.Result::ended);
    }
  }

  /** The number of rows that are known to differ. */
  public long differing() {
    return collections.stream().mapToLong(Collection::differing).sum();
  }

  /** The number of values that columns lack. */
  public long missingValueCount() {
    return collections.stream().mapToLong(Collection::missingValueCount).sum();
  }

  public long count(Verdict verdict) {
    return collections.stream().filter(it -> it.verdict() == verdict).count();
  }
}
