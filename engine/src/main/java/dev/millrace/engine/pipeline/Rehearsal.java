package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.parts.WarmUp;
import dev.millrace.source.Source;
import dev.millrace.targets.SinkContext;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A trial start of a pipeline on a follower, an instance that waits to become the leader. The trial
 * connects, reads the stream from the stored position and converts the changes, but writes nothing.
 * This warms up the JVM, which shortens a failover by about a second, and warns early if the
 * follower could not take over.
 */
public final class Rehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);

  /** This many trials are enough for the JIT compiler to compile the code that a start needs. */
  private static final int TRIALS = 15;

  private Rehearsal() {}

  /**
   * Runs up to {@code TRIALS} trial starts, and stops at the first that fails.
   *
   * @param isFollower whether this instance is still a follower. The trials end once it is the
   *     leader, because they would slow down the real start
   */
  public static void run(PipelinePlan plan, BooleanSupplier isFollower) {
    for (int i = 0; i < TRIALS && isFollower.getAsBoolean() && runOnce(plan); i++) {
      // The loop's condition runs one trial start.
    }
  }

  /** Runs one trial start, and returns whether further trials should follow. */
  private static boolean runOnce(PipelinePlan plan) {
    ResourceStack resources = new ResourceStack();
    try {
      CheckpointStore store = resources.keep(plan.store().get());
      Optional<Stored> state = store.read();
      if (state.flatMap(Stored::stop).isPresent()) {
        return false;
      }
      Optional<Checkpoint> stored = state.flatMap(Stored::checkpoint);
      Sink sink = resources.keep(plan.sink().open(SinkContext.of(plan.name())));
      // The edits name the collections that an operator has added or removed at run time.
      CopyState.Edits edits = stored.map(it -> it.copy().edits()).orElse(CopyState.Edits.NONE);
      Source source = resources.keep(plan.source().open(stored, plan.startFrom(), edits));
      WarmUp warmUp =
          sink.parts()
              .warmUp()
              .orElse((_, _, changes) -> changes.forEachRemaining(sink.newParcel()::add));
      warmUp.rehearse(state.map(Stored::term).orElse(Term.NONE), stored, source.poll(0).changes());
      return true;
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Fenced) {
        // The leader has changed since this trial read the stored state. That is no problem of this
        // follower, so do not warn.
        return true;
      }
      CodedLog.warn(
          LOG,
          e.failure(),
          "pipeline {}: this follower could not take over from the leader now: {}",
          plan.name(),
          e.getMessage());
      return false;
    } catch (RuntimeException e) {
      LOG.debug("pipeline {}: trial start of the follower", plan.name(), e);
      return false;
    } finally {
      resources.close();
    }
  }
}
