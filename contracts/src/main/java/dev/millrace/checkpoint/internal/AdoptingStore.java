package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.CheckpointStore;

/** A store that can continue a pipeline whose position was in another store. */
public interface AdoptingStore extends CheckpointStore {
  /**
   * The code of the {@code Fenced} error of {@link #resume} if the store lacks the term, because
   * its target was emptied or restored.
   */
  String RESET = "MR-SINK-RESET";

  /** As {@link #begin}, from the state that {@link #readAfter} returns. */
  Begun beginAfter(Stored earlier, Holder holder);

  /**
   * Merges the state of the earlier store with this one's. The newer checkpoint counts, unless the
   * target was restored from a backup.
   */
  Stored readAfter(Stored earlier);

  /** Whether the pipeline has written the target in a term that this store does not have. */
  boolean wasWrittenWithAnotherStore();
}
