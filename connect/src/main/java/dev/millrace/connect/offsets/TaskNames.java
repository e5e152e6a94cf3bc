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
 * The collections of each task, by the task's number. So the task that follows others finds what
 * earlier tasks had, although it was dropped meanwhile and has no task any more.
 */
public final class TaskNames {
  static final String TASK = "task";
  private static final String COLLECTIONS = "collections";

  /** More tasks than any connector has. */
  private static final int MOST_TASKS = 500;

  private TaskNames() {}

  /**
   * What a task stores when its run begins: also what the last one with its number had, unless the
   * run of the other collections began later and so knows of it.
   *
   * @param others of that run; null if there is none yet
   */
  public static Entry of(
      int task,
      Collection<Namespace> names,
      Pointer.@Nullable OfOthers others,
      OffsetStorageReader offsets) {
    Set<Namespace> all = new TreeSet<>(names);
    Set<Namespace> before = names(offsets.offset(partition(task)));
    // At once: for each call, the worker reads its topic of offsets to the end.
    Map<Map<String, String>, Map<String, Object>> pointers =
        offsets.offsets(before.stream().map(Pointer::partition).toList());
    for (Namespace name : before) {
      Pointer pointer = Pointer.of(pointers.get(Pointer.partition(name)));
      boolean isOfOthers =
          others != null
              && others.scope().includes(name)
              && others.pointer().equals(Pointer.later(pointer, others.pointer()));
      if (pointer != null && !isOfOthers) {
        all.add(name);
      }
    }
    return new Entry(partition(task), Map.of(COLLECTIONS, NamesJson.write(COLLECTIONS, all)));
  }

  private static Map<String, String> partition(int task) {
    return Map.of(TASK, Integer.toString(task));
  }

  /** Those of all tasks that there ever were, as they stored them last. */
  public static Set<Namespace> read(OffsetStorageReader offsets) {
    Set<Namespace> names = new HashSet<>();
    offsets
        .offsets(IntStream.range(0, MOST_TASKS).mapToObj(TaskNames::partition).toList())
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
