package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.model.MillraceException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a start does about a {@link StoredStop}. It lifts that stop if an operator has asked
 * for the start. Otherwise it reports the stop, so that the pipeline stays at rest.
 */
record StoredStopCheck(SupervisorRequests requests) {
  private static final Logger LOG = LoggerFactory.getLogger(StoredStopCheck.class);

  /** Takes a new term. */
  Begun begin(CheckpointStore store, Owner owner) {
    Begun begun;
    try {
      begun = store.begin(owner);
    } catch (MillraceException e) {
      if (!requests.isStartAsked() || !StoredStops.isRefusal(e)) {
        throw e;
      }
      StoredStops.lift(store);
      begun = store.begin(owner);
    }
    requests.startIsDone();
    return begun;
  }

  /**
   * Looks for a stop after a start has failed to take its term. A store that is not in the target
   * is read after any error, so that the stop also holds while the target is down.
   *
   * @return the stored state, if it has a stop that stays in force
   */
  Optional<Stored> find(CheckpointStore whole, MillraceException startError) {
    if (!requests.acceptsStops()) {
      return Optional.empty();
    }
    try {
      CheckpointStore store = StoredStops.isRefusal(startError) ? whole : whole.keeperOfHolder();
      if (!store.isApartFromTarget() && !StoredStops.isRefusal(startError)) {
        return Optional.empty();
      }
      if (requests.isStartAsked()) {
        StoredStops.lift(store);
        return Optional.empty();
      }
      return store.read().filter(it -> it.stop().isPresent());
    } catch (MillraceException e) {
      if (StoredStops.isRefusal(startError)) {
        throw e;
      }
      LOG.debug("cannot read whether the pipeline was stopped on request", e);
      return Optional.empty();
    }
  }
}
