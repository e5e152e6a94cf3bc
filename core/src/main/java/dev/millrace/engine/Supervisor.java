package dev.millrace.engine;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.internal.stop.StoredStop;
import dev.millrace.engine.internal.pipeline.Attempts;
import dev.millrace.engine.internal.pipeline.EarlierStarts;
import dev.millrace.engine.internal.pipeline.HistoryWatch;
import dev.millrace.engine.internal.pipeline.Pipeline;
import dev.millrace.engine.internal.pipeline.Rehearsal;
import dev.millrace.engine.internal.pipeline.StopRecord;
import dev.millrace.engine.internal.pipeline.StopRequests;
import dev.millrace.engine.internal.pipeline.SupervisorStatus;
import dev.millrace.engine.internal.pipeline.TargetWatchdog;
import dev.millrace.engine.internal.snapshot.OperatorRequests;
import dev.millrace.ha.Leadership;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.Internal;
import dev.millrace.internal.RequestedStop;
import dev.millrace.internal.Unlisted;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.memory.OutOfMemory;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.TimedSink;
import dev.millrace.source.internal.views.ViewState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one pipeline running. It waits until this instance is the leader, starts the pipeline, and
 * restarts or stops it after an error. It logs each change of state.
 *
 * <p>A <em>run</em> lasts from one successful start of the pipeline to its end. A {@code Lead}
 * represents one period in which this instance is the leader.
 */
