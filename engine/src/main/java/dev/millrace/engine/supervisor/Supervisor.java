package dev.millrace.engine.supervisor;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.engine.CopyRequest;
import dev.millrace.engine.CopyView;
import dev.millrace.engine.LastRun;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.pipeline.Pipeline;
import dev.millrace.engine.pipeline.SupervisorState.Resting;
import dev.millrace.engine.snapshot.OperatorRequests;
import dev.millrace.ha.Leadership;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.sink.parts.ColumnCounts;
import dev.millrace.sink.parts.FollowedDefinitions;
import dev.millrace.sink.parts.Postponing;
import dev.millrace.sink.parts.Retyping;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.sink.parts.TableTimes;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.source.internal.views.ViewState;
import dev.millrace.source.parts.SilenceReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Keeps one pipeline running. It waits until this instance is the leader, starts the pipeline, and
 * restarts or stops it after an error. This class shows the state and takes requests, and {@code
 * SupervisorLoop} does the work. Thread-safe.
 *
 * <p>A <em>run</em> lasts from one successful start of the pipeline to its end. A {@code Lead}
 * represents one period in which this instance is the leader.
 */
public final class Supervisor implements AutoCloseable {
  private final PipelineMetrics metrics;
  private final SupervisorLoop loop;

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
    this.metrics = metrics;
    this.loop = new SupervisorLoop(plan, leadership, owner, metrics.recorder, nanoClock);
  }

  /**
   * Returns a supervisor with a new plan, to start after this one is closed. It continues the same
   * metrics, and a stop on request.
   */
  public Supervisor successor(PipelinePlan next) {
    Supervisor successor =
        new Supervisor(next, loop.leadership, loop.owner, metrics, System::nanoTime);
    successor.loop.continueAfter(loop);
    return successor;
  }

  /**
   * Allows {@link #stop}. Without this call, a stored stop is an error. Call it before {@link
   * #start}.
   *
   * @param whenChanged runs on the supervising thread when a stop on request begins or ends
   */
  public void acceptStops(Runnable whenChanged) {
    loop.status.whenRestChanges(whenChanged);
    loop.requests.acceptStops();
  }

  /**
   * Stops the pipeline on request, until {@link #resume}. Its state is then {@code Ended}, but
   * {@link #end} does not complete. If it is stopped already, this stores the stop again.
   *
   * @return completes when the pipeline has no connections, and says whether the stop is stored;
   *     fails if this instance loses leadership first
   * @throws MillraceException on a follower, or without {@link #acceptStops}
   */
  public CompletableFuture<RequestedStop> stop() {
    return loop.requests.stop();
  }

  /** Ends a stop on request, and lets the next start lift a stored one. Ignored on a follower. */
  public void resume() {
    loop.requests.start();
  }

  /** The operator's stop that is in force; empty on a follower. */
  public Optional<RequestedStop> stopInForce() {
    return loop.resting().map(Resting::stop);
  }

  /**
   * Ends a requested stop of this closed supervisor for good, so that the tables can pass to other
   * pipelines.
   *
   * @return why that could not be stored; empty if it was
   */
  public Optional<String> abandonStop() {
    loop.resting().ifPresent(Resting::closeRun);
    return loop.resting()
        .filter(it -> it.mayStore() && it.lead().held())
        .flatMap(any -> loop.stops.lift(loop.plan));
  }

  /**
   * Lets the first start apply the plan's {@code --overwrite}, although the pipeline ran before.
   */
  public void allowOverwrite() {
    loop.earlierStarts.allowOverwrite(true);
  }

  /**
   * Sets what the supervising thread does before the first attempt of each leadership, and after
   * each stop on request. The state is {@code Starting} then, and the pipeline has no connections.
   */
  public void beforeStarts(Runnable work) {
    loop.beforeStarts = work;
  }

  public void start() {
    loop.thread.start();
  }

  public String name() {
    return loop.plan.name();
  }

  /** Since when the pipeline has been in its state. */
  public Instant since() {
    return loop.status.get().since();
  }

  /**
   * How many runs have begun, also under earlier supervisors of this pipeline. Once it has grown,
   * {@link #copy} shows no earlier run.
   */
  public long runs() {
    return loop.status.get().runs();
  }

  public PipelineState state() {
    PipelineState state = loop.status.get().state().shown();
    return state instanceof PipelineState.Waiting
        ? new PipelineState.Waiting(loop.leadership.waitingFor())
        : state;
  }

  /**
   * Returns an error if the target or the source has not answered for too long. The pipeline is not
   * healthy then.
   */
  public Optional<Failure> silence() {
    return loop.watchdog
        .silence()
        .or(() ->
            loop.running()
                .flatMap(it -> it.opened().source().parts().silenceReport())
                .flatMap(SilenceReport::silence));
  }

  public PipelineMetrics metrics() {
    return metrics;
  }

  /** The bytes of changes that were read from the source, and are queued for the target. */
  public long queueBytes() {
    return loop.running().map(Pipeline::queueBytes).orElse(0L);
  }

  /** The number of dead letters; 0 while the pipeline is not running. */
  public long deadLetters() {
    return sinkParts().deadLetters();
  }

  /**
   * The number of values that did not fit their columns since the pipeline started; 0 while it does
   * not run.
   */
  public long mismatches() {
    return sinkParts().columnCounts().map(ColumnCounts::mismatches).orElse(0L);
  }

  /**
   * Counts the document values that are missing from their columns, by collection and field path;
   * empty while the pipeline does not run.
   */
  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return sinkParts().missingValues();
  }

  /**
   * The schema changes, such as new columns, that the sink has yet to complete; empty while the
   * pipeline does not run.
   */
  public List<Finding> postponedChanges() {
    return sinkParts().postponing().map(Postponing::postponedChanges).orElse(List.of());
  }

  /** See {@link Retyping#typeNotices}; empty while the pipeline does not run. */
  public List<TypeNotice> typeNotices() {
    return sinkParts().retyping().map(Retyping::typeNotices).orElse(List.of());
  }

  /** See {@link Retyping#reviewTypes}. It does nothing while the pipeline does not run. */
  public void reviewTypes() {
    sinkParts().retyping().ifPresent(Retyping::reviewTypes);
  }

  /**
   * See {@link TableTimes}; empty while the pipeline does not run, or if its target cannot tell.
   */
  public Map<Namespace, Double> tableShares() {
    return sinkParts().tableTimes().map(TableTimes::tableShares).orElse(Map.of());
  }

  /** See {@link FollowedDefinitions#catchUp}. Fails with {@code MR-NOT-RUNNING} between runs. */
  public CompletableFuture<FollowedDefinitions.Report> catchUpDefinitions() {
    return loop.running()
        .map(it ->
            it.opened()
                .sink()
                .parts()
                .definitions()
                .map(FollowedDefinitions::catchUp)
                .orElse(CompletableFuture.completedFuture(FollowedDefinitions.Report.NONE)))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                Failure.transientFailure("MR-NOT-RUNNING", "the pipeline is not running", null)));
  }

  private SinkParts sinkParts() {
    return loop.running().map(it -> it.opened().sink().parts()).orElse(SinkParts.NONE);
  }

  /** How the pipeline keeps its views current; empty while it does not run. */
  public List<ViewState> views() {
    return loop.running().map(it -> it.opened().source().parts().viewStates()).orElse(List.of());
  }

  /**
   * The progress of the snapshots. While the pipeline is not running, this returns the progress at
   * the end of this leader's last run.
   */
  public CopyView copy() {
    return loop.status.get().copy();
  }

  /** Whether a run is open. It ends a moment before the state {@code Running} does. */
  public boolean hasOpenRun() {
    return loop.running().isPresent();
  }

  /** What the last run knew when it ended; empty if none has ended in this leadership. */
  public Optional<LastRun> lastRun() {
    return loop.status.get().lastRun();
  }

  /**
   * Reports the resume position that the store has now; empty if it has none. During a stop on
   * request, commands can move or delete it, and the warnings about the oplog must follow them.
   */
  public void foundInStore(Optional<Position> position) {
    metrics.recorder.storedDuringStop(position.orElse(null));
  }

  /**
   * Submits an operator's request, such as for a new snapshot, to the running pipeline.
   *
   * @return completes when the effect is stored, or fails with a {@link MillraceException}
   */
  public CompletableFuture<Void> request(CopyRequest request) {
    return loop.running().map(it -> it.request(request)).orElseGet(this::refusal);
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
    return loop.running().map(Pipeline::catchUp).orElseGet(this::refusal);
  }

  private CompletableFuture<Void> refusal() {
    return CompletableFuture.failedFuture(
        stopInForce()
            .map(it -> StoredStops.refusal(new StoredStop(it.time())))
            .orElseGet(OperatorRequests::notRunningError));
  }

  /**
   * Restarts the pipeline at once with another plan, without giving up leadership. The plan must
   * have the same name.
   */
  public void reconnect(PipelinePlan next) {
    loop.reconnect(next);
  }

  /**
   * Sets the test that decides whether a denied access is retried even if the pipeline never ran.
   * By default such an error stops the pipeline. The supervising thread calls the test after each
   * error, and the test may call {@link #reconnect}.
   */
  public void retryIf(Predicate<Failure> test) {
    loop.retriesDeniedAccess = test;
  }

  /**
   * Completes with the outcome of the first start: {@code Running}, or the state after an error.
   */
  public CompletableFuture<PipelineState> begun() {
    return loop.status.firstStartOutcome();
  }

  /**
   * Completes with the first {@code Stopped} or {@code Ended}. A stopped pipeline still starts
   * again if this instance is elected again.
   */
  public CompletableFuture<PipelineState> end() {
    return loop.status.end();
  }

  /**
   * Stops the pipeline and waits for its end, at most for the plan's {@code stopWithin} plus five
   * seconds. If the end is not recorded by then, that can take four more.
   */
  @Override
  public void close() {
    loop.requests.close();
    try {
      loop.thread.join(loop.plan.stopWithin().plusSeconds(5).toMillis());
      // A pipeline that is stopped on request, or is about to be, keeps its tables.
      if (loop.requests.unansweredStop().isEmpty() && stopInForce().isEmpty()) {
        loop.stops.release(loop.plan);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
