package dev.millrace.http;

import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.PipelineMetrics;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.health.FailedProbes.FailedProbe;
import dev.millrace.internal.RequestedStop;
import dev.millrace.internal.time.Activity;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.record.VerifyRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** The HTTP server's access to a pipeline: its state, and requests to it. Thread-safe. */
public interface PipelineHandle {
  /** The current configuration, which a reload can change. */
  PipelineConfig config();

  PipelineState state();

  /**
   * Returns a failure that describes the wait if the target has not answered for too long;
   * otherwise empty.
   */
  default Optional<Failure> silence() {
    return Optional.empty();
  }

  /** The operator's stop that is in force. The state is then {@code Ended}. */
  default Optional<RequestedStop> requestedStop() {
    return Optional.empty();
  }

  /** When the pipeline entered its current state. */
  default Instant since() {
    return Instant.EPOCH;
  }

  PipelineMetrics metrics();

  /** The bytes that were read from the source and wait for delivery. */
  long queueBytes();

  /** See {@link PipelineMetrics#streamLagSeconds}. */
  default long streamLagSeconds() {
    return metrics().streamLagSeconds();
  }

  /** See {@link PipelineMetrics#historyLeftSeconds}. */
  default long historyLeftSeconds() {
    return metrics().historyLeftSeconds();
  }

  /**
   * The fraction of the recent time that each activity has taken; empty unless the pipeline runs.
   */
  default Map<Activity, Double> activityShares() {
    return metrics().activities().recentShares();
  }

  /** The number of documents that the target has rejected; 0 if unknown. */
  long deadLetters();

  /** As {@link #deadLetters}, but -1 if unknown. */
  default long knownDeadLetters() {
    return deadLetters() > 0 ? deadLetters() : ifRunning(this::deadLetters);
  }

  /** The position in the checkpoint store; empty if there is none, or it is unknown. */
  default Optional<Position> savedPosition() {
    return Optional.ofNullable(metrics().savedPosition());
  }

  /** Whether the pipeline does not run, and is known to have no stored position. */
  default boolean hasNoPosition() {
    return false;
  }

  /** A server of the pipeline that has failed its last health check. */
  default Optional<FailedProbe> failedProbe() {
    return Optional.empty();
  }

  /** When the target last stored a change or a snapshot's document; long ago if it has not. */
  default Instant lastDelivery() {
    return metrics().lastDelivery();
  }

  /** What {@code verify} has found, as far as it is still true. */
  default VerifyRecord verified() {
    return VerifyRecord.NONE;
  }

  /** Adds the result of a comparison. Completes when it is stored, or that has failed. */
  default CompletableFuture<Void> verified(VerifyRecord result) {
    return CompletableFuture.completedFuture(null);
  }

  /** Whether the pipeline runs, but what earlier runs have stored is not read yet. */
  default boolean awaitsRecords() {
    return false;
  }

  /**
   * Reads the stored records again, and completes when this handle shows them.
   *
   * @param isForced false to read only if Millrace has a reason to think that they have changed
   */
  default CompletableFuture<Void> readRecords(boolean isForced) {
    return CompletableFuture.completedFuture(null);
  }

  /** The number of values that did not fit their field's column. */
  default long mismatches() {
    return 0;
  }

  /** Counts the values that exist in MongoDB but not in their column, by collection and field. */
  default Map<Namespace, Map<MissingField, Long>> missingValues() {
    return Map.of();
  }

  /**
   * The schema changes, such as new columns, that the target has postponed and not finished yet.
   */
  default List<Finding> postponedChanges() {
    return List.of();
  }

  /** The columns whose types have changed recently, or need a command to change. */
  default List<TypeNotice> typeNotices() {
    return List.of();
  }

  /** See {@link Supervisor#reviewTypes}. */
  default void reviewTypes() {}

  /**
   * Returns the supplied value if the pipeline is running, otherwise -1. For values that are known
   * only while the target is open.
   */
  default long ifRunning(LongSupplier value) {
    return state() instanceof PipelineState.Running ? value.getAsLong() : -1;
  }

  CopyView copy();

  /**
   * The fraction of the recent time that each table's writes have taken, if the target can tell.
   */
  default Map<Namespace, Double> tableShares() {
    return Map.of();
  }

  /** The live views; empty while the pipeline does not run. */
  default List<ViewState> views() {
    return List.of();
  }

  /** Whether the snapshot progress is unknown, because this instance has not read it yet. */
  default boolean isCopyUnknown() {
    return config().copy().isOn()
        && !(state() instanceof PipelineState.Running)
        && !copy().active();
  }

  /**
   * The state of the audit, which compares the target with the source in the background; empty if
   * the pipeline has none.
   */
  default Optional<AuditView> audit() {
    return Optional.empty();
  }

  /**
   * Opens the dead letter store, with a separate connection.
   *
   * @throws MillraceException if that fails, or the target stores no dead letters
   */
  DeadLetterStore letters();

  /** Sends a request to the running pipeline; see {@link Supervisor#request}. */
  CompletableFuture<Void> request(CopyRequest request);

  default String name() {
    return config().name();
  }
}
