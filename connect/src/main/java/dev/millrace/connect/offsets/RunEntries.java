package dev.millrace.connect.offsets;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * Converts the checkpoints of one {@link Run} to offset entries, and back. Each batch stores the
 * position. Large snapshot progress goes into {@link SnapshotPages}. Not thread-safe.
 */
public final class RunEntries {
  static final String CHECKPOINT = "checkpoint";
  static final String SNAPSHOTS = "snapshots";
  static final String DELIVERED = "delivered";

  /** A checkpoint of up to this many characters is stored in full with each position. */
  private static final int MAX_INLINE_CHARACTERS = 2_000;

  /** With more collections than this, a checkpoint counts as large without being measured. */
  private static final int MAX_INLINE_COLLECTIONS = 50;

  private final String run;
  private final SnapshotPages pages;
  private Map<Namespace, CollectionCopy> collections = Map.of();

  /** The offset fields that refer to the snapshot pages; empty if the progress is stored inline. */
  private Map<String, String> pageReference = Map.of();

  /** Begins a run, or continues a stored one. */
  public RunEntries(String run, OffsetStorageReader offsets) {
    this.run = run;
    this.pages = new SnapshotPages(run, offsets.offset(partition(run)));
  }

  static Map<String, String> partition(String run) {
    return Map.of(Pointer.RUN, run);
  }

  /**
   * Returns the source partition for one part of a run's state. It must have only one key: Connect
   * compares partitions as text, and the order of several keys may differ between JVMs.
   */
  private static Map<String, String> partition(String run, String part) {
    return Map.of(part, run);
  }

  /** Returns the entries to store when the run begins. */
  public static List<Entry> initialEntries(String run, DeliveredChanges delivered) {
    return delivered.equals(DeliveredChanges.NONE)
        ? List.of()
        : List.of(new Entry(partition(run, DELIVERED), Map.of(DELIVERED, delivered.toJson())));
  }

  /** Returns the entries that store a checkpoint. The last one contains the position. */
  public List<Entry> of(Checkpoint checkpoint) {
    List<Entry> entries = new ArrayList<>(2);
    // This comparison is usually cheap: while the snapshot progress is unchanged, checkpoints share
    // one map object.
    boolean isChanged = !checkpoint.copy().collections().equals(collections);
    collections = checkpoint.copy().collections();
    if (isChanged) {
      boolean isLarge =
          collections.size() > MAX_INLINE_COLLECTIONS
              || checkpoint.toJson().length() > MAX_INLINE_CHARACTERS;
      pageReference = isLarge ? pages.write(checkpoint, entries::add) : Map.of();
    }
    Map<String, String> position = new HashMap<>(pageReference);
    position.put(
        CHECKPOINT,
        (pageReference.isEmpty() ? checkpoint : SnapshotPages.with(checkpoint, Map.of())).toJson());
    entries.add(new Entry(partition(run), position));
    return entries;
  }

  /** Reads runs; those that never stored a position are left out. */
  public static Map<String, Run> read(OffsetStorageReader reader, Collection<String> ids) {
    List<Map<String, String>> partitions = new ArrayList<>();
    for (String id : ids) {
      partitions.add(partition(id));
      partitions.add(partition(id, SNAPSHOTS));
      partitions.add(partition(id, DELIVERED));
    }
    Map<Map<String, String>, Map<String, Object>> found = reader.offsets(partitions);
    Map<String, Run> runs = new HashMap<>();
    for (String id : ids) {
      Map<String, Object> position = found.get(partition(id));
      if (position != null) {
        Map<String, Object> delivered = found.get(partition(id, DELIVERED));
        runs.put(
            id,
            new Run(
                SnapshotPages.areUsedBy(position)
                    ? paged(reader, id, position)
                    : checkpoint(position, found.get(partition(id, SNAPSHOTS))),
                delivered == null
                    ? DeliveredChanges.NONE
                    : DeliveredChanges.ofJson(text(delivered, DELIVERED))));
      }
    }
    return runs;
  }

  private static Checkpoint paged(
      OffsetStorageReader reader, String run, Map<String, Object> position) {
    Checkpoint checkpoint = Checkpoint.ofJson(text(position, CHECKPOINT));
    Optional<Map<Namespace, CollectionCopy>> found = SnapshotPages.read(reader, run, position);
    if (found.isPresent()) {
      return SnapshotPages.with(checkpoint, found.get());
    }
    Warning.of(
            "MR-SNAPSHOT-AGAIN",
            "the task takes a new snapshot, because a worker ended before it had stored all offsets of run {}",
            run)
        .log(RunEntries.class);
    return checkpoint.with(checkpoint.copy().lost());
  }

  /**
   * Reads a checkpoint whose snapshot progress is not divided into pages.
   *
   * @param snapshots the separate entry in which older versions stored large progress; null if
   *     there is none
   */
  private static Checkpoint checkpoint(
      Map<String, Object> position, @Nullable Map<String, Object> snapshots) {
    Checkpoint checkpoint = Checkpoint.ofJson(text(position, CHECKPOINT));
    if (!position.containsKey(SNAPSHOTS)) {
      return checkpoint;
    }
    CopyState copy =
        snapshots == null ? CopyState.NEW : Checkpoint.ofJson(text(snapshots, CHECKPOINT)).copy();
    // Without exactly-once support, the worker may have stored only one of the two entries,
    // position and snapshot progress. If they do not belong together, take new snapshots of all
    // collections.
    boolean isOfPosition = text(position, SNAPSHOTS).equals(Long.toString(copy.revision()));
    return checkpoint.with(isOfPosition ? copy : copy.lost());
  }

  private static String text(Map<String, Object> offset, String key) {
    return Objects.toString(offset.get(key));
  }
}
