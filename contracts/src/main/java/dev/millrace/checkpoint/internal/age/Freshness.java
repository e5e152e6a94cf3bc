package dev.millrace.checkpoint.internal.age;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.sink.internal.Bookmark;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Shows how up to date the target is: the {@link TableTime} of each table, as of one stored batch.
 * The status, the metrics, the lag and SQL targets all take their times from here. Immutable; the
 * cost of creating an instance does not grow with the number of collections.
 *
 * <p>The times are derived from the checkpoint, except for suspended collections. For those, the
 * checkpoint can show too late a time: the engine builds it before it learns that the target has
 * skipped changes of the batch.
 *
 * <p>The {@link Bookmark} of a suspended collection is valid only if it has the generation of the
 * collection's latest snapshot.
 */
public final class Freshness {
  private final Position position;
  private final Map<Namespace, CollectionCopy> collections;
  private final Map<Namespace, TableTime> suspended;

  private Freshness(
      Position position,
      Map<Namespace, CollectionCopy> collections,
      Map<Namespace, TableTime> suspended) {
    this.position = position;
    this.collections = collections;
    this.suspended = suspended;
  }

  /** Returns the times that the checkpoint alone shows. */
  public static Freshness of(Checkpoint stored) {
    return new Freshness(stored.position(), stored.copy().collections(), Map.of());
  }

  /** As {@link #after}, for the start of a pipeline, when there are no previous times. */
  public static Freshness of(
      Checkpoint stored, Set<Namespace> suspended, Map<Namespace, String> bookmarks) {
    return of(stored).after(stored, suspended, bookmarks);
  }

  /**
   * Returns the times after the next batch.
   *
   * @param nowSuspended the collections that are suspended after that batch
   * @param bookmarks the {@link Bookmark}s of the suspended collections; a collection may have none
   */
  public Freshness after(
      Checkpoint stored, Set<Namespace> nowSuspended, Map<Namespace, String> bookmarks) {
    Freshness fromCheckpoint = of(stored);
    Map<Namespace, TableTime> times = new HashMap<>();
    for (Namespace name : nowSuspended) {
      String bookmark = bookmarks.getOrDefault(name, Bookmark.NONE);
      fromCheckpoint
          .timeOf(name)
          .ifPresent(it -> times.put(name, whileSuspended(name, bookmark).orElse(it.damaged())));
    }
    return new Freshness(fromCheckpoint.position, fromCheckpoint.collections, times);
  }

  /**
   * Returns the time of a table whose changes the target skips in the next batch. The result is
   * based on this instance, which has the times before that batch. Empty if it has no time for the
   * table.
   */
  private Optional<TableTime> whileSuspended(Namespace name, String bookmark) {
    CollectionCopy copy = collections.get(name);
    Optional<TableTime> previousTime = timeOf(name);
    if (copy == null || suspended.containsKey(name)) {
      return previousTime;
    }
    Optional<Bookmark> validBookmark =
        Bookmark.parse(bookmark).filter(it -> it.generation().equals(copy.generation().id()));
    if (validBookmark.isEmpty()) {
      // There is no valid bookmark. After a complete snapshot, a missing bookmark means that
      // replaying changes cannot repair the table: it may have lost rows or values. So it counts
      // as incomplete.
      return copy.isPending() ? previousTime : previousTime.map(TableTime::damaged);
    }
    long bookmarkTime = validBookmark.get().position().clusterTime();
    return previousTime.map(it ->
        it.isStreaming() || ClusterTime.isAfter(it.time(), bookmarkTime)
            ? new TableTime(it.kind(), bookmarkTime).stopped()
            : it);
  }

  /** Returns the times after the position has advanced without a batch. */
  public Freshness at(Position next) {
    return new Freshness(next, collections, suspended);
  }

  public Position position() {
    return position;
  }

  /** Returns the time of a collection's table; empty if the pipeline does not replicate it. */
  public Optional<TableTime> timeOf(Namespace name) {
    return Optional.ofNullable(suspended.get(name))
        .or(() ->
            Optional.ofNullable(collections.get(name)).flatMap(it -> TableTime.of(it, position)));
  }

  /** The times of all replicated collections, in the order of their names. */
  public Map<Namespace, TableTime> all() {
    Map<Namespace, TableTime> all = new LinkedHashMap<>();
    collections.forEach(
        (name, copy) -> TableTime.of(copy, position).ifPresent(it -> all.put(name, it)));
    all.putAll(suspended);
    return all;
  }

  /**
   * Whether the two are equal apart from their resume positions. This is usually cheap, because
   * checkpoints share the same map of collections until the progress of a collection changes.
   */
  public boolean differsOnlyInPosition(Freshness other) {
    return position.isOfScan() == other.position.isOfScan()
        && collections.equals(other.collections)
        && suspended.equals(other.suspended);
  }
}
