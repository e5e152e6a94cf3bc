package dev.millrace.engine.internal.pipeline;

import java.time.Instant;
import java.util.Optional;

/**
 * An operator's stop of a pipeline, while it is in force.
 *
 * @param storeError why the stop is not stored, or only in part; empty if it is stored
 */
public record RequestedStop(Instant time, Optional<String> storeError) {
  public boolean isStored() {
    return storeError.isEmpty();
  }
}
