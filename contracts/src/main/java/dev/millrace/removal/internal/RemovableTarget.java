package dev.millrace.removal.internal;

import java.util.Optional;

/** A target that can find and delete a pipeline's records. Others get {@code UnknownRecords}. */
public interface RemovableTarget {
  /** Creates nothing in the target. Empty if this target cannot list its records after all. */
  default Optional<TargetRecords> recordsToRemove(String pipeline) {
    return Optional.empty();
  }

  /**
   * Whether the pipeline's name alone selects its records. Only then can the settings of another
   * pipeline lead to them, without leading to that pipeline's own.
   */
  default boolean keysRecordsByName() {
    return true;
  }
}
