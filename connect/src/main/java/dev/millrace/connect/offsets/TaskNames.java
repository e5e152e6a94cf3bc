package dev.millrace.connect.offsets;

import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * Stores the collection names of each task under the task's number. This lets the catch-all task
 * find collections of earlier tasks that have since been dropped, and so are no longer assigned.
 */
public final class TaskNames {
  static final String TASK = "task";
  private static final String COLLECTIONS = "collections";

  /**
   * How many task numbers {@code read} tries, because offsets cannot be listed. It must not be
   * lower than the number of tasks.
   */
  private static final int MAX_TASKS = 500;

  private TaskNames() {}

  /**
   * Returns the entry that a task stores when it begins work on a new set of collections. The entry
   * has {@code names}, plus the collections of the previous task with this number, unless the
   * catch-all task has since taken them over.
   *
   * @param catchAll the stored start time and scope of the catch-all task; null if there is none
   *     yet
   */
  public static Entry of(
      int task,
      Collection<Namespace> names,
      Pointer.@Nullable CatchAll catchAll,
      OffsetStorageReader offsets) {
    Set<Namespace> all = new TreeSet<>(names);
    Set<Namespace> before = names(offsets.offset(partition(task)));
    // Use one call, because the worker reads its offsets topic to the end for each call.
    Map<Map<String, String>, Map<String, Object>> pointers =
        offsets.offsets(before.stream().map(Pointer::partition).toList());
    for (Namespace name : before) {
      Pointer pointer = Pointer.of(pointers.get(Pointer.partition(name)));
      boolean isTakenOver =
          catchAll != null
              && catchAll.scope().includes(name)
              && catchAll.pointer().equals(Pointer.later(pointer, catchAll.pointer()));
      if (pointer != null && !isTakenOver) {
        all.add(name);
      }
    }
    return new Entry(partition(task), Map.of(COLLECTIONS, NamesJson.write(COLLECTIONS, all)));
  }

  private static Map<String, String> partition(int task) {
    return Map.of(TASK, Integer.toString(task));
  }

  /** Returns all collection names that are stored under any task number. */
  public static Set<Namespace> read(OffsetStorageReader offsets) {
    Set<Namespace> names = new HashSet<>();
    offsets
        .offsets(IntStream.range(0, MAX_TASKS).mapToObj(TaskNames::partition).toList())
        .values()
        .forEach(offset -> names.addAll(names(offset)));
    return names;
  }

  private static Set<Namespace> names(@Nullable Map<String, Object> offset) {
    return offset == null
        ? Set.of()
        : NamesJson.read(COLLECTIONS, Objects.toString(offset.get(COLLECTIONS)));
  }
}
