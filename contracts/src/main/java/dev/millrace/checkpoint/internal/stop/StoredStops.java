package dev.millrace.checkpoint.internal.stop;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Holder;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import java.util.Optional;

/**
 * The rules for a {@link StoredStop} that the checkpoint stores, the engine and the commands share.
 */
public final class StoredStops {
  /** The code of the error with which a store refuses a start. */
  private static final String CODE = "MR-STOP-STORED";

  private StoredStops() {}

  /**
   * Lets only a stop follow a stop. A command that needs a term begins it with the stored stop.
   *
   * @throws MillraceException {@code Fatal} with {@link #CODE}
   */
  public static void refuseStart(Optional<Holder> stored, Holder next) {
    if (stored.orElse(null) instanceof StoredStop stop && !(next instanceof StoredStop)) {
      throw refusal(stop);
    }
  }

  /** The condition of {@link CheckpointStore#beginAfterTerm}. */
  public static void requireTerm(Term seen, Term stored) {
    if (!stored.equals(seen)) {
      throw Failure.fenced("another process has taken over the pipeline meanwhile", stored);
    }
  }

  public static boolean isRefusal(MillraceException error) {
    return error.failure().code().equals(CODE);
  }

  public static MillraceException refusal(StoredStop stop) {
    return Failure.fatal(
        CODE,
        "the pipeline was stopped on request at %s: to continue it, run `millrace start`"
            .formatted(stop.time()));
  }

  /** As {@link #refusal}, but advises no start, which would replicate a removed pipeline again. */
  public static MillraceException refusalWithoutPosition(StoredStop stop) {
    return Failure.fatal(
        "MR-STOP-NO-POSITION",
        "the pipeline was stopped on request at %s, and it has no resume position: if you have removed it, delete it from the configuration"
            .formatted(stop.time()));
  }

  /** Deletes the store's stop, if it has one. */
  public static void lift(CheckpointStore store) {
    store.read().filter(it -> it.stop().isPresent()).ifPresent(it -> store.release(it.term()));
  }
}
