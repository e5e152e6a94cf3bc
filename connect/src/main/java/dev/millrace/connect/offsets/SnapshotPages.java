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
 * The state of the snapshots of many collections. A <em>base</em> has all of them, in pages that
 * each fit into a record. Each position names its base, and has the collections that differ from
 * it. When these become many, a new base is written.
 *
 * <p>Bases use two slots in turn. Without exactly-once support, a worker can store a new base
 * before its position, and the position before still needs the old one.
 */
final class SnapshotPages {
  private static final String SLOT = "slot";
  private static final String PAGES = "pages";
  private static final String CHANGED = "changed";
  private static final String REMOVED = "removed";
  private static final String BASE = "base";
  private static final String TEXT = "text";

  private static final int PAGE_CHARACTERS = 256_000;

  /** Of the differences, which are stored with each batch. */
  private static final int MOST_CHARACTERS = 3_000;

  /** More of them are not worth packing to see whether they fit. */
  private static final int MOST_DIFFERENCES = 200;

  private final String run;
  private int slot;
  private Map<Namespace, CollectionCopy> base = Map.of();

  /** What leads from a position to the base; empty before the first. */
  private Map<String, String> reference = Map.of();

  /**
   * @param position the stored one of the run; null if there is none
   */
  SnapshotPages(String run, @Nullable Map<String, Object> position) {
    this.run = run;
    this.slot = position != null && areUsedBy(position) ? number(position, SLOT) : 0;
  }

  static boolean areUsedBy(Map<String, Object> position) {
    return position.containsKey(PAGES);
  }

  /**
   * The fields that a position needs in place of its collections.
   *
   * @param pages gets those of a new base, to be stored before the position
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

  /** Null if there are too many. */
  private @Nullable Map<String, String> differences(Checkpoint checkpoint) {
    Map<Namespace, CollectionCopy> changed = new HashMap<>(checkpoint.copy().collections());
    Set<Namespace> removed = new HashSet<>();
    base.forEach((name, copy) -> {
      if (!changed.remove(name, copy) && !changed.containsKey(name)) {
        removed.add(name);
      }
    });
    if (changed.size() + removed.size() > MOST_DIFFERENCES) {
      return null;
    }
    Map<String, String> fields = new HashMap<>();
    if (!changed.isEmpty()) {
      fields.put(CHANGED, PackedJson.pack(with(checkpoint, changed).toJson()));
    }
    if (!removed.isEmpty()) {
      fields.put(REMOVED, NamesJson.write(REMOVED, removed));
    }
    return fields.values().stream().mapToInt(String::length).sum() > MOST_CHARACTERS
        ? null
        : fields;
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
    // A version without pages finds no state for this id, and so takes a new snapshot.
    reference =
        Map.of(
            RunEntries.SNAPSHOTS, id, SLOT, Integer.toString(slot), PAGES, Integer.toString(count));
  }

  /** The collections of a position; empty if the worker has not stored all pages of its base. */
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

  /** The same checkpoint with other collections. */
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
