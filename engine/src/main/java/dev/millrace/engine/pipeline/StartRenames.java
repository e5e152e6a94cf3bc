package dev.millrace.engine.pipeline;

import dev.millrace.checkpoint.internal.scope.FormerNames;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Ownership;
import dev.millrace.source.CopySource;
import dev.millrace.source.internal.holds.Holds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Finds the {@link FormerNames} with which a pipeline starts. The stream may never report a rename:
 * the oplog has expired, an operator has moved the position, or the pipeline scans. Only the stored
 * UUIDs show it then, and new snapshots are about to erase them.
 */
final class StartRenames {
  private StartRenames() {}

  static FormerNames find(Holds holds, OpenedSource source, Optional<Ownership> ownership) {
    if (!holds.dependOnNames()) {
      return FormerNames.NONE;
    }
    // A new pipeline may continue another one under a new name, and must know what that one knew.
    List<Checkpoint> earlier =
        source
            .history()
            .stored()
            .map(List::of)
            .or(() -> ownership.map(it -> it.owners().checkpointsOfNeighbours()))
            .orElse(List.of());
    FormerNames all = FormerNames.NONE;
    for (Checkpoint stored : earlier) {
      all = all.and(since(stored, source));
    }
    return all.keeping((former, present) -> !holds.shownAfterRename(former, present).isEmpty());
  }

  private static FormerNames since(Checkpoint stored, OpenedSource source) {
    FormerNames noted = FormerNames.in(stored);
    CopySource reader = source.reader();
    if (reader == null) {
      return noted;
    }
    Map<Namespace, UUID> before = new HashMap<>();
    stored
        .copy()
        .collections()
        .forEach(
            (name, it) -> Optional.ofNullable(it.uuid()).ifPresent(uuid -> before.put(name, uuid)));
    FormerNames listed = noted.afterListing(before, reader.list(ClusterTime.NONE, before).uuids());
    // The stream still has the changes of the names that no longer exist.
    return source.history().continues() ? noted.and(listed) : listed;
  }
}
