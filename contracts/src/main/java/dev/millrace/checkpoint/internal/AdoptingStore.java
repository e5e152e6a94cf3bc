package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.CheckpointStore;

/** A store that can continue a pipeline whose position was in another store. */
public interface AdoptingStore extends CheckpointStore {
  /**
   * The code of the {@code Fenced} error of {@link #resume} if the store lacks the term, because
   * its target was emptied or restored.
   */
  String RESET = "MR-SINK-RESET";

  /**
   * As {@link #begin}, from the state that {@link MovedStore#merge} makes of its own and this one.
   */
  Begun beginAfter(Stored earlier, Holder holder);
}
