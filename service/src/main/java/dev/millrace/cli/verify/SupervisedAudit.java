package dev.millrace.cli.verify;

import dev.millrace.config.AuditConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.verify.RetypedFields;
import dev.millrace.verify.VerificationParts;
import dev.millrace.verify.audit.Audit;
import dev.millrace.verify.audit.AuditSettings;
import dev.millrace.verify.audit.AuditedPipeline;
import dev.millrace.wiring.Wiring;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/** Connects an audit to a pipeline of this process. */
public final class SupervisedAudit implements AuditedPipeline {

  private final Supplier<PipelineConfig> config;
  private final Wiring wiring;
  private final ScanLimiter limiter;
  private final Supervisor supervisor;

  private SupervisedAudit(
      Supplier<PipelineConfig> config, Wiring wiring, ScanLimiter limiter, Supervisor supervisor) {
    this.config = config;
    this.wiring = wiring;
    this.limiter = limiter;
    this.supervisor = supervisor;
  }

  /**
   * Returns the pipeline's audit, not started yet; empty if its configuration has none.
   *
   * @param config called for each connection, because logins can change
   * @param limiter the pipeline's limiter, so that audit and snapshots share one scan limit
   */
  public static Optional<Audit> of(
      Supplier<PipelineConfig> config, Wiring wiring, ScanLimiter limiter, Supervisor supervisor) {
    return config
        .get()
        .audit()
        .map(it ->
            new Audit(
                new SupervisedAudit(config, wiring, limiter, supervisor),
                settings(it, config.get())));
  }

  private static AuditSettings settings(AuditConfig audit, PipelineConfig pipeline) {
    return new AuditSettings(
        audit.rate(),
        audit.interval(),
        audit.maxLag().plus(pipeline.target().traits().commitDelay()),
        audit.repair(),
        audit.maxDeletes(),
        name -> pipeline.source().subset().of(name).isFiltering());
  }

  @Override
  public String name() {
    return config.get().name();
  }

  @Override
  public Optional<Term> runningTerm() {
    return supervisor.state() instanceof PipelineState.Running(Term term)
        ? Optional.of(term)
        : Optional.empty();
  }

  @Override
  public boolean isElsewhere() {
    return supervisor.state() instanceof PipelineState.Waiting;
  }

  @Override
  public long lagSeconds() {
    return supervisor.metrics().streamLagSeconds();
  }

  @Override
  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return supervisor.missingValues();
  }

  @Override
  public RetypedFields retyped() {
    return RetypedFields.of(supervisor.typeNotices());
  }

  @Override
  public Set<Namespace> incomplete() {
    return supervisor.copy().collections().stream()
        .filter(it -> it.status().isPending() || it.suspended())
        .map(CopyView.Collection::namespace)
        .collect(Collectors.toSet());
  }

  @Override
  public Set<Namespace> suspended() {
    return Set.copyOf(supervisor.copy().suspended());
  }

  @Override
  public VerificationParts connect() {
    return Comparison.parts(wiring, config.get(), limiter, stored -> runningTerm().isPresent());
  }

  @Override
  public CompletableFuture<Void> refresh(Namespace collection, List<BsonValue> ids) {
    return supervisor.request(new CopyRequest.Renew(collection, ids));
  }
}
