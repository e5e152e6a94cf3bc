package dev.millrace.engine.internal.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.stop.StoredStop;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.engine.PipelineState;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.RequestedStop;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.owner.internal.PipelineIdentity;
import dev.millrace.owner.internal.Run;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an operator has last asked of a pipeline: to stop, or to start again. The supervisors that
 * follow each other share one object, so a stop outlasts a reload. A request counts only while the
 * leadership lasts in which it was made. After that, the {@link StoredStop} decides. Thread-safe.
 */
public final class StopRequests {
  private static final Logger LOG = LoggerFactory.getLogger(StopRequests.class);

  private sealed interface Request {}

  /**
   * @param mayStore false if the stored state is another process's, which a new term would fence
   */
  private record Stop(Lead lead, RequestedStop stop, boolean mayStore) implements Request {}

  /** A start that has yet to lift the stored stop. */
  private record Start(Lead lead) implements Request {}

  private volatile @Nullable Request last;

  /** The last leadership of this instance; null before the first. */
  private volatile @Nullable Lead lastLead;

  /** Null if this process takes no requests to start a pipeline. A stored stop is then an error. */
  private volatile @Nullable Runnable whenChanged;

  /** Shows the pipelines on this machine that the tables are in use, even if that is not stored. */
  private volatile @Nullable Run openRun;

  private volatile boolean mayHaveOwners = true;

  /** What became of the last batch before the stop. */
  enum LastBatch {
    CONFIRMED,
    /** It is unconfirmed, but checks the term in the store. So it cannot follow a stored stop. */
    FENCED_BY_STORE,
    OPEN
  }

  private volatile LastBatch lastBatch = LastBatch.CONFIRMED;

  /**
   * Lets a stopped pipeline wait for {@link #start}. Without this call, a stored stop is an error.
   *
   * @param listener runs when a stored stop is found, on the supervising thread
   */
  public void enable(Runnable listener) {
    whenChanged = listener;
  }

  public void ledBy(Lead lead) {
    lastLead = lead;
  }

  /** Empty on a follower. */
  public Optional<RequestedStop> inForce() {
    return last instanceof Stop it && it.lead().held() ? Optional.of(it.stop()) : Optional.empty();
  }

  public boolean isStartAsked() {
    return last instanceof Start it && it.lead().held();
  }

  /**
   * Puts a stop in force. The caller then ends the pipeline, and calls {@link #store}.
   *
   * @throws MillraceException if this instance is not the leader
   */
  public synchronized void stop(PipelineState state) {
    Lead lead = lastLead;
    if (lead == null || !lead.held()) {
      throw RequestedStop.notLeaderError();
    }
    if (whenChanged == null) {
      throw Failure.fatal(
          "MR-STOP-REFUSED",
          "a command runs this pipeline, and nothing could start it again: end that command with Ctrl-C");
    }
    if (inForce().isPresent()) {
      return;
    }
    boolean isForeign = state instanceof PipelineState.Stopped(Failure why) && isOfAnother(why);
    String reason = isForeign ? state.detail() : "Millrace is still storing it";
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    last = new Stop(lead, new RequestedStop(now, Optional.of(reason)), !isForeign);
  }

  /** Whether the error shows that the stored state may be that of another process. */
  private static boolean isOfAnother(Failure why) {
    return why instanceof Failure.Fenced
        || why.code().equals(PipelineIdentity.CODE)
        || why.code().equals(ReplacedSource.CODE);
  }

  /** Stores the stop that is in force. The result says whether that has worked. */
  public RequestedStop store(PipelinePlan plan) {
    if (!(last instanceof Stop it)) {
      throw new IllegalStateException("no stop was requested");
    }
    if (!it.mayStore()) {
      return it.stop();
    }
    Instant time = it.stop().time();
    Optional<String> error =
        new StopWriter(plan, mayHaveOwners).store(new StoredStop(time), it.lead());
    boolean hasOpenBatch =
        lastBatch == LastBatch.OPEN
            || (lastBatch == LastBatch.FENCED_BY_STORE && error.isPresent());
    RequestedStop result = new RequestedStop(time, error, hasOpenBatch);
    last = new Stop(it.lead(), result, true);
    return result;
  }

  /** Ends the stop. The next start lifts the stored one. Does nothing on a follower. */
  public void start() {
    Lead lead = lastLead;
    if (lead != null && lead.held()) {
      last = new Start(lead);
      closeRun();
    }
  }

  /**
   * Ends the stop of a pipeline that will not run again, so that its tables can pass to others.
   *
   * @return why that could not be stored; empty if it was
   */
  public Optional<String> abandon(PipelinePlan plan) {
    boolean mayBeStored = last instanceof Stop it && it.lead().held() && it.mayStore();
    last = null;
    closeRun();
    return mayBeStored ? new StopWriter(plan, mayHaveOwners).lift() : Optional.empty();
  }

  /** Takes a new term. After a requested start, this first lifts a stop that is in the way. */
  Begun begin(CheckpointStore store, Owner owner) {
    Begun begun;
    try {
      begun = store.begin(owner);
    } catch (MillraceException e) {
      if (!isStartAsked() || !StoredStop.isRefusal(e)) {
        throw e;
      }
      StoredStop.lift(store);
      begun = store.begin(owner);
    }
    lifted();
    return begun;
  }

  private synchronized void lifted() {
    if (last instanceof Start) {
      last = null;
    }
  }

  /**
   * Puts a stored stop in force after a start has failed to take its term. A store that is not in
   * the target is read after any error, so that the stop also holds while the target is down.
   *
   * @return the stored state, if it has a stop
   */
  Optional<Stored> findStored(CheckpointStore store, Lead lead, MillraceException startError) {
    Runnable listener = whenChanged;
    boolean isApart = store instanceof StoredStop.Keeper it && it.isApartFromTarget();
    if (listener == null || !(isApart || StoredStop.isRefusal(startError))) {
      return Optional.empty();
    }
    Optional<Stored> stored;
    try {
      if (isStartAsked()) {
        StoredStop.lift(store);
        return Optional.empty();
      }
      stored = store.read().filter(it -> StoredStop.in(it).isPresent());
    } catch (MillraceException e) {
      if (StoredStop.isRefusal(startError)) {
        throw e;
      }
      LOG.debug("cannot read whether the pipeline was stopped on request", e);
      return Optional.empty();
    }
    stored
        .flatMap(StoredStop::in)
        .ifPresent(it -> {
          last = new Stop(lead, new RequestedStop(it.time(), Optional.empty()), true);
          listener.run();
        });
    return stored;
  }

  void noteLastBatch(LastBatch outcome) {
    lastBatch = outcome;
  }

  void noteOwners(boolean hasOwners) {
    mayHaveOwners = hasOwners;
  }

  /** Closes the run, or keeps it open for as long as the stop is in force. */
  void endRun(Run run) {
    if (last instanceof Stop it && it.lead().held()) {
      closeRun();
      openRun = run;
      it.lead().onLoss(run::close);
    } else {
      run.close();
    }
  }

  private void closeRun() {
    Optional.ofNullable(openRun).ifPresent(Run::close);
  }
}
