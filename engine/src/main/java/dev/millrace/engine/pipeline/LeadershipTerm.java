package dev.millrace.engine.pipeline;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.owner.Run;
import dev.millrace.sink.Sink;
import dev.millrace.sink.parts.Exclusivity;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Acquires the term of one pipeline for a leader, and fences the target with it. Retries keep the
 * term, so an outage does not increment it again and again. Not thread-safe.
 */
final class LeadershipTerm {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTerm.class);

  private final Owner owner;
  private final Lead lead;
  private final Run run;
  private final StoredStopCheck stopCheck;
  private final StopWriter stops;
  private @Nullable Term term;
  private Optional<StoredStop> storedStop = Optional.empty();

  /** Whether the target was fenced in this term. */
  private boolean fenced;

  private boolean hasRunBefore;

  /** Whether a start has stored its checkpoint, and with it what it was asked to overwrite. */
  boolean hasStarted;

  LeadershipTerm(Owner owner, Lead lead, SupervisorRequests requests, StopWriter stops) {
    this(owner, lead, new StoredStopCheck(requests), stops, new Run());
  }

  private LeadershipTerm(
      Owner owner, Lead lead, StoredStopCheck stopCheck, StopWriter stops, Run run) {
    this.stopCheck = stopCheck;
    this.stops = stops;
    this.run = run;
    this.owner = owner;
    this.lead = lead;
  }

  /** Returns the object for the next term of the same leader. */
  LeadershipTerm next() {
    return new LeadershipTerm(owner, lead, stopCheck, stops, run);
  }

  /** Keeps this term from overwriting the target again, which an earlier one has done. */
  void ignoreOverwrite() {
    hasStarted = true;
  }

  /** Whether a stored position was found, which shows that the pipeline ran before. */
  boolean hasRunBefore() {
    return hasRunBefore;
  }

  /**
   * Finds out whether the pipeline ran before, if a start has failed for good before it read the
   * store. {@code RestartPolicy} retries a denied access only in that case. Ignores errors of the
   * store.
   */
  void lookForStoredPosition(CheckpointStore store, MillraceException startError) {
    if (hasRunBefore || !(startError.failure() instanceof Failure.Fatal)) {
      return;
    }
    try {
      hasRunBefore = store.read().flatMap(Stored::checkpoint).isPresent();
    } catch (MillraceException e) {
      LOG.debug("cannot read whether the pipeline ran before", e);
    }
  }

  /** The {@link Run} that all terms of this leadership share. The supervisor closes it. */
  Run run() {
    return run;
  }

  /**
   * Throws if the target is another pipeline's. A retry within the same term need not ask again.
   */
  void refuseOtherPipeline(Exclusivity sink, CheckpointStore store) {
    if (term != null) {
      return;
    }
    try {
      sink.refuseOtherPipeline(store);
    } catch (MillraceException e) {
      lookForStoredPosition(store, e);
      if (e.failure().code().equals(PipelineIdentity.CODE)) {
        recordRefusal(store);
      }
      throw e;
    }
  }

  /** Before the term: the checkpoint of another process that runs the pipeline, or was killed. */
  Optional<Checkpoint> checkpointOfOtherHolder(CheckpointStore store) {
    if (term != null) {
      return Optional.empty();
    }
    Optional<Stored> stored = store.read();
    hasRunBefore |= stored.flatMap(Stored::checkpoint).isPresent();
    return stored.filter(it -> it.owner().isPresent()).flatMap(Stored::checkpoint);
  }

  /**
   * Leaves a term without a checkpoint in an empty store. A later start then knows that it is no
   * new successor of the other pipeline, even if that one is down.
   */
  private void recordRefusal(CheckpointStore store) {
    try {
      if (!store.isWrittenBySink() && store.read().isEmpty()) {
        store.release(store.begin(owner).term());
      }
    } catch (MillraceException e) {
      LOG.debug("cannot store that the pipeline was refused", e);
    }
  }

  /** See {@link StoredStopCheck#find}. A stop cannot be stored under this leader's own term. */
  Optional<Stored> findStoredStop(CheckpointStore store, MillraceException startError) {
    Optional<Stored> stored = term == null ? stopCheck.find(store, startError) : Optional.empty();
    storedStop = stored.flatMap(Stored::stop);
    return stored;
  }

  /** The stop on request that has kept the last attempt from taking a term, if any. */
  Optional<StoredStop> storedStop() {
    return storedStop;
  }

  Lead lead() {
    return lead;
  }

  /**
   * Acquires the term, or checks that it is still the newest, and then fences the target.
   *
   * <p>If the first fence finds a term that the store never issued, the store was lost or restored
   * from a backup. The term is then raised above the target's.
   *
   * @param acceptsDataLoss whether to accept a target that has lost data, because all collections
   *     get a new snapshot
   * @param checkFirstStart runs before the fence, if the store has no checkpoint
   * @return the term and the checkpoint to resume from
   * @throws MillraceException {@code Fenced} if a newer leader has taken over
   */
  Begun acquireAndFence(
      CheckpointStore store, Sink sink, boolean acceptsDataLoss, Runnable checkFirstStart) {
    lead.confirm();
    Term mine = term;
    Begun begun = mine == null ? stopCheck.begin(store, owner) : resume(store, sink, mine);
    Optional<Checkpoint> stored = begun.checkpoint();
    term = begun.term();
    hasRunBefore |= begun.checkpoint().isPresent();
    if (stored.isEmpty() && !hasStarted) {
      checkFirstStart.run();
    }
    try {
      begun = new Begun(begun.term(), fence(sink, begun, acceptsDataLoss));
    } catch (MillraceException e) {
      if (fenced || !(e.failure() instanceof Failure.Fenced by) || !isUnknownTo(store, by.by())) {
        throw e;
      }
      begun = raiseTerm(store, begun, by.by());
      begun = new Begun(begun.term(), fence(sink, begun, acceptsDataLoss));
    }
    if (stored.isPresent() && startsBeforeStored(stored.get(), begun)) {
      // The target has lost batches, so they must be repeated from an earlier position. That needs
      // a new term: within one term the later position wins, so the stored checkpoint would
      // supersede those of the repeated batches.
      throw startInNewTerm("the target lacks batches that it had confirmed");
    }
    fenced = true;
    boolean hasOwners = sink.parts().owning().isPresent();
    stops.noteStart(
        new StopWriter.Taken(
            begun.term(), Optional.of(run.id()).filter(any -> hasOwners), stored.isPresent()));
    return begun;
  }

  private Begun resume(CheckpointStore store, Sink sink, Term mine) {
    try {
      return store.resume(mine);
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Fenced lost && lost.code().equals("MR-SINK-RESET")) {
        term = null;
        fenced = false;
        throw new MillraceException(new Failure.PositionLost(lost.code(), lost.message()), e);
      }
      if (e.failure().code().equals(CheckpointStore.TARGET_BEHIND)
          || (e.failure() instanceof Failure.Fenced
              && sink.traits().has(KEEPS_CHECKPOINT)
              && hasOnlyOlderTerm(store, mine))) {
        throw startInNewTerm("the stored resume position is older than the start of this pipeline");
      }
      throw e;
    }
  }

  private static boolean hasOnlyOlderTerm(CheckpointStore store, Term mine) {
    return store
        .read()
        .filter(it -> it.checkpoint().isPresent() && it.term().compareTo(mine) < 0)
        .isPresent();
  }

  private static boolean startsBeforeStored(Checkpoint stored, Begun start) {
    return stored.term().equals(start.term())
        && start.checkpoint().filter(it -> stored.supersedes(it.in(stored.term()))).isPresent();
  }

  private MillraceException startInNewTerm(String reason) {
    term = null;
    fenced = false;
    return Failure.transientFailure(
        CheckpointStore.TARGET_BEHIND,
        reason
            + ", as after a failover or a restore. Millrace resumes from the position that is stored with the data",
        null);
  }

  /**
   * Fences the target, and returns the checkpoint to resume from. If the target reports that it has
   * lost data, this throws, unless {@code acceptsDataLoss} is set.
   */
  private static Optional<Checkpoint> fence(Sink sink, Begun begun, boolean acceptsDataLoss) {
    try {
      return sink.fence(begun.term(), begun.checkpoint());
    } catch (MillraceException e) {
      if (!acceptsDataLoss || !(e.failure() instanceof Failure.PositionLost)) {
        throw e;
      }
      sink.fence(begun.term(), Optional.empty());
      return begun.checkpoint().map(checkpoint -> checkpoint.marked(""));
    }
  }

  private static boolean isUnknownTo(CheckpointStore store, Term later) {
    return store.read().map(Stored::term).orElse(Term.NONE).compareTo(later) < 0;
  }

  private Begun raiseTerm(CheckpointStore store, Begun begun, Term above) {
    Warning.of(
            "MR-STATE-BEHIND",
            "the target was written in term {}, but the newest term in the checkpoint store is {}: the checkpoint store was lost or restored from a backup. Millrace resumes from the state that the target stores",
            above,
            begun.term())
        .log(LeadershipTerm.class);
    Begun raised = begun;
    while (raised.term().compareTo(above) <= 0) {
      raised = store.begin(owner);
      term = raised.term();
    }
    return raised;
  }
}
