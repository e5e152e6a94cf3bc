package dev.millrace.connect.offsets;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * Stores the snapshot progress of many collections ({@code Checkpoint.copy()}) in Kafka Connect
 * offsets. A <em>base</em> is the progress of all collections at one moment. It is split into
 * <em>pages</em>: offsets that each fit in one Kafka record. The offset with the resume position,
 * called the <em>position</em> here, only refers to a base, and lists the collections whose
 * progress has changed since. If too many have changed, a new base is written.
 *
 * <p>Bases alternate between two sets of source partitions, <em>slots</em> 0 and 1, so that a new
 * base does not overwrite the previous one. Without exactly-once support, a worker can crash after
 * it has stored a new base, but before it stores the position that refers to that base. The next
 * start then reads the previous position, and needs the previous base.
 */
final class SnapshotPages {
  private static final String SLOT = "slot";
  private static final String PAGES = "pages";
  private static final String CHANGED = "changed";
  private static final String REMOVED = "removed";
  private static final String BASE = "base";
  private static final String TEXT = "text";

  private static final int PAGE_CHARACTERS = 256_000;

  /** The size limit for the differences from the base, which are stored with each batch. */
  private static final int MAX_CHARACTERS = 3_000;

  /** With more differences than this, a new base is written without testing whether they fit. */
  private static final int MAX_DIFFERENCES = 200;

  /** The id of the run: the work of one task on one set of collections. */
  private final String run;

  private int slot;
  private Map<Namespace, CollectionCopy> base = Map.of();

  /** The offset fields that refer to the current base; empty before the first base. */
  private Map<String, String> reference = Map.of();

  /**
   * @param position the offset with the stored resume position of the run; null if there is none
   */
  SnapshotPages(String run, @Nullable Map<String, Object> position) {
    this.run = run;
    this.slot = position != null && areUsedBy(position) ? number(position, SLOT) : 0;
  }

  /** Whether this position refers to a base in pages. */
  static boolean areUsedBy(Map<String, Object> position) {
    return position.containsKey(PAGES);
  }

  /**
   * Returns the fields to store in the position instead of the whole snapshot progress: the
   * reference to the base, and the differences from that base.
   *
   * @param pages receives the pages of a new base, which must be stored before the position
   */
  Map<String, String> write(Checkpoint checkpoint, Consumer<Entry> pages) {
    Map<String, String> fields = reference.isEmpty() ? null : differences(checkpoint);
    if (fields == null) {
      writeBase(checkpoint, pages);
      return reference;
    }
    fields.putAll(reference);
    return fields;
  }

  /** Returns the differences from the base as offset fields; null if they are too large. */
  private @Nullable Map<String, String> differences(Checkpoint checkpoint) {
    Map<Namespace, CollectionCopy> changed = new HashMap<>(checkpoint.copy().collections());
    Set<Namespace> removed = new HashSet<>();
    base.forEach((name, snapshot) -> {
      if (!changed.remove(name, snapshot) && !changed.containsKey(name)) {
        removed.add(name);
      }
    });
    if (changed.size() + removed.size() > MAX_DIFFERENCES) {
      return null;
    }
    Map<String, String> fields = new HashMap<>();
    if (!changed.isEmpty()) {
      fields.put(CHANGED, PackedJson.pack(with(checkpoint, changed).toJson()));
    }
    if (!removed.isEmpty()) {
      fields.put(REMOVED, NamesJson.write(REMOVED, removed));
    }
    return fields.values().stream().mapToInt(String::length).sum() > MAX_CHARACTERS ? null : fields;
  }

  private void writeBase(Checkpoint checkpoint, Consumer<Entry> pages) {
    String id = UUID.randomUUID().toString();
    String text = PackedJson.pack(checkpoint.toJson());
    int count = Math.ceilDiv(text.length(), PAGE_CHARACTERS);
    slot = 1 - slot;
    for (int page = 0; page < count; page++) {
      int from = page * PAGE_CHARACTERS;
      String part = text.substring(from, Math.min(text.length(), from + PAGE_CHARACTERS));
      pages.accept(new Entry(partition(run, slot, page), Map.of(BASE, id, TEXT, part)));
    }
    base = checkpoint.copy().collections();
    // Versions of Millrace that cannot read pages read the SNAPSHOTS field too. They find no
    // progress that matches this id, so after a downgrade they take a new snapshot.
    reference =
        Map.of(
            RunEntries.SNAPSHOTS, id, SLOT, Integer.toString(slot), PAGES, Integer.toString(count));
  }

  /** Reads a position's snapshot progress; empty if the worker has not stored all of its pages. */
  static Optional<Map<Namespace, CollectionCopy>> read(
      OffsetStorageReader offsets, String run, Map<String, Object> position) {
    List<Map<String, String>> partitions =
        IntStream.range(0, number(position, PAGES))
            .mapToObj(page -> partition(run, number(position, SLOT), page))
            .toList();
    Map<Map<String, String>, Map<String, Object>> found = offsets.offsets(partitions);
    StringBuilder text = new StringBuilder();
    for (Map<String, String> partition : partitions) {
      Map<String, Object> page = found.get(partition);
      if (page == null || !Objects.equals(page.get(BASE), position.get(RunEntries.SNAPSHOTS))) {
        return Optional.empty();
      }
      text.append(page.get(TEXT));
    }
    Map<Namespace, CollectionCopy> all = new HashMap<>(collections(text.toString()));
    if (position.get(CHANGED) instanceof String changed) {
      all.putAll(collections(changed));
    }
    if (position.get(REMOVED) instanceof String removed) {
      all.keySet().removeAll(NamesJson.read(REMOVED, removed));
    }
    return Optional.of(all);
  }

  /** Returns the checkpoint with the snapshot progress of its collections replaced. */
  static Checkpoint with(Checkpoint checkpoint, Map<Namespace, CollectionCopy> collections) {
    CopyState it = checkpoint.copy();
    return checkpoint.with(
        new CopyState(
            it.active(),
            it.revision(),
            it.listed(),
            collections,
            it.barrier(),
            it.committed(),
            it.consistent(),
            it.edits()));
  }

  private static Map<Namespace, CollectionCopy> collections(String packed) {
    return Checkpoint.ofJson(PackedJson.unpack(packed)).copy().collections();
  }

  private static Map<String, String> partition(String run, int slot, int page) {
    return Map.of(RunEntries.SNAPSHOTS, run + "/" + slot + "/" + page);
  }

  private static int number(Map<String, Object> offset, String key) {
    return Integer.parseInt(Objects.toString(offset.get(key)));
  }
}
