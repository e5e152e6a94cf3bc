package dev.millrace.verify.audit;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.verify.RetypedFields;
import dev.millrace.verify.VerificationParts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonValue;

/** The pipeline, as its audit sees it. Only {@link #connect} blocks. */
public interface AuditedPipeline {
  String name();

  /** The term in which this instance runs the pipeline; empty while it does not run. */
  Optional<Term> runningTerm();

  /** Whether another instance is responsible for the pipeline. */
  boolean isElsewhere();

  /** Negative if unknown. */
  long lagSeconds();

  /** The collections that are suspended or wait for a snapshot. The checkpoint shows them later. */
  Set<Namespace> incomplete();

  /** Those of the {@link #incomplete} collections whose tables reject writes. */
  default Set<Namespace> suspended() {
    return Set.of();
  }

  default boolean isIncomplete(Namespace collection) {
    return incomplete().contains(collection);
  }

  /** Opens new connections. The audit closes the store and the tables. */
  VerificationParts connect();

  /**
   * Delivers the current state of at most 1,000 documents, in order with the stream.
   *
   * @return completes when the target has stored them
   */
  CompletableFuture<Void> refresh(Namespace collection, List<BsonValue> ids);

  /** The values that columns lack, as the sink counts them. */
  default Map<Namespace, Map<MissingField, Long>> missingValues() {
    return Map.of();
  }

  default RetypedFields retyped() {
    return RetypedFields.NONE;
  }
}
