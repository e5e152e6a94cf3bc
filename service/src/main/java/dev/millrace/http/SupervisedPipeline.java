package dev.millrace.http;

import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.PipelineMetrics;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.health.FailedProbes.FailedProbe;
import dev.millrace.health.RecordWatch;
import dev.millrace.health.TargetFacts;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.table.MissingValues;
import dev.millrace.verify.audit.Audit;
import dev.millrace.verify.audit.AuditView;
import dev.millrace.verify.record.VerifyRecord;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The handle of a pipeline of this process. */
public final class SupervisedPipeline implements PipelineHandle {
  private final Supplier<PipelineConfig> config;
  private final Supervisor supervisor;
  private final TargetFacts facts;
  private final Supplier<DeadLetterStore> deadLetters;
  private final Optional<Audit> audit;
  private final Supplier<Optional<FailedProbe>> failedProbe;

  public SupervisedPipeline(
      Supplier<PipelineConfig> config,
      TargetFacts facts,
      Supplier<DeadLetterStore> deadLetters,
      Optional<Audit> audit,
      Supplier<Optional<FailedProbe>> failedProbe) {
    this.config = config;
    this.supervisor = facts.pipeline();
    this.facts = facts;
    this.deadLetters = deadLetters;
    this.audit = audit;
    this.failedProbe = failedProbe;
  }

  @Override
  public PipelineConfig config() {
    return config.get();
  }

  @Override
  public PipelineState state() {
    return supervisor.state();
  }

  @Override
  public Instant since() {
    // A stored stop is older than this process.
    return requestedStop().map(RequestedStop::time).orElseGet(supervisor::since);
  }

  @Override
  public Optional<Failure> silence() {
    return supervisor.silence();
  }

  @Override
  public Optional<FailedProbe> failedProbe() {
    return failedProbe.get();
  }

  @Override
  public Optional<RequestedStop> requestedStop() {
    return supervisor.stopInForce();
  }

  @Override
  public PipelineMetrics metrics() {
    return supervisor.metrics();
  }

  @Override
  public long queueBytes() {
    return supervisor.queueBytes();
  }

  @Override
  public Optional<Position> savedPosition() {
    return Optional.ofNullable(metrics().savedPosition())
        .or(() -> facts.storedCheckpoint().map(Checkpoint::position));
  }

  @Override
  public boolean hasNoPosition() {
    return facts.hasNoPosition();
  }

  @Override
  public long deadLetters() {
    return facts.deadLetters().orElse(0);
  }

  @Override
  public long knownDeadLetters() {
    return facts.deadLetters().orElse(-1);
  }

  @Override
  public DeadLetterStore letters() {
    return deadLetters.get();
  }

  @Override
  public long mismatches() {
    return supervisor.mismatches();
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    MissingValues all = facts.missingValuesOfRun();
    for (AuditView.Collection each : audit().map(AuditView::collections).orElse(List.of())) {
      if (each.audit().isPresent() && state() instanceof PipelineState.Running) {
        // The audit has corrected the count of the run.
        all.forget(each.namespace());
      }
      all.raiseTo(each.namespace(), each.missingValues());
    }
    facts.addStoredMissingValues(all);
    return all.counts();
  }

  @Override
  public List<Finding> postponedChanges() {
    return supervisor.postponedChanges();
  }

  @Override
  public List<TypeNotice> typeNotices() {
    return facts.typeNotices();
  }

  @Override
  public void reviewTypes() {
    supervisor.reviewTypes();
  }

  @Override
  public Map<Namespace, Double> tableShares() {
    return supervisor.tableShares();
  }

  @Override
  public List<ViewState> views() {
    return supervisor.views();
  }

  @Override
  public CopyView copy() {
    return facts.copy();
  }

  @Override
  public Optional<AuditView> audit() {
    return audit.map(Audit::view);
  }

  @Override
  public VerifyRecord verified() {
    return facts.watch().map(RecordWatch::verified).orElse(VerifyRecord.NONE);
  }

  @Override
  public CompletableFuture<Void> verified(VerifyRecord result) {
    return facts.watch().map(it -> it.add(result)).orElse(CompletableFuture.completedFuture(null));
  }

  @Override
  public boolean awaitsRecords() {
    return facts.watch().filter(RecordWatch::isAwaited).isPresent();
  }

  @Override
  public CompletableFuture<Void> readRecords(boolean isForced) {
    return facts
        .watch()
        .map(it -> isForced ? it.read() : it.readIfDue())
        .orElse(CompletableFuture.completedFuture(null));
  }

  @Override
  public CompletableFuture<Void> request(CopyRequest request) {
    Optional<RequestedStop> stop = requestedStop();
    return stop.isPresent() && hasNoPosition()
        ? CompletableFuture.failedFuture(
            StoredStops.refusalWithoutPosition(new StoredStop(stop.get().time())))
        : supervisor.request(request);
  }
}
