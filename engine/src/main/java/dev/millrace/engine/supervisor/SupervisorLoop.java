package dev.millrace.engine.supervisor;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.pipeline.Attempts;
import dev.millrace.engine.pipeline.EarlierStarts;
import dev.millrace.engine.pipeline.HistoryWatch;
import dev.millrace.engine.pipeline.MetricsRecorder;
import dev.millrace.engine.pipeline.PendingStart;
import dev.millrace.engine.pipeline.Pipeline;
import dev.millrace.engine.pipeline.Rehearsal;
import dev.millrace.engine.pipeline.StopWriter;
import dev.millrace.engine.pipeline.SupervisorRequests;
import dev.millrace.engine.pipeline.SupervisorRequests.Stop;
import dev.millrace.engine.pipeline.SupervisorState;
import dev.millrace.engine.pipeline.SupervisorState.Active;
import dev.millrace.engine.pipeline.SupervisorState.Resting;
import dev.millrace.engine.pipeline.TargetWatchdog;
import dev.millrace.ha.Leadership;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.RequestedStop;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.memory.OutOfMemory;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.owner.Run;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread of a {@link Supervisor}, which makes all changes of its state. Other threads only
 * leave {@link SupervisorRequests}.
 *
 * <p>A leader goes from {@code Starting} to {@code Running}, and after an error to {@code Retrying}
 * or {@code Stopped}. A stop on request leads from each of these, and from {@code Ended}, to {@link
 * Resting}. A start leads from there to {@code Starting}. The loss of leadership leads back to
 * {@code Waiting}, except from {@code Ended}.
 */
final class SupervisorLoop {
  private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

  private static final Duration PAUSE_BEFORE_HANDOVER = Duration.ofSeconds(5);

  final Leadership leadership;

  /** Identifies this process in the checkpoint store when it takes over the pipeline. */
  final Owner owner;

  final StatusPublisher status;
  final SupervisorRequests requests;
  final TargetWatchdog watchdog;
  final EarlierStarts earlierStarts = new EarlierStarts();
  final StopWriter stops = new StopWriter();
  final Thread thread;

  /** The plan for the next start. */
  volatile PipelinePlan plan;

  /** See {@link Supervisor#retryIf}. */
  volatile Predicate<Failure> retriesDeniedAccess = failure -> false;

  /** See {@link Supervisor#beforeStarts}. */
  volatile Runnable beforeStarts = () -> {};

  private final MetricsRecorder metrics;
  private final HistoryWatch history;

  SupervisorLoop(
      PipelinePlan plan,
      Leadership leadership,
      Owner owner,
      MetricsRecorder metrics,
      LongSupplier nanoClock) {
    this.plan = plan;
    this.leadership = leadership;
    this.owner = owner;
    this.metrics = metrics;
    this.status = new StatusPublisher(plan.name(), metrics);
    this.watchdog = new TargetWatchdog(plan.name(), nanoClock, this::endRunning);
    this.history =
        new HistoryWatch(
            plan.name(),
            () -> running().map(it -> it.opened().copySource()),
            () -> this.plan.source().copying(CopyState.Edits.NONE),
            metrics);
    this.thread =
        new Thread(LogContext.ofPipeline(plan.name(), this::run), "millrace-" + plan.name());
    this.requests = new SupervisorRequests(thread::interrupt);
  }

  void continueAfter(SupervisorLoop predecessor) {
    status.continueAfter(predecessor.status);
    requests.continueAfter(predecessor.requests);
    earlierStarts.continueAfter(predecessor.earlierStarts);
    stops.continueAfter(predecessor.stops);
  }

  Optional<Pipeline> running() {
    return Optional.ofNullable(status.get().running());
  }

  Optional<Resting> resting() {
    return status.get().resting();
  }

  private PipelineState shown() {
    return status.get().state().shown();
  }

  private void run() {
    Thread watchdogThread = startHelper("watchdog", watchdog::run);
    startHelper("oplog", history::run);
    try {
      supervise();
    } catch (MillraceException e) {
      status.become(new PipelineState.Stopped(e.failure()));
    } finally {
      watchdogThread.interrupt();
      history.stop();
    }
    status.end().complete(shown());
  }

  private Thread startHelper(String role, Runnable work) {
    return Thread.ofPlatform()
        .daemon()
        .name(thread.getName() + "-" + role)
        .start(LogContext.inherited(work));
  }

  /** Serves each leadership of this instance, until the supervisor is closed or its work done. */
  private void supervise() {
    if (leadership.cluster().isPresent() && resting().isEmpty()) {
      // Trial starts write nothing. They make the failover to this follower faster.
      PipelinePlan trial = plan;
      startHelper(
          "rehearse", () -> Rehearsal.run(trial, () -> shown() instanceof PipelineState.Waiting));
    }
    while (!requests.isClosed() && !isDone()) {
      resting().map(Resting::lead).or(this::awaitLeadership).ifPresent(this::serve);
    }
    requests.unansweredStop().ifPresent(it -> rest(it, status.get().state(), Optional.empty()));
    // A stop on request stays, because a successor continues it.
    if (!(shown() instanceof PipelineState.Ended)) {
      status.become(new PipelineState.Ended());
    }
  }