@Unlisted
public final class Supervisor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private static final Duration PAUSE_BEFORE_HANDOVER = Duration.ofSeconds(5);

  private volatile PipelinePlan plan;
  private final Leadership leadership;

  /** Identifies this process in the checkpoint store when it takes over the pipeline. */
  private final Owner owner;

  private final PipelineMetrics metrics;
  private final CompletableFuture<PipelineState> firstStartOutcome = new CompletableFuture<>();
  private final CompletableFuture<PipelineState> end = new CompletableFuture<>();
  private final Object monitor = new Object();
  private final Thread thread;
  private final TargetWatchdog watchdog;
  private final HistoryWatch history;
  private final StopRequests requests;
  private final StopRecord stopRecord;
  private final EarlierStarts earlierStarts = new EarlierStarts();

  /** Updates need no lock, because only the supervising thread writes this field once it runs. */
  private volatile SupervisorStatus status = SupervisorStatus.waiting(0);

  /**
   * Whether a successor has the metrics, so that a late end of this thread must not change them.
   */
  private volatile boolean hasSuccessor;

  private volatile boolean stopping;
  private volatile Predicate<Failure> retriesDeniedAccess = failure -> false;

  /** Whether {@link #reconnect} was called since the last attempt began. */
  private volatile boolean reconnecting;

  public Supervisor(PipelinePlan plan, Leadership leadership, Owner owner) {
    this(plan, leadership, owner, new PipelineMetrics(), System::nanoTime);
  }

  /**
   * @param nanoClock measures the waits for the target
   */
  Supervisor(
      PipelinePlan plan,
      Leadership leadership,
      Owner owner,
      PipelineMetrics metrics,
      LongSupplier nanoClock) {
    this(plan, leadership, owner, metrics, nanoClock, new StopRequests());
  }

  private Supervisor(
      PipelinePlan plan,
      Leadership leadership,
      Owner owner,
      PipelineMetrics metrics,
      LongSupplier nanoClock,
      StopRequests requests) {
    this.requests = requests;
    this.stopRecord = new StopRecord(requests);
    this.plan = plan;
    this.leadership = leadership;
    this.owner = owner;
    this.metrics = metrics;
    this.watchdog = new TargetWatchdog(plan.name(), nanoClock, this::endRunning);
    this.history =
        new HistoryWatch(
            plan.name(),
            () -> Optional.ofNullable(status.running()).map(it -> it.opened().copySource()),
            () -> this.plan.source().copying(CopyState.Edits.NONE),
            metrics.recorder);
    this.thread =
        new Thread(LogContext.ofPipeline(plan.name(), this::run), "millrace-" + plan.name());
  }

  /** Returns a supervisor to start after this one is closed. It continues the same metrics. */
  public Supervisor successor(PipelinePlan next) {
    hasSuccessor = true;
    Supervisor successor =
        new Supervisor(next, leadership, owner, metrics, System::nanoTime, requests);
    successor.earlierStarts.continueAfter(earlierStarts);

    successor.status = SupervisorStatus.waiting(runs());
    if (requestedStop().isPresent()) {
      successor.status = successor.status.withState(new PipelineState.Ended());
      metrics.recorder.became(successor.status.state());
      metrics.recorder.awaitsStart();
    } else {
      metrics.recorder.restarts.increment();
      metrics.recorder.interruptions.restartedOnRequest();
    }
    return successor;
  }

  /**
   * Lets an operator stop the pipeline, and start it again. While it is stopped, its state is
   * {@code Ended}, but {@link #end} does not complete. A request takes effect when this supervisor
   * is closed, and its {@link #successor} is started.
   */
  @Internal
  public void acceptStops(Runnable whenStoredStopIsFound) {
    requests.enable(whenStoredStopIsFound);
  }

  /**
   * Puts a stop in force, which the successor stores with {@link #storeStop}. Fails on a follower.
   */
  @Internal
  public void requestStop() {
    requests.stop(state());
  }

  /** Ends a requested stop. Does nothing on a follower. */
  @Internal
  public void requestStart() {
    requests.start();
  }

  /** The operator's stop that is in force; empty on a follower. */
  @Internal
  public Optional<RequestedStop> requestedStop() {
    return requests.inForce();
  }

  /** Stores the requested stop, and lets the metrics show how long the oplog lasts. */
  @Internal
  public RequestedStop storeStop() {
    RequestedStop result = requests.store(plan);
    history.awaitFirstCheck();
    return result;
  }

  /**
   * Lets the first start apply the plan's {@code --overwrite}, although the pipeline ran before.
   */
  @Internal
  public void allowOverwrite() {
    earlierStarts.allowOverwrite(true);
  }

  /**
   * Ends a requested stop of this closed supervisor for good, so that the tables can pass to other
   * pipelines.
   *
   * @return why that could not be stored; empty if it was
   */
  @Internal
  public Optional<String> abandonStop() {
    return requests.abandon(plan);
  }

  public void start() {
    thread.start();
  }

  public String name() {
    return plan.name();
  }

  /** Since when the pipeline has been in its state. */
  public Instant since() {
    return status.since();
  }

  /**
   * How many runs have begun, also under earlier supervisors of this pipeline. Once it has grown,
   * {@link #copy} shows no earlier run.
   */
  @Internal
  public long runs() {
    return status.runs();
  }

  public PipelineState state() {
    PipelineState state = status.state();
    return state instanceof PipelineState.Waiting
        ? new PipelineState.Waiting(leadership.waitingFor())
        : state;
  }

  /**
   * Returns an error if the target or the source has not answered for too long. The pipeline is not
   * healthy then.
   */
  public Optional<Failure> silence() {
    return watchdog
        .silence()
        .or(() ->
            Optional.ofNullable(status.running()).flatMap(it -> it.opened().source().silence()));
  }

  public PipelineMetrics metrics() {
    return metrics;
  }

  /** The bytes of changes that were read from the source, and are queued for the target. */
  public long queueBytes() {
    Pipeline pipeline = status.running();
    return pipeline == null ? 0 : pipeline.queueBytes();
  }

  /** The number of dead letters; 0 while the pipeline is not running. */
  public long deadLetters() {
    Pipeline pipeline = status.running();
    return pipeline == null ? 0 : pipeline.opened().sink().deadLetters();
  }

  /**
   * The number of values that did not fit their columns since the pipeline started; 0 while it does
   * not run.
   */
  public long mismatches() {
    Pipeline pipeline = status.running();
    return pipeline == null ? 0 : pipeline.opened().sink().mismatches();
  }

  /**
   * Counts the document values that are missing from their columns, by collection and field path;
   * empty while the pipeline does not run.
   */
  public Map<Namespace, Map<String, Long>> missingValues() {
    Pipeline pipeline = status.running();
    return pipeline == null ? Map.of() : pipeline.opened().sink().missingValues();
  }

  /**
   * The schema changes, such as new columns, that the sink has yet to complete; empty while the
   * pipeline does not run.
   */
  public List<Finding> postponedChanges() {
    Pipeline pipeline = status.running();
    return pipeline == null ? List.of() : pipeline.opened().sink().postponedChanges();
  }

  /** See {@link TimedSink}; empty while the pipeline does not run, or if its target cannot tell. */
  @Internal
  public Map<Namespace, Double> tableShares() {
    Pipeline pipeline = status.running();
    return pipeline != null && pipeline.opened().sink() instanceof TimedSink it
        ? it.tableShares()
        : Map.of();
  }

  /** How the pipeline keeps its views current; empty while it does not run. */
  @Internal
  public List<ViewState> views() {
    Pipeline pipeline = status.running();
    return pipeline == null ? List.of() : ViewState.of(pipeline.opened().source());
  }

  /**
   * The progress of the snapshots. While the pipeline is not running, this returns the progress at
   * the end of this leader's last run.
   */
  public CopyView copy() {
    return status.copy();
  }

  /**
   * Submits an operator's request, such as for a new snapshot, to the running pipeline.
   *
   * @return completes when the effect is stored, or fails with a {@link MillraceException}
   */
  public CompletableFuture<Void> request(CopyRequest request) {
    Pipeline pipeline = status.running();
    return pipeline == null
        ? CompletableFuture.failedFuture(
            requestedStop()
                .map(it -> new StoredStop(it.time()).refusal())
                .orElseGet(OperatorRequests::notRunningError))
        : pipeline.request(request);
  }

  /**
   * Asks the pipeline to deliver all changes from before the start of its current run, and to
   * commit them at once. The pipeline must be running, with snapshots enabled. This does not wait
   * for pending snapshots.
   *
   * @return completes when the target has stored all changes up to that time, and the result of
   *     {@link #copy} has been updated since this call; fails with a {@link MillraceException} if
   *     this run ends first
   */
  public CompletableFuture<Void> catchUp() {
    Pipeline pipeline = status.running();
    return pipeline == null
        ? CompletableFuture.failedFuture(OperatorRequests.notRunningError())
        : pipeline.catchUp();
  }

  /** Sets the plan for the next start. It must have the same name. */
  public void replan(PipelinePlan next) {
    plan = next;
  }

  /** As {@link #replan}, and restarts the pipeline at once, without giving up leadership. */
  @Internal
  public void reconnect(PipelinePlan next) {
    Pipeline outdated;
    synchronized (monitor) {
      plan = next;
      reconnecting = true;
      outdated = status.running();
      monitor.notifyAll();
    }
    if (outdated != null) {
      outdated.end(restartForNewLogin());
    }
  }

  /** Returns the error that makes the pipeline restart at once, to use changed credentials. */
  private static MillraceException restartForNewLogin() {
    return new MillraceException(
        new Failure.Again("MR-NEW-LOGIN", "connecting with the new login"), null);
  }

  /**
   * Sets the test that decides whether a denied access is retried even if the pipeline never ran.
   * By default such an error stops the pipeline. The supervising thread calls the test after each
   * error, and the test may call {@link #reconnect}.
   */
  @Internal
  public void retryIf(Predicate<Failure> test) {
    retriesDeniedAccess = test;
  }

  private PipelinePlan planForAttempt() {
    synchronized (monitor) {
      reconnecting = false;
      return plan;
    }
  }

  /**
   * Completes with the outcome of the first start: {@code Running}, or the state after an error.
   */
  public CompletableFuture<PipelineState> begun() {
    return firstStartOutcome;
  }

  /**
   * Completes with the first {@code Stopped} or {@code Ended}. A stopped pipeline still starts
   * again if this instance is elected again.
   */
  public CompletableFuture<PipelineState> end() {
    return end;
  }

  private void run() {
    Thread watchdogThread =
        Thread.ofPlatform()
            .daemon()
            .name(thread.getName() + "-watchdog")
            .start(LogContext.inherited(watchdog::run));

    Thread.ofPlatform()
        .daemon()
        .name(thread.getName() + "-oplog")
        .start(LogContext.inherited(history::run));
    PipelineState last;
    try {
      last = supervise();
    } catch (InterruptedException e) {
      last = new PipelineState.Ended();
    } catch (MillraceException e) {
      last = new PipelineState.Stopped(e.failure());
    } finally {
      watchdogThread.interrupt();
      history.stop();
    }
    if (!last.equals(status.state())) {
      become(last);
    }
    end.complete(last);
  }

  /** Runs the pipeline whenever this instance is the leader, until it is closed or done. */
  private PipelineState supervise() throws InterruptedException {
    if (leadership.cluster().isPresent() && requestedStop().isEmpty()) {
      runTrialStarts();
    }
    PipelineState last = new PipelineState.Ended();
    while (!stopping) {
      Lead lead = leadership.await();
      requests.ledBy(lead);
      lead.onLoss(this::onLeadershipLost);
      if (leadership.cluster().isPresent() && !requests.isStartAsked()) {
        // Another leader may have run the pipeline since the operator has given consent.
        earlierStarts.allowOverwrite(false);
      }
      if (requestedStop().isEmpty()) {
        try (Attempts attempts = new Attempts(owner, lead, stopRecord, earlierStarts)) {
          last = runWhileLeader(lead, attempts);
        }
      }
      if (requestedStop().isPresent() && !stopping) {
        last = awaitStart(lead);
        continue;
      }
      become(last);
      if (last instanceof PipelineState.Ended) {
        return last;
      }
      if (last instanceof PipelineState.Stopped stopped) {
        end.complete(last);
        if (stopped.failure() instanceof Failure.Outdated) {
          // This version of Millrace is too old to read the stored state, so let another instance
          // try. Pause first, or leadership would rotate rapidly if all instances are too old.
          pause(PAUSE_BEFORE_HANDOVER, lead);
          lead.leave();
        }
        awaitLoss(lead);
        if (stopping) {
          // Do not enter Waiting, because that resets the lag metric. A successor() of this
          // supervisor shares the metrics, and must continue to report the lag.
          return new PipelineState.Ended();
        }
        last = new PipelineState.Waiting("");
        become(last);
      }
    }
    return last instanceof PipelineState.Waiting ? new PipelineState.Ended() : last;
  }

  /**
   * Keeps a pipeline that was stopped on request at rest, until it is closed or leadership is lost.
   */
  private PipelineState awaitStart(Lead lead) throws InterruptedException {
    become(new PipelineState.Ended());
    awaitLoss(lead);
    if (!stopping) {
      become(new PipelineState.Waiting(""));
    }
    return status.state();
  }

  /**
   * Runs trial starts, which write nothing, in the background while this instance is a follower.
   */
  private void runTrialStarts() {
    PipelinePlan currentPlan = plan;
    Thread.ofPlatform()
        .daemon()
        .name("millrace-" + currentPlan.name() + "-rehearse")
        .start(
            LogContext.inherited(() ->
                Rehearsal.run(currentPlan, () -> status.state() instanceof PipelineState.Waiting)));
  }

  /**
   * Starts and restarts the pipeline while this instance is the leader. Returns the state to enter
   * once leadership is lost, or the pipeline has ended or must stay stopped.
   */
  private PipelineState runWhileLeader(Lead lead, Attempts attempts) throws InterruptedException {
    String lastError = "";
    for (int attempt = 1; lead.held() && !stopping; attempt++) {
      TargetWatchdog.Connections connections = watchdog.nextStart();
      PipelinePlan currentPlan = planForAttempt().watchedBy(connections);
      become(new PipelineState.Starting(attempt, lastError));
      MillraceException failure;
      try {
        Pipeline pipeline = Pipeline.open(currentPlan, attempts, metrics.recorder);
        // Show the run before its threads start. Otherwise the target could have its changes while
        // the state is still Starting, and requests are refused.
        publish(status.withRun(pipeline));
        if (!lead.held()) {
          onLeadershipLost();
        } else if (reconnecting) {
          pipeline.end(restartForNewLogin());
        }
        Optional<MillraceException> why = runUntilEnd(pipeline, lead);
        if (why.isEmpty()) {
          return new PipelineState.Ended();
        }
        failure = why.get();
      } catch (MillraceException e) {
        failure = e;
      } catch (RuntimeException | Error e) {
        // Catch an Error too, or the status would show a dead pipeline as running.
        if (!stopping) {
          CodedLog.error(
              LOG, "MR-INTERNAL", "pipeline {}: internal error in Millrace", currentPlan.name(), e);
        }
        failure = e instanceof OutOfMemoryError oom ? Failure.outOfMemory(oom) : Failure.fault(e);
      }
      OutOfMemory.reportIfCauseOf(failure);
      failure = connections.causeOf(failure);
      if (stopping || !lead.held() || requestedStop().isPresent()) {
        break;
      }
      LOG.debug("pipeline {}: attempt {} failed", currentPlan.name(), attempt, failure);
      lastError = String.valueOf(failure.getMessage());
      boolean mayRetryAccess = retriesDeniedAccess.test(failure.failure()) || reconnecting;
      switch (attempts.failed(failure.failure(), currentPlan.copy(), mayRetryAccess)) {
        case Attempts.Next.Stop stop -> {
          return lead.held()
              ? new PipelineState.Stopped(stop.failure())
              : new PipelineState.Waiting("");
        }
        case Attempts.Next.Retry next -> retry(failure, next.pause(), lead);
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

  /** Ends the running pipeline, because this instance has lost leadership. */
  private void onLeadershipLost() {
    endRunning(Failure.fenced("this instance is no longer the leader"));
    wake();
  }

  private void endRunning(MillraceException why) {
    Pipeline pipeline = status.running();
    if (pipeline != null) {
      pipeline.end(why);
    }
  }

  /** Returns the error that ended the pipeline; empty if it was closed or done. */
  private Optional<MillraceException> runUntilEnd(Pipeline pipeline, Lead lead)
      throws InterruptedException {
    boolean orderly = false;
    try {
      pipeline.start();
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
          // Leadership is lost, so discard the queued changes. The new leader reads and delivers
          // them.
          pipeline.close();
        }
      } finally {
        status = status.afterRun(stopping ? CopyView.NONE : pipeline.copy());
      }
    }
  }

  private void pause(Duration pause, Lead lead) throws InterruptedException {
    long until = System.nanoTime() + pause.toNanos();
    synchronized (monitor) {
      long left = pause.toNanos();
      while (!stopping && !reconnecting && lead.held() && left > 0) {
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
    publish(status.withState(next));
  }

  private void publish(SupervisorStatus changed) {
    PipelineState next = changed.state();
    if (!hasSuccessor) {
      metrics.recorder.became(next);
      if (next instanceof PipelineState.Ended && requestedStop().isPresent()) {
        metrics.recorder.awaitsStart();
      }
    }
    status = changed;
    if (!(next instanceof PipelineState.Waiting || next instanceof PipelineState.Starting)) {
      firstStartOutcome.complete(next);
    }
    switch (next) {
      case PipelineState.Stopped s ->
          CodedLog.error(
              LOG,
              s.failure().code(),
              "pipeline {}: stopped: {}. What to do: {}",
              plan.name(),
              s.detail(),
              s.advice());
      case PipelineState.Retrying r when r.failure() instanceof Failure.Again ->
          LOG.info("pipeline {}: {}", plan.name(), r.failure().message());
      case PipelineState.Retrying r ->
          CodedLog.warn(LOG, r.failure(), "pipeline {}: retrying: {}", plan.name(), r.detail());
      case PipelineState.Starting s ->
          // Do not repeat the error, which the previous log line has.
          LOG.info(
              "pipeline {}: starting{}",
              plan.name(),
              s.attempt() == 1 ? "" : " attempt " + s.attempt());
      case PipelineState.Ended ended when !stopping && requestedStop().isPresent() ->
          LOG.info("pipeline {}: stopped on request, until you run `millrace start`", plan.name());
      default -> LOG.info("pipeline {}: {} {}", plan.name(), next.name(), next.detail());
    }
  }

  /**
   * Stops the pipeline and waits for its end, at most for the plan's {@code stopWithin} plus five
   * seconds. If the stop is not recorded by then, that can take four more. Thread-safe.
   */
  @Override
  public void close() {
    boolean first;
    synchronized (monitor) {
      first = !stopping;
      stopping = true;
      monitor.notifyAll();
    }
    if (first) {
      // Interrupt only at the first call. A second interrupt would abort the last delivery and
      // save.
      thread.interrupt();
    }
    boolean isOnRequest = requestedStop().isPresent();
    if (isOnRequest && status.running() == null) {
      // A start can wait long for a target that is down, and must not write after the stop.
      watchdog.disconnect();
    }
    try {
      thread.join(plan.stopWithin().plusSeconds(5).toMillis());
      if (isOnRequest) {
        watchdog.disconnect();
      }
      stopRecord.storeIfDue(plan);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
