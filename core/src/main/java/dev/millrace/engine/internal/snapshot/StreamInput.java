package dev.millrace.engine.internal.snapshot;

import dev.millrace.model.Batch;
import org.jspecify.annotations.Nullable;

/** The events that were read ahead from the change stream. */
public interface StreamInput {
  /** Removes and returns the oldest batch, or null if there is none. Does not block. */
  @Nullable Batch poll();

  /** While true, the reader polls an idle stream often, so that its position advances sooner. */
  void hurry(boolean now);
}
