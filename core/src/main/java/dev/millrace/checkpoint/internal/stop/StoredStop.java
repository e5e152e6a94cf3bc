package dev.millrace.checkpoint.internal.stop;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Term;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * A stop on request, as a checkpoint store keeps it: a term whose owner is no process. Taking that
 * term fences the pipeline's last writer, and needs no further record. An earlier release sees an
 * owner that does not answer, and starts the pipeline.
 *
 * @param time when the operator stopped the pipeline
 */
public record StoredStop(Instant time) {
  /** The code of the error with which a store refuses a start. */
  private static final String CODE = "MR-STOP-STORED";

  private static final String PREFIX = "stopped on request at ";

  /** A store whose {@code begin} calls {@link #refuseStart} before it raises the term. */
  public interface Keeper extends CheckpointStore {
    /** Whether the store can answer while the target is down. */
    default boolean isApartFromTarget() {
      return false;
    }

    /**
     * As {@link #begin}, for a command that has decided on what it read in the term {@code seen}.
     * The default compares the terms in a separate request, so override it to make that atomic.
     *
     * @param seen {@link Term#NONE} if the store had no state
     * @throws MillraceException {@code Fenced} if the store has another term
     */
    default Begun beginAfterTerm(Term seen, Owner owner) {
      requireTerm(seen, read().map(Stored::term).orElse(Term.NONE));
      return begin(owner);
    }
  }

  /** The owner with which {@link CheckpointStore#begin} stores this stop. */
  public Owner asOwner() {
    return new Owner(PREFIX + time, "");
  }

  public static Optional<StoredStop> in(Stored stored) {
    return stored.owner().flatMap(StoredStop::of);
  }

  private static Optional<StoredStop> of(Owner owner) {
    try {
      return owner.instance().startsWith(PREFIX)
          ? Optional.of(new StoredStop(Instant.parse(owner.instance().substring(PREFIX.length()))))
          : Optional.empty();
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /**
   * Lets only a stop follow a stop. A command that needs a term begins it with {@link #asOwner}.
   *
   * @throws MillraceException {@code Fatal} with {@link #CODE}
   */
  public static void refuseStart(Optional<Owner> stored, Owner next) {
    Optional<StoredStop> stop = stored.flatMap(StoredStop::of);
    if (stop.isPresent() && of(next).isEmpty()) {
      throw stop.get().refusal();
    }
  }

  /** The condition of {@link Keeper#beginAfterTerm}. */
  public static void requireTerm(Term seen, Term stored) {
    if (!stored.equals(seen)) {
      throw Failure.fenced("another process has taken over the pipeline meanwhile", stored);
    }
  }

  public static boolean isRefusal(MillraceException error) {
    return error.failure().code().equals(CODE);
  }

  public MillraceException refusal() {
    return Failure.fatal(
        CODE,
        "the pipeline was stopped on request at %s: to continue it, run `millrace start`"
            .formatted(time));
  }

  /** Deletes the store's stop, if it has one. */
  public static void lift(CheckpointStore store) {
    store.read().filter(it -> in(it).isPresent()).ifPresent(it -> store.release(it.term()));
  }
}
