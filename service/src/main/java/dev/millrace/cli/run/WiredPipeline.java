package dev.millrace.cli.run;

import static dev.millrace.targets.TargetTraits.Flag.ENDS_WITH_ITS_READER;
import static dev.millrace.targets.TargetTraits.Flag.LIMITS_CONNECTIONS;

import dev.millrace.cli.verify.SupervisedAudit;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.RefusedLogins;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Supervisor;
import dev.millrace.health.FailedProbes;
import dev.millrace.health.RecordWatch;
import dev.millrace.health.TargetFacts;
import dev.millrace.http.PipelineHandle;
import dev.millrace.http.SupervisedPipeline;
import dev.millrace.internal.RequestedStop;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Probe;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.verify.audit.Audit;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A pipeline with its audit, and the settings that both connect with. Its scan limit and its logins
 * can change while it runs. Thread-safe.
 */
final class WiredPipeline implements LoginRotation.Rotated {
  private static final int PROBE_ATTEMPTS = 3;

  /** A slower reading continues beside the start. */
  private static final Duration READING_BEFORE_START = Duration.ofSeconds(2);

  /** How long a stop may take beyond {@code stop_within}, to close connections and to be stored. */
  private static final Duration STORING_A_STOP_WITHIN = Duration.ofSeconds(40);

  private final Wiring wiring;
  private final Function<PipelineConfig, PipelinePlan> planner;
  private final Supervisor supervisor;
  private final Optional<Audit> audit;
  private final Optional<RecordWatch> records;
  private final PipelineHandle handle;
  private final Runnable whenRotated;
  private final LoginRotation rotation = new LoginRotation(this);
  private volatile PipelineConfig config;

  /**
   * @param overwrites whether the first start has the consent of {@code --overwrite}, which the
   *     settings do not keep
   * @param watchesRecords false for a job, whose verdict no one reads
   */
  WiredPipeline(
      PipelineConfig config,
      Wiring wiring,
      ScanLimiter limiter,
      MemoryShare share,
      boolean overwrites,
      Function<PipelinePlan, Supervisor> supervising,
      Runnable whenRotated,
      FailedProbes probes,
      boolean watchesRecords) {
    this.config = config;
    this.wiring = wiring;
    this.whenRotated = whenRotated;
    this.planner =
        it -> wiring.plan(overwrites ? it.overwriting(Set.of()) : it, limiter).within(share);
    this.supervisor = supervising.apply(planner.apply(config));
    if (overwrites) {
      supervisor.allowOverwrite();
    }
    this.audit = SupervisedAudit.of(this::inUse, wiring, limiter, supervisor);
    this.records =
        watchesRecords
            ? Optional.of(
                RecordWatch.of(
                    supervisor,
                    new WiredRecordReader(this::inUse, wiring, limiter, audit),
                    this::readRecords,
                    () -> probes.ask(config.name())))
            : Optional.empty();
    this.handle =
        new SupervisedPipeline(
            this::inUse,
            new TargetFacts(supervisor, records),
            () -> rotation.open(wiring::letters),
            audit,
            () -> probes.of(config.name()));
  }

  private void readBeforeStart(RecordWatch watch) {
    CompletableFuture<Void> shown = watch.readForStart();
    if (config.target().traits().has(LIMITS_CONNECTIONS)) {
      shown
          .copy()
          .completeOnTimeout(null, READING_BEFORE_START.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  /**
   * Takes over the findings that the predecessor could not store, if they are of the same target.
   */
  void continueAfter(WiredPipeline predecessor) {
    if (predecessor.config.target().equals(config.target())) {
      records.ifPresent(it -> predecessor.records.ifPresent(it::continueAfter));
    }
  }

  private void readRecords(Runnable reading) {
    Thread.ofPlatform()
        .daemon()
        .name("millrace-%s-records".formatted(config.name()))
        .start(LogContext.ofPipeline(config.name(), reading));
  }

  /**
   * Whether the process may exit when this pipeline ends, instead of staying up to report its
   * state.
   */
  static boolean canEnd(PipelineConfig pipeline) {
    return pipeline.target().traits().has(ENDS_WITH_ITS_READER)
        || pipeline.copy().snapshot() == CopyPlan.Snapshot.ONLY;
  }

  Supervisor supervisor() {
    return supervisor;
  }

  PipelineHandle handle() {
    return handle;
  }

  void start() {
    supervisor.retryIf(this::isRotation);
    records.ifPresent(it -> supervisor.beforeStarts(() -> readBeforeStart(it)));
    supervisor.start();
    audit.ifPresent(Audit::start);

    rotation.start();
  }

  /**
   * Whether to retry after this failure because a password is being rotated. A new process can get
   * the password before the server does. A one-time job fails instead of waiting for that.
   */
  private boolean isRotation(Failure failure) {
    return rotation.rotateAfterError(failure.code())
        || (!canEnd(config) && RefusedLogins.isRefusalOfFileLogin(failure.code(), config));
  }

  /**
   * Stops the pipeline and its audit until a start, and stores that stop.
   *
   * @throws MillraceException if this instance is not the leader, or the stop takes too long
   */
  RequestedStop stopOnRequest() {
    Duration limit = config.limits().stopWithin().plus(STORING_A_STOP_WITHIN);
    try {
      return supervisor.stop().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof MillraceException it
          ? it
          : ReloadAnswers.stillStopping(config.name());
    } finally {
      if (supervisor.stopInForce().isPresent()) {
        audit.ifPresent(Audit::disconnect);
      }
    }
  }

  /** Begins to stop; returns the threads to wait for. */
  List<Thread> stop() {
    rotation.close();
    List<Thread> stops = new ArrayList<>();
    stops.add(
        Thread.ofPlatform()
            .name("millrace-stop-" + config.name())
            .start(LogContext.ofPipeline(config.name(), supervisor::close)));
    audit.ifPresent(it ->
        stops.add(
            Thread.ofPlatform()
                .name("millrace-stop-audit")
                .start(LogContext.ofPipeline(config.name(), it::close))));
    return stops;
  }

  /** Replaces the settings. The new ones may differ only in the scan limit. */
  synchronized void limit(PipelineConfig limited) {
    config = limited;
  }

  @Override
  public PipelineConfig inUse() {
    return config;
  }

  @Override
  public boolean replace(PipelineConfig before, PipelineConfig after) {
    synchronized (this) {
      if (!config.equals(before)) {
        return false;
      }
      supervisor.reconnect(planner.apply(after));
      config = after;
    }
    whenRotated.run();
    return true;
  }

  @Override
  public List<String> errors() {
    List<String> errors = new ArrayList<>();
    if (supervisor.state() instanceof PipelineState.Retrying retrying) {
      errors.add(retrying.detail());
    }
    audit
        .map(Audit::view)
        .ifPresent(view -> {
          errors.add(view.error());
          view.collections().forEach(it -> errors.add(it.detail()));
        });
    return errors.stream().map(it -> it.split(":", 2)[0]).toList();
  }

  @Override
  public boolean answers(PipelineConfig settings, Server server) {
    try (Probe probe = wiring.probe(settings, server)) {
      // Retry only slow failures. The first connection to a distant server can time out, whereas a
      // refused login fails quickly.
      boolean timedOut = true;
      for (int i = 0; i < PROBE_ATTEMPTS && timedOut; i++) {
        long began = System.nanoTime();
        if (probe.answers()) {
          return true;
        }
        timedOut =
            Duration.ofNanos(System.nanoTime() - began).toMillis() > Probe.TIMEOUT_MILLIS / 2;
      }
      return false;
    }
  }
}
