package dev.millrace.connect.task;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import java.util.Map;

/**
 * Logs the snapshots that MongoDB refuses, because a running task's status cannot show a message.
 */
final class UnreadableCollections {
  private Map<Namespace, CollectionCopy> before = Map.of();

  /** Logs the collections that have become unreadable since the previous checkpoint. */
  void report(Checkpoint checkpoint) {
    Map<Namespace, CollectionCopy> collections = checkpoint.copy().collections();
    if (!collections.equals(before)) {
      collections.forEach((name, copy) -> {
        if (copy.status().isBlocked() && !copy.equals(before.get(name))) {
          Warning.of(
                  "MR-CONNECT-SNAPSHOT",
                  "the snapshot of {collection} is incomplete, and Millrace tries it again: {}",
                  name,
                  copy.reason())
              .log(UnreadableCollections.class);
        }
      });
    }
    before = collections;
  }
}
