package dev.millrace.sink;

import dev.millrace.model.Finding;
import java.util.List;

/** What the engine assumes of a {@link Sink} that implements only the required methods. */
public interface SinkDefaults {

  /**
   * Whether the sink needs a batch even if it is empty, to store the checkpoint again or to report
   * an error. Called at least once a second while no batch is in flight. Must not block.
   */
  default boolean needsParcel() {
    return false;
  }

  /** Whether rows stay when their collection is dropped. Snapshots then keep them too. */
  default boolean keepsDropped() {
    return false;
  }

  /**
   * Changes of tables, such as new columns, that the target completes after their batch: a warning
   * for each table that is blocked, and {@link Finding#ok} for each that is under way. Thread-safe;
   * must not block.
   */
  default List<Finding> postponedChanges() {
    return List.of();
  }
}
