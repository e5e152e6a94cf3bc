package dev.millrace.engine.internal.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.engine.PipelinePlan;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.source.Source;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a start will do, tried while another instance leads: connects, reads the stored position and
 * the stream behind it, converts what it finds, and takes, sends and saves nothing. The first start
 * of a process takes a second longer than a later one, for code is loaded and slow at first; and
 * who could not take over is told of while there is time.
 */
public final class Rehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);

  /** So often does code have to run until the JVM compiles what counts. */
  private static final int TIMES = 15;

  private Rehearsal() {}

  /**
   * @param waits whether this instance still waits to lead; it starts in earnest otherwise, and
   *     rehearsing would take from that
   */
  public static void of(PipelinePlan plan, BooleanSupplier waits) {
    for (int i = 0; i < TIMES && waits.getAsBoolean() && once(plan); i++) {
      // The next is faster.
    }
  }

  private static boolean once(PipelinePlan plan) {
    ResourceStack closer = new ResourceStack();
    try {
      CheckpointStore store = closer.keep(plan.store().get());
      Optional<Stored> state = store.read();
      Optional<Checkpoint> stored = state.flatMap(Stored::checkpoint);
      Sink sink = closer.keep(plan.sink().get());
      CopyState.Edits edits = stored.map(it -> it.copy().edits()).orElse(CopyState.Edits.NONE);
      Source source = closer.keep(plan.source().open(stored, plan.startFrom(), edits));
      sink.rehearse(state.map(Stored::term).orElse(Term.NONE), stored, source.poll(0).changes());
      return true;
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Fenced) {
        // Another has taken the pipeline since it was looked at.
        return true;
      }
      LOG.warn(
          "pipeline {}: this follower could not take over from the leader now: {}",
          plan.name(),
          e.getMessage());
      return false;
    } catch (RuntimeException e) {
      LOG.debug("pipeline {}: trial start of the follower", plan.name(), e);
      return false;
    } finally {
      closer.close();
    }
  }
}