  private boolean isDone() {
    return status.get().state().equals(new Active(new PipelineState.Ended()));
  }

  private Optional<Lead> awaitLeadership() {
    try {
      return Optional.of(leadership.await());
    } catch (InterruptedException request) {
      return Optional.empty();
    }
  }

  /** Runs, stops and starts the pipeline for as long as this leadership lasts. */
  private void serve(Lead lead) {
    requests.ledBy(lead);
    lead.onLoss(this::onLeadershipLost);
    if (leadership.cluster().isPresent() && !requests.isStartAsked()) {
      // Another leader may have run the pipeline since the operator has given consent.
      earlierStarts.allowOverwrite(false);
    }
    do {
      // A successor has inherited the stop, and must report it as the outcome of its start.
      resting()
          .filter(any -> !requests.isStartAsked())
          .ifPresentOrElse(status::become, () -> runPipeline(lead));
      answerStops(lead);
    } while (isAskedToResume() && !requests.isClosed());

    // A closed supervisor does not enter Waiting, because that resets the lag metric. Its successor
    // shares the metrics, and must continue to report the lag.
    if (!requests.isClosed() && !isDone() && !(shown() instanceof PipelineState.Waiting)) {
      status.become(new PipelineState.Waiting(""));
    }
  }

  private boolean isAskedToResume() {
    return resting().isPresent() && requests.isStartAsked();
  }

  /**
   * Waits while the pipeline does not run, and answers the stops that arrive meanwhile. An operator
   * can stop a failed pipeline, or repeat a stop that was not stored.
   */
  private void answerStops(Lead lead) {
    boolean isFinal = isDone() && !requests.acceptsStops();
    while (true) {
      Optional<Stop> stop = requests.awaitStop(lead, () -> isFinal || isAskedToResume());
      if (stop.isEmpty()) {
        return;
      }
      rest(stop.get(), status.get().state(), Optional.empty());
    }
  }

  /** Runs the pipeline, and enters the state that follows. */
  private void runPipeline(Lead lead) {
    resting().ifPresent(Resting::closeRun);
    Attempts attempts = new Attempts(owner, lead, requests, stops, earlierStarts);
    PipelineState outcome = runWhileLeader(lead, attempts);
    Optional<Stop> requested = requests.awaitStop(lead, () -> true);
    Optional<StoredStop> stored = attempts.storedStop();
    Run run = attempts.run();
    if (requested.isPresent() || stored.isPresent()) {
      lead.onLoss(run::close);
    }
    if (requested.isPresent()) {
      rest(requested.get(), new Active(outcome), Optional.of(run));
    } else if (stored.isPresent()) {
      RequestedStop stop = new RequestedStop(stored.get().time(), Optional.empty());
      status.become(new Resting(stop, lead, Optional.of(run), true));
    } else {
      run.close();
      status.become(outcome);
      handOverIfOutdated(outcome, lead);
    }
  }

  /**
   * Enters the state {@link Resting}, stores the stop, and answers the request.
   *
   * @param before the state in which the request has found the pipeline
   * @param run the run that the request has ended
   */
  private void rest(Stop request, SupervisorState before, Optional<Run> run) {
    Resting resting = before instanceof Resting it ? it : unstored(request, before.shown(), run);
    status.become(resting);
    // The answer says how long the oplog keeps the resume position.
    CompletableFuture<?> oplogCheck = history.checkSoon();
    if (resting.mayStore()) {
      resting = resting.with(stops.storeStop(plan, resting.stop().time(), request.lead()));
      status.become(resting);
    }
    oplogCheck.join();
    if (request.lead().held()) {
      request.answer().complete(resting.stop());
    }
  }

  private static Resting unstored(Stop request, PipelineState before, Optional<Run> run) {
    boolean isForeign =
        before instanceof PipelineState.Stopped(Failure why) && StopWriter.isStateOfAnother(why);
    String reason = isForeign ? before.detail() : "Millrace is still storing it";
    return new Resting(
        new RequestedStop(request.time(), Optional.of(reason)), request.lead(), run, !isForeign);
  }

  /**
   * Lets another instance try, if this version of Millrace is too old to read the stored state. It
   * pauses first, or leadership would rotate rapidly if all instances are too old.
   */
  private void handOverIfOutdated(PipelineState state, Lead lead) {
    if (state instanceof PipelineState.Stopped(Failure.Outdated why)) {
      requests.pause(PAUSE_BEFORE_HANDOVER, lead);
      if (!requests.mustEndRun()) {
        lead.leave();
      }
    }
  }

