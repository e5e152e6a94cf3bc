package dev.millrace.engine;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.engine.internal.pipeline.DeliverStage.Reached;
import dev.millrace.engine.internal.pipeline.LeadershipTerm;
import dev.millrace.engine.internal.pipeline.Pipeline;
import dev.millrace.engine.internal.pipeline.Rehearsal;
import dev.millrace.engine.internal.pipeline.RestartPolicy;
import dev.millrace.engine.internal.snapshot.OperatorRequests;
import dev.millrace.ha.Leadership;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one pipeline running: waits until this instance leads, builds a fresh one per attempt while
 * it does, and does what a failure asks for. Its state changes in one place, with a reason, logged.
 */
public final class Supervisor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private static final Duration LEAVES_AFTER = Duration.ofSeconds(5);

  private volatile PipelinePlan plan;
  private final Leadership leadership;
  private final Owner owner;
  private final PipelineMetrics metrics;
  private final CompletableFuture<PipelineState> begun = new CompletableFuture<>();
  private final CompletableFuture<PipelineState> end = new CompletableFuture<>();
  private final Object monitor = new Object();
  private final Thread thread;
  private volatile PipelineState state = new PipelineState.Waiting("");
  private volatile Instant since = Instant.now();
  private volatile @Nullable Pipeline running;

  /** How far the last pipeline came with copying; nothing where another one may go on. */
  private volatile CopyView copied = CopyView.NONE;

  private volatile boolean stopping;

  /** Whether the pipeline ever ran, in any leadership; of the supervising thread. */
  private boolean ran;

  public Supervisor(PipelinePlan plan, Leadership leadership, Owner owner) {
    this(plan, leadership, owner, new PipelineMetrics());
  }

  private Supervisor(
      PipelinePlan plan, Leadership leadership, Owner owner, PipelineMetrics metrics) {
    this.plan = plan;
    this.leadership = leadership;
    this.owner = owner;
    this.metrics = metrics;
    this.thread = new Thread(this::run, "millrace-" + plan.name());
  }

  /**
   * One that takes this one's place once it is closed, as after a start of the whole process, but
   * counts on.
   */
  public Supervisor successor(PipelinePlan next) {
    metrics.recorder.restarts.increment();
    return new Supervisor(next, leadership, owner, metrics);
  }

  public void start() {
    thread.start();
  }

  public String name() {
    return plan.name();
  }

  private static boolean isTrying(PipelineState state) {
    return state instanceof PipelineState.Starting || state instanceof PipelineState.Retrying;
  }

  /** Since when the pipeline has been in its state. */
  public Instant since() {
    return since;
  }

  public PipelineState state() {
    return state instanceof PipelineState.Waiting
        ? new PipelineState.Waiting(leadership.waitingFor())
        : state;
  }

  public PipelineMetrics metrics() {
    return metrics;
  }

  /** Bytes read ahead of the sink. */
  public long queueBytes() {
    Pipeline pipeline = running;
    return pipeline == null ? 0 : pipeline.queueBytes();
  }

  /** Documents that the sink could not take and keeps aside; 0 while it does not run. */
  public long deadLetters() {
    Pipeline pipeline = running;
    return pipeline == null ? 0 : pipeline.deadLetters();
  }

  /** Values that did not fit their columns since the pipeline started; 0 while it does not run. */
  public long mismatches() {
    Pipeline pipeline = running;
    return pipeline == null ? 0 : pipeline.mismatches();
  }

  /** Where copying stands now, or stood when the pipeline last ran in this leadership. */
  public CopyView copy() {
    Pipeline pipeline = running;
    return pipeline == null ? copied : pipeline.copy();
  }

  /**
   * Asks something of the pipeline while it runs.
   *
   * @return completes once it is done and stored, so that a restart keeps it; exceptionally with
   *     {@link MillraceException} where it cannot be
   */
  public CompletableFuture<Void> request(CopyRequest request) {
    Pipeline pipeline = running;
    return pipeline == null
        ? CompletableFuture.failedFuture(OperatorRequests.ended())
        : pipeline.request(request);
  }

  /** From its next start on, it runs by another plan of the same name. */
  public void replan(PipelinePlan next) {
    plan = next;
  }

  /** Completes with the first state that says what came of the start: running, or why not. */
  public CompletableFuture<PipelineState> begun() {
    return begun;
  }

  /**
   * Completes with {@code Stopped} or {@code Ended}, the first that there is: what stopped here is
   * tried again when this instance leads anew.
   */
  public CompletableFuture<PipelineState> end() {
    return end;
  }

  private void run() {
    PipelineState last;
    try {
      last = leadings();
    } catch (InterruptedException e) {
      last = new PipelineState.Ended();
    } catch (MillraceException e) {
      last = new PipelineState.Stopped(e.failure());
    }
    if (!last.equals(state)) {
      become(last);
    }
    end.complete(last);
  }

  /** One leadership after another, until it is told to stop or all is done. */
  private PipelineState leadings() throws InterruptedException {
    if (leadership.cluster().isPresent()) {
      rehearse();
    }
    PipelineState last = new PipelineState.Ended();
    while (!stopping) {
      Lead lead = leadership.await();
      lead.onLoss(this::deposed);
      last = lead(lead);
      become(last);
      if (last instanceof PipelineState.Ended) {
        return last;
      }
      if (last instanceof PipelineState.Stopped stopped) {
        end.complete(last);
        if (stopped.failure() instanceof Failure.Outdated) {
          // In a while: where all are outdated, it goes round.
          pause(LEAVES_AFTER, lead);
          lead.leave();
        }
        awaitLoss(lead);
        last = new PipelineState.Waiting("");
        become(last);
      }
    }
    return last instanceof PipelineState.Waiting ? new PipelineState.Ended() : last;
  }

  private void rehearse() {
    PipelinePlan now = plan;
    Thread.ofPlatform()
        .daemon()
        .name("millrace-" + now.name() + "-rehearse")
        .start(() -> Rehearsal.of(now, () -> state instanceof PipelineState.Waiting));
  }

  /** One leadership, from its first attempt to its end. */
  private PipelineState lead(Lead lead) throws InterruptedException {
    LeadershipTerm tenure = new LeadershipTerm(owner, lead);
    RestartPolicy attempts = new RestartPolicy(lead);
    if (ran) {
      attempts.ranBefore();
    }
    String lastError = "";
    for (int attempt = 1; lead.held() && !stopping; attempt++) {
      PipelinePlan now = plan;
      become(new PipelineState.Starting(attempt, lastError));
      MillraceException failure;
      Pipeline pipeline = null;
      try {
        pipeline = Pipeline.start(now, tenure, metrics.recorder, attempts.beginning());
        attempts.begun(pipeline.opened().start().position());
        ran = true;
        running = pipeline;
        if (!lead.held()) {
          deposed();
        }
        become(new PipelineState.Running(pipeline.opened().term()));
        Optional<MillraceException> why = runUntilEnd(pipeline, lead);
        if (why.isEmpty()) {
          return new PipelineState.Ended();
        }
        failure = why.get();
      } catch (MillraceException e) {
        failure = e;
      } catch (RuntimeException | Error e) {
        // Also an Error: a pipeline that nobody runs any more must not be shown as running.
        if (!stopping) {
          LOG.error("pipeline {}: internal error in Millrace", now.name(), e);
        }
        failure = Failure.fault(e);
      }
      if (stopping || !lead.held()) {
        break;
      }
      LOG.debug("pipeline {}: attempt {} failed", now.name(), attempt, failure);
      lastError = String.valueOf(failure.getMessage());
      Reached came = pipeline == null ? null : pipeline.reached();
      if (tenure.resumes()) {
        attempts.ranBefore();
      }
      switch (attempts.next(failure.failure(), now.copy(), came)) {
        case RestartPolicy.Next.Stop stop -> {
          return lead.held()
              ? new PipelineState.Stopped(stop.failure())
              : new PipelineState.Waiting("");
        }
        case RestartPolicy.Next.After after -> retry(failure, after.pause(), lead);
        case RestartPolicy.Next.TakeBack back -> {
          tenure = new LeadershipTerm(owner, lead);
          retry(failure, back.pause(), lead);
        }
      }
    }
    return stopping ? new PipelineState.Ended() : new PipelineState.Waiting("");
  }

  private void retry(MillraceException failure, Duration pause, Lead lead)
      throws InterruptedException {
    metrics.recorder.restarts.increment();
    become(new PipelineState.Retrying(failure.failure(), pause));
    pause(pause, lead);
  }

  /** Another instance leads, or will in a moment: whatever is under way here ends now. */
  private void deposed() {
    Pipeline pipeline = running;
    if (pipeline != null) {
      pipeline.end(Failure.fenced("this instance is no longer the leader"));
    }
    wake();
  }

  /** Why it ended; empty when it was told to stop, or was done. */
  private Optional<MillraceException> runUntilEnd(Pipeline pipeline, Lead lead)
      throws InterruptedException {
    boolean orderly = false;
    try {
      Optional<MillraceException> failure = pipeline.awaitEnd();
      orderly = failure.isEmpty();
      return failure;
    } catch (InterruptedException e) {
      if (!stopping) {
        throw e;
      }
      orderly = true;
      return Optional.empty();
    } finally {
      try {
        if (lead.held()) {
          pipeline.stop(orderly);
        } else {
          // What was read is another's to deliver.
          pipeline.close();
        }
      } finally {
        copied = stopping ? CopyView.NONE : pipeline.copy();
        running = null;
      }
    }
  }

  private void pause(Duration pause, Lead lead) throws InterruptedException {
    long until = System.nanoTime() + pause.toNanos();
    synchronized (monitor) {
      long left = pause.toNanos();
      while (!stopping && lead.held() && left > 0) {
        TimeUnit.NANOSECONDS.timedWait(monitor, left);
        left = until - System.nanoTime();
      }
    }
  }

  private void awaitLoss(Lead lead) throws InterruptedException {
    synchronized (monitor) {
      while (!stopping && lead.held()) {
        monitor.wait();
      }
    }
  }

  private void wake() {
    synchronized (monitor) {
      monitor.notifyAll();
    }
  }

  private void become(PipelineState next) {
    // Attempt after attempt is one trouble.
    if (!next.name().equals(state.name()) && !(isTrying(next) && isTrying(state))) {
      since = Instant.now();
    }
    state = next;
    metrics.recorder.became(next);
    switch (next) {
      case PipelineState.Waiting waiting -> copied = CopyView.NONE;
      case PipelineState.Starting starting -> {}
      default -> begun.complete(next);
    }
    switch (next) {
      case PipelineState.Stopped s ->
          LOG.error(
              "pipeline {}: stopped: {}. What to do: {}", plan.name(), s.detail(), s.advice());
      case PipelineState.Retrying r when r.failure() instanceof Failure.Again ->
          LOG.info("pipeline {}: {}", plan.name(), r.failure().message());
      case PipelineState.Retrying r ->
          LOG.warn("pipeline {}: retrying: {}", plan.name(), r.detail());
      case PipelineState.Starting s ->
          // The error is in the line before.
          LOG.info(
              "pipeline {}: starting{}",
              plan.name(),
              s.attempt() == 1 ? "" : " attempt " + s.attempt());
      default -> LOG.info("pipeline {}: {} {}", plan.name(), next.name(), next.detail());
    }
  }

  /** Stops within the plan's time; returns when it has. Several threads may call it. */
  @Override
  public void close() {
    boolean first;
    synchronized (monitor) {
      first = !stopping;
      stopping = true;
      monitor.notifyAll();
    }
    if (first) {
      // Once: a second interruption would cut short what is delivered and saved at the end.
      thread.interrupt();
    }
    try {
      thread.join(plan.stopWithin().plusSeconds(5).toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
