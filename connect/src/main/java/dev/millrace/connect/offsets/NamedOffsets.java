package dev.millrace.connect.offsets;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of an {@link OffsetName} other than the connector's first. Each name has {@linkplain
 * Pointer pointers} of its own, in partitions such as {@code {"collection@NAME": "*"}}. So a new
 * name finds no position, and a former name finds its last one.
 */
public final class NamedOffsets implements OffsetStorageReader {
  private static final String SEPARATOR = "@";
  private static final Set<String> POINTERS =
      Set.of(Pointer.COLLECTION, Pointer.MOVED, Pointer.COPY);

  /** Replaces a request for a snapshot. Every real pointer is later. */
  private static final Pointer ANSWERED = new Pointer("", 0);

  private final OffsetStorageReader all;
  private final String suffix;

  public NamedOffsets(OffsetStorageReader all, OffsetName name) {
    this.all = all;
    this.suffix = SEPARATOR + (name.isDerived() ? "" : name.text());
  }

  /** Whether this is the key of a source partition that this class has named. */
  static boolean isNamed(String key) {
    return POINTERS.stream().anyMatch(it -> key.startsWith(it + SEPARATOR));
  }

  @Override
  public <T> @Nullable Map<String, Object> offset(Map<String, T> partition) {
    return offsets(List.of(partition)).get(partition);
  }

  /** Users request a snapshot in a collection's plain partition, whatever the name is. */
  @Override
  public <T> Map<Map<String, T>, Map<String, Object>> offsets(
      Collection<Map<String, T>> partitions) {
    Set<Map<String, T>> wanted = new HashSet<>(partitions);
    partitions.forEach(it -> wanted.add(named(it)));
    Map<Map<String, T>, Map<String, Object>> stored = all.offsets(wanted);
    Map<Map<String, T>, Map<String, Object>> found = new HashMap<>();
    for (Map<String, T> partition : partitions) {
      Map<String, Object> plain = stored.get(partition);
      Map<String, Object> offset = isSnapshotRequest(plain) ? plain : stored.get(named(partition));
      if (offset != null) {
        found.put(partition, offset);
      }
    }
    return found;
  }

  /** Returns what the worker must store, so that this reader finds the entries. */
  public List<Entry> toStore(List<Entry> entries) {
    Map<Map<String, String>, Map<String, Object>> plain =
        all.offsets(entries.stream().map(Entry::partition).toList());
    List<Entry> stored = new ArrayList<>();
    for (Entry entry : entries) {
      stored.add(new Entry(named(entry.partition()), entry.offset()));
      if (isSnapshotRequest(plain.get(entry.partition()))) {
        stored.add(new Entry(entry.partition(), ANSWERED.offset()));
      }
    }
    return stored;
  }

  private static boolean isSnapshotRequest(@Nullable Map<String, Object> offset) {
    return offset != null && offset.containsKey(Pointer.SNAPSHOT);
  }

  private <T> Map<String, T> named(Map<String, T> partition) {
    Map.Entry<String, T> first = partition.entrySet().iterator().next();
    return POINTERS.contains(first.getKey())
        ? Map.of(first.getKey() + suffix, first.getValue())
        : partition;
  }
}
