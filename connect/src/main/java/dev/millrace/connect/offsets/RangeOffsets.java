package dev.millrace.connect.offsets;

import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of one {@code _id} range of a collection that several tasks share. A range keeps its
 * own resume position when it moves to another task.
 *
 * <p>A user's request for a new snapshot applies to the whole collection, and each range must act
 * on it exactly once, whenever its task starts. So the first range that sees the request stamps it
 * with a time just after the start of the newest run of any of the collection's ranges. A range
 * takes the snapshot if its stored {@link Run} began before that time.
 */
public final class RangeOffsets {
  static final String RANGE = "range";

  private final DividedCollections divided;
  private final CollectionRange range;
  private final OffsetStorageReader offsets;
  private final @Nullable Pointer own;
  private final @Nullable Pointer request;

  /**
   * Reads the offsets of the range.
   *
   * @param divided must contain the range
   */
  public RangeOffsets(
      DividedCollections divided, CollectionRange range, OffsetStorageReader offsets) {
    this.divided = divided;
    this.range = range;
    this.offsets = offsets;
    Map<String, String> whole = Pointer.partition(range.namespace());
    List<Map<String, String>> partitions = new ArrayList<>(List.of(whole));
    divided.ranges().stream()
        .filter(each -> each.namespace().equals(range.namespace()))
        .forEach(each -> partitions.add(partition(each)));
    // Read all offsets in one call, because other tasks are storing theirs concurrently.
    Map<Map<String, String>, Map<String, Object>> found =
        new HashMap<>(offsets.offsets(partitions));
    this.own = Pointer.of(found.get(partition(range)));
    Pointer requested = Pointer.of(found.remove(whole));
    long newest =
        found.values().stream()
            .map(Pointer::of)
            .mapToLong(each -> each == null ? 0 : each.since())
            .max()
            .orElse(0);
    this.request =
        Pointer.SNAPSHOT_AGAIN.equals(requested) ? new Pointer("", newest + 1) : requested;
  }

  private static Map<String, String> partition(CollectionRange range) {
    return Map.of(RANGE, range.toString());
  }

  /**
   * Returns where the range resumes.
   *
   * @param scope what its pipeline follows, in the format of {@link
   *     dev.millrace.source.Source#scope}
   */
  public Resumption resumption(String scope) {
    Namespace name = range.namespace();
    if (own == null) {
      return Resumption.FIRST;
    }
    Resumption found =
        Resumption.of(
            new Resumption.Stored(
                Set.of(name),
                false,
                scope,
                Map.of(name, own),
                null,
                RunEntries.read(offsets, Set.of(own.run()))));
    return request != null && request.since() > own.since() ? found.withNewSnapshot(name) : found;
  }

  /**
   * Returns the entries to store with the first position of a run.
   *
   * @param now a cluster time after those of all earlier runs
   */
  public List<Entry> initialEntries(String run, Resumption found, long now) {
    List<Entry> entries = new ArrayList<>(RunEntries.initialEntries(run, found.delivered()));
    entries.add(divided.entry());
    if (request != null) {
      entries.add(new Entry(Pointer.partition(range.namespace()), request.offset()));
    }
    entries.add(new Entry(partition(range), new Pointer(run, now).offset()));
    return entries;
  }
}
