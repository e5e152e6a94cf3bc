package dev.millrace.connect.offsets;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a run. A run is the work of one task on one set of collections, across restarts.
 *
 * @param delivered the changes that it skips because earlier runs delivered them
 */
public record Run(Checkpoint checkpoint, DeliveredChanges delivered) {
  /** Returns the position up to which all changes of the collection are in Kafka. */
  Position position(Namespace namespace) {
    Position before = delivered.of(namespace);
    return later(before, checkpoint.position());
  }

  /**
   * Returns the position up to which changes are in Kafka for the collections that have no position
   * of their own in {@code delivered}.
   */
  Position catchAllPosition() {
    return later(delivered.others(), checkpoint.position());
  }

  private static Position later(@Nullable Position one, Position other) {
    return one != null && one.compareTo(other) > 0 ? one : other;
  }

  /**
   * Whether the run has determined which collections need a snapshot. If so, a collection without
   * snapshot progress was created later and streamed from its first change, so it needs none.
   */
  boolean hasListedCollections() {
    return checkpoint.copy().active() && checkpoint.copy().listed();
  }

  @Nullable CollectionCopy copy(Namespace namespace) {
    return checkpoint.copy().collections().get(namespace);
  }
}
