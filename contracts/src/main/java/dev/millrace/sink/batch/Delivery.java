package dev.millrace.sink.batch;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;

/** A batch in flight. */
@FunctionalInterface
public interface Delivery {
  /**
   * Waits until the target has stored the whole batch. Called once. Fails if the thread is
   * interrupted or the sink is closed.
   *
   * @return the checkpoint of the batch, in which the sink may set {@code Checkpoint.mark}: a text
   *     of its own that it gets back at the next start
   * @throws MillraceException if the batch was not stored, or the outcome is unknown. The engine
   *     never sends it again, but resumes from the result of {@code Sink.fence}.
   */
  Checkpoint await();
}
