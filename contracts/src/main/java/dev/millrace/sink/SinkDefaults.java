package dev.millrace.sink;

import dev.millrace.model.Finding;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;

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

  /** The number of values that did not fit their columns since the sink was opened. Thread-safe. */
  default long mismatches() {
    return 0;
  }

  /**
   * The number of values that documents have but the target's columns lack, by collection and
   * field. A target that cannot count its rows cheaply reports those that it has written since it
   * was opened. Thread-safe; must not block.
   *
   * @see dev.millrace.table.MissingValues
   */
  default Map<Namespace, Map<MissingField, Long>> missingValues() {
    return Map.of();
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