  /**
   * Starts and restarts the pipeline while this instance is the leader. Returns the state to enter
   * once leadership is lost, or the pipeline has ended or failed.
   */
  private PipelineState runWhileLeader(Lead lead, Attempts attempts) {
    String lastError = "";
    for (int attempt = 1; lead.held() && !requests.mustEndRun(); attempt++) {
      TargetWatchdog.Connections connections = watchdog.nextStart();
      requests.connecting();
      PipelinePlan current = connections.watch(plan);
      status.become(new PipelineState.Starting(attempt, lastError));
      if (attempt == 1) {
        beforeStarts.run();
      }
      Optional<MillraceException> error = attempt(current, attempts, lead);
      if (error.isEmpty()) {
        // A request also ends a run without an error, but the pipeline's work is not done then.
        if (requests.mustEndRun() || !lead.held()) {
          break;
        }
        return new PipelineState.Ended();
      }
      OutOfMemory.reportIfCauseOf(error.get());
      MillraceException failure = connections.causeOf(error.get());
      if (!lead.held() || requests.mustEndRun() || attempts.storedStop().isPresent()) {
        break;
      }
      LOG.debug("pipeline {}: attempt {} failed", current.name(), attempt, failure);
      lastError = String.valueOf(failure.getMessage());
      boolean mayRetryAccess =
          retriesDeniedAccess.test(failure.failure()) || requests.isReconnectAsked();
      switch (attempts.failed(failure.failure(), current.copy(), mayRetryAccess)) {
        case Attempts.Next.Stop(Failure why) -> {
          return lead.held() ? new PipelineState.Stopped(why) : new PipelineState.Waiting("");
        }
        case Attempts.Next.Retry(Duration pause) -> {
          metrics.restarts.increment();
          status.become(new PipelineState.Retrying(failure.failure(), pause));
          requests.pause(pause, lead);
        }
      }
    }
    return requests.isClosed() ? new PipelineState.Ended() : new PipelineState.Waiting("");
  }

  /** Returns the error that ended the attempt; empty if a request ended it, or it is done. */
  private Optional<MillraceException> attempt(PipelinePlan current, Attempts attempts, Lead lead) {
    try {
      Pipeline pipeline = open(current, attempts);
      // Show the run before its threads start. Otherwise the target could have its changes while
      // the state is still Starting, and requests are refused.
      status.beginRun(pipeline);
      if (!lead.held()) {
        onLeadershipLost();
      } else if (requests.isReconnectAsked()) {
        pipeline.end(restartForNewLogin());
      }
      return runUntilEnd(pipeline, lead);
    } catch (MillraceException e) {
      return Optional.of(e);
    } catch (RuntimeException | Error e) {
      // Catch an Error too, or the status would show a dead pipeline as running.
      if (!requests.mustEndRun()) {
        CodedLog.error(
            LOG, "MR-INTERNAL", "pipeline {}: internal error in Millrace", current.name(), e);
      }
      return Optional.of(
          e instanceof OutOfMemoryError oom ? Failure.outOfMemory(oom) : Failure.fault(e));
    }
  }

  private Pipeline open(PipelinePlan current, Attempts attempts) {
    PendingStart start =
        new PendingStart(current.name(), () -> Pipeline.open(current, attempts, metrics));
    return requests.unlessRunMustEnd(start::await).orElseGet(() -> abort(start));
  }

  /** Ends a start because of a request. Returns the pipeline if it has succeeded meanwhile. */
  private Pipeline abort(PendingStart start) {
    if (requests.unansweredStop().isPresent()) {
      // An operator waits for the answer, and the target may be down.
      watchdog.disconnect();
    }
    try {
      return start.interrupt(plan.stopWithin());
    } catch (MillraceException e) {
      watchdog.disconnect();
      throw e;
    }
  }

  private Optional<MillraceException> runUntilEnd(Pipeline pipeline, Lead lead) {
    Pipeline.Ending ending = Pipeline.Ending.RESTART;
    try {
      pipeline.start();
      Optional<MillraceException> failure =
          requests.unlessRunMustEnd(pipeline::awaitEnd).flatMap(why -> why);
      if (failure.isEmpty()) {
        ending =
            requests.unansweredStop().isPresent() ? Pipeline.Ending.REST : Pipeline.Ending.EXIT;
      }
      return failure;
    } finally {
      try {
        // If leadership is lost, discard the queued changes. The new leader delivers them.
        if (lead.held()) {
          stops.noteEnd(plan, ending, pipeline.finish(ending));
        }
      } finally {
        pipeline.close();
        status.endRun(pipeline, !requests.isClosed());
      }
    }
  }

  /** Ends the running pipeline, so that it connects with the logins of a new plan. */
  void reconnect(PipelinePlan next) {
    plan = next;
    requests.reconnect();
    endRunning(restartForNewLogin());
  }

  private static MillraceException restartForNewLogin() {
    return new MillraceException(
        new Failure.Again("MR-NEW-LOGIN", "connecting with the new login"), null);
  }

  private void onLeadershipLost() {
    endRunning(Failure.fenced("this instance is no longer the leader"));
    requests.wake();
  }

  private void endRunning(MillraceException why) {
    running().ifPresent(it -> it.end(why));
  }
}
