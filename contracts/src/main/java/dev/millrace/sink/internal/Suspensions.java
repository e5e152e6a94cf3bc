package dev.millrace.sink.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a collection is suspended, and when that ends. A target leaves out the changes of a
 * suspended collection, because its table rejects writes. The exception is a suspension by {@code
 * requestSnapshot}, during which rows are still written.
 *
 * <p>A target reports what happens to collections during a batch, with methods such as {@code
 * suspend} and {@code renamed}. It calls {@link #save} in the batch's transaction, and then {@link
 * #committed} or {@link #rolledBack}. Any thread may call {@link #reasons}, {@link #bookmarks} and
 * {@link #continuesFrom}. All other methods are only for the thread that writes the batches, and
 * they see its uncommitted changes too.
 *
 * <p>A suspension ends with a new snapshot, or when the collection catches up: the engine replays
 * the skipped changes from a stored position, called a bookmark.
 */
public class Suspensions {
  /** The suspensions, including the changes of the open transaction. */
  private Map<Namespace, Suspension> current = new HashMap<>();

  /** The suspensions as {@code save} last wrote them, which may not be committed yet. */
  private Map<Namespace, Suspension> saved = Map.of();

  private volatile Map<Namespace, Suspension> committed = Map.of();
  private volatile @Nullable Checkpoint lastStored;

  /** The suspended collections whose skipped changes the engine is replaying. */
  private volatile Set<Namespace> resumed = Set.of();

  /**
   * Why and since when a collection is suspended.
   *
   * @param time the cluster time of the batch that left out the first change
   * @param bookmark the text of a {@link Bookmark}
   */
  public record Suspension(Reason reason, long time, String bookmark) {
    /** Creates a suspension that only a snapshot can end. */
    public Suspension(Reason reason, long time) {
      this(reason, time, Bookmark.NONE);
    }

    /**
     * Encodes the time and the bookmark as one text, so that they fit into one column: 16 hex
     * digits, a space, and the bookmark. Older versions of Millrace read only the time.
     */
    public String place() {
      return (HexFormat.of().withUpperCase().toHexDigits(time) + " " + bookmark).strip();
    }

    /** Reads a stored suspension, from its encoded reason and the text of {@link #place}. */
    public static Suspension of(String reason, String place) {
      String[] parts = place.split(" ", 2);
      long time =
          parts[0].matches("\\p{XDigit}{16}.*")
              ? HexFormat.fromHexDigitsToLong(place, 0, 16)
              : ClusterTime.NONE;
      return new Suspension(
          Reason.decode(reason), time, parts.length == 1 ? Bookmark.NONE : parts[1]);
    }
  }

  /** Stores suspensions in the target. */
  @FunctionalInterface
  public interface Storage<E extends Exception> {
    /** Replaces the record of a collection, or deletes it if the suspension is null. */
    void write(Namespace collection, @Nullable Suspension suspension) throws E;
  }

  /** Starts from the suspensions that the target has stored. */
  public final void restore(Map<Namespace, Suspension> stored) {
    committed = Map.copyOf(stored);
    rolledBack();
  }

  /** Writes the suspensions that have changed since the last call. */
  public final <E extends Exception> void save(Storage<E> storage) throws E {
    // Write before deleting. A rename moves a suspension to the new name, and in a target without
    // transactions, a crash between a delete and the write would lose that suspension.
    for (Map.Entry<Namespace, Suspension> entry : current.entrySet()) {
      if (!entry.getValue().equals(saved.get(entry.getKey()))) {
        storage.write(entry.getKey(), entry.getValue());
      }
    }
    for (Namespace collection : saved.keySet()) {
      if (!contains(collection)) {
        storage.write(collection, null);
      }
    }
    saved = Map.copyOf(current);
  }

  public void committed() {
    committed = saved;
  }

  public final void rolledBack() {
    saved = committed;
    current = new HashMap<>(committed);
  }

  /** Returns the reason for each suspended collection, as of the last commit. */
  public Map<Namespace, Reason> reasons() {
    Map<Namespace, Reason> reasons = new TreeMap<>();
    committed.forEach((collection, it) -> reasons.put(collection, it.reason()));
    return reasons;
  }

  public final Map<Namespace, Suspension> all() {
    return Map.copyOf(current);
  }

  public final boolean contains(Namespace collection) {
    return current.containsKey(collection);
  }

  /** Returns the bookmark of each suspended collection that has one, as of the last commit. */
  public final Map<Namespace, String> bookmarks() {
    return bookmarksOf(committed);
  }

  public static Map<Namespace, String> bookmarksOf(Map<Namespace, Suspension> suspensions) {
    Map<Namespace, String> bookmarks = new TreeMap<>();
    suspensions.forEach((collection, it) -> bookmarks.put(collection, it.bookmark()));
    bookmarks.values().removeIf(Bookmark.NONE::equals);
    return bookmarks;
  }

  /**
   * Records the checkpoint before the next batch, and the suspended collections that now catch up
   * from their bookmarks.
   */
  public final void continuesFrom(Checkpoint stored, Set<Namespace> collections) {
    lastStored = stored;
    resumed = collections;
  }

  /** The checkpoint before the current batch, if {@link #continuesFrom} has reported one. */
  public final Optional<Checkpoint> lastStored() {
    return Optional.ofNullable(lastStored);
  }

  /**
   * Ends the suspension of each collection that was passed to {@code continuesFrom} and has a
   * bookmark, so that the target writes the replayed changes. Call it at the start of each batch's
   * transaction. Returns whether a suspension has ended.
   */
  public final boolean resume() {
    return current
        .entrySet()
        .removeIf(
            it -> resumed.contains(it.getKey()) && !it.getValue().bookmark().equals(Bookmark.NONE));
  }

  /**
   * Suspends a collection whose table rejects writes but still has its rows. Unlike {@code
   * suspend}, this records a bookmark if possible, so that the collection can catch up without a
   * snapshot.
   *
   * @param checkpoint the checkpoint at the end of the current batch
   */
  public final void leaveOut(Namespace collection, Reason reason, Checkpoint checkpoint) {
    Checkpoint stored = lastStored;
    // If the collection is already suspended, it has missed earlier batches too, so it cannot catch
    // up from this one.
    String bookmark =
        stored == null || contains(collection) ? Bookmark.NONE : Bookmark.after(stored, collection);
    current.put(collection, new Suspension(reason, checkpoint.position().clusterTime(), bookmark));
  }

  /** Suspends a collection until a new snapshot, in the batch that ends with this checkpoint. */
  public final void suspend(Namespace collection, Reason reason, Checkpoint checkpoint) {
    current.put(collection, new Suspension(reason, checkpoint.position().clusterTime()));
  }

  /**
   * Makes the engine take a snapshot of a collection whose table accepts writes. The request is
   * stored as a suspension without a bookmark. An existing suspension loses its bookmark.
   */
  public final void requestSnapshot(Namespace collection, Reason reason, Checkpoint checkpoint) {
    Suspension earlier = current.get(collection);
    if (earlier == null) {
      suspend(collection, Reason.snapshotDue(reason), checkpoint);
    } else {
      current.put(collection, new Suspension(earlier.reason(), earlier.time()));
    }
  }

  /**
   * Whether the target should write this collection's changes: the collection is not suspended, or
   * only by {@code requestSnapshot}. In the second case the table works, and skipping changes could
   * lose data: a document that is inserted and then deleted before the snapshot reads it would
   * never reach the target.
   */
  public final boolean acceptsRows(Namespace collection) {
    Suspension suspension = current.get(collection);
    return suspension == null || suspension.reason().is(Reason.Kind.SNAPSHOT_DUE);
  }

  /** Ends a suspension whose missing changes no longer matter, for example after a drop. */
  public final void end(Namespace collection) {
    current.remove(collection);
  }

  /**
   * Moves the suspension of a renamed collection to its new name. If the rename replaces a
   * suspended collection, the suspension of the replaced collection ends.
   */
  public final void renamed(Namespace from, Namespace to) {
    Suspension moved = current.remove(from);
    current.compute(to, (name, replaced) -> moved);
  }

  /**
   * Whether a snapshot that begins at this cluster time replaces all changes that were left out.
   */
  public final boolean isRepairedBySnapshot(Namespace collection, long since) {
    Suspension suspension = current.get(collection);
    return suspension == null || !ClusterTime.isAfter(suspension.time(), since);
  }

  /** Ends the suspension, unless the snapshot is too old to repair the collection. */
  public final void snapshotBegins(Namespace collection, long since) {
    if (isRepairedBySnapshot(collection, since)) {
      end(collection);
    }
  }

  /**
   * Whether the suspensions forbid a commit point. They do if a suspended collection is still
   * replicated.
   */
  public final boolean preventCommitPoint(Checkpoint checkpoint) {
    return checkpoint.copy().isMissingAny(current.keySet());
  }

  /** Whether changes are missing although snapshots are off. The pipeline must stop then. */
  public final boolean cannotBeRepaired(Checkpoint checkpoint) {
    return !current.isEmpty() && !checkpoint.copy().active();
  }

  /** Whether at least one replicated collection is neither suspended nor in {@code failing}. */
  public final boolean othersContinue(Set<Namespace> failing, Checkpoint checkpoint) {
    return checkpoint.copy().collections().entrySet().stream()
        .filter(
            it -> it.getValue().isPending() || it.getValue().status() == CollectionCopy.Status.DONE)
        .anyMatch(it -> !failing.contains(it.getKey()) && !contains(it.getKey()));
  }
}
