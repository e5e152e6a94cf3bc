package dev.millrace.engine.snapshot;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Orders snapshots by the target's foreign keys. A child table, which has the foreign key, gets its
 * snapshot after its parents, because its rows refer to theirs. Stale rows are removed in the
 * opposite order, because a child's stale rows may still refer to those of the parent.
 *
 * <p>No snapshot waits for one that cannot advance. It proceeds instead, and rows whose parent row
 * is missing become dead letters.
 */
final class SnapshotOrder {
  private final SnapshotContext context;
  private final SnapshotProgress progress;
  private final Map<Namespace, Set<Namespace>> children = new HashMap<>();
  private Map<Namespace, Set<Namespace>> parents = Map.of();

  SnapshotOrder(SnapshotContext context) {
    this.context = context;
    this.progress = context.progress();
  }

  /**
   * Reads the target's foreign keys again. Call it after the source's collections were listed,
   * which can begin snapshots.
   */
  void update(Set<Namespace> listed) {
    parents = progress.pending().size() > 1 ? context.sink().parents(listed) : Map.of();
    children.clear();
    parents.forEach((child, its) ->
        its.forEach(parent -> children.computeIfAbsent(parent, any -> new HashSet<>()).add(child)));
  }

  boolean mayRead(Namespace child) {
    return !parents.containsKey(child)
        || parents.get(child).stream()
            .flatMap(this::running)
            .allMatch(CollectionSnapshot::hasEmittedAllRows)
        || holdsStream(child);
  }

  boolean maySweep(Namespace parent) {
    return children.getOrDefault(parent, Set.of()).stream()
            .flatMap(this::running)
            .findAny()
            .isEmpty()
        || holdsStream(parent);
  }

  /**
   * Whether the stream waits for this snapshot. If so, the snapshot must not wait for other
   * snapshots, because those wait for the stream.
   */
  private boolean holdsStream(Namespace name) {
    return context.sink().needsSnapshotFirst(name);
  }

  private Stream<CollectionSnapshot> running(Namespace name) {
    return Stream.ofNullable(progress.find(name))
        .filter(it ->
            it.copy().status() == CollectionCopy.Status.PENDING
                && !it.isMissing()
                && !progress.isPaused(name)
                && progress.gap(name) == null
                && !context.suspended().isWaiting(name));
  }
}
