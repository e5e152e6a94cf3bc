package dev.millrace.internal;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.time.Instant;
import java.util.Optional;

/**
 * An operator's stop of a pipeline, while it is in force.
 *
 * @param storeError why the stop is not stored, or only in part; empty if it is stored
 * @param hasOpenBatch whether the target has neither confirmed the last batch, nor been fenced
 *     against it
 */
public record RequestedStop(Instant time, Optional<String> storeError, boolean hasOpenBatch) {
  public RequestedStop(Instant time, Optional<String> storeError) {
    this(time, storeError, false);
  }

  public boolean isStored() {
    return storeError.isEmpty();
  }

  /** The refusal of a stop or a start on a follower. */
  public static MillraceException notLeaderError() {
    return Failure.transientFailure(
        "MR-NOT-RUNNING",
        "this instance is not the leader: send the request to the leader, which `millrace cluster status` names",
        null);
  }
}
