package dev.millrace.engine.snapshot;

import dev.millrace.model.Batch;
import org.jspecify.annotations.Nullable;

/** The events that were read ahead from the change stream. */
public interface StreamInput {
  /** Removes and returns the oldest batch, or null if there is none. Does not block. */
  @Nullable Batch poll();

  /** Sets how soon the stream's position must advance. */
  void hurry(Urgency urgency);

  /** Whether the reader waits for its next round, so that the position cannot advance. */
  boolean isPausing();

  /** What waits for the stream's position. */
  enum Urgency {
    NONE,

    /** Only the next regular commit point waits. The reader polls an idle stream often. */
    ROUTINE,

    /** A snapshot, a repair or a user waits. The reader also makes no pause between rounds. */
    URGENT
  }
}
