package dev.millrace.connect;

import dev.millrace.connect.offsets.CollectionRange;
import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.connect.task.TaskCollections;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Assigns collections to tasks by size. Any change of the assignment restarts all tasks, so the
 * previous assignment stays while it is nearly as balanced as a new one would be.
 *
 * <p>A large collection may be divided into ranges of {@code _id}s. These ranges are assigned
 * round-robin, starting with the first task. Undivided collections go to the last tasks: those
 * without a range, and further ones if that improves the balance.
 */
final class CollectionSpread {
  /** Bytes added to each collection's size, because small collections cause work too. */
  private static final long OVERHEAD_BYTES = 1L << 20;

  /** An imbalance of fewer bytes is not worth a restart. */
  private static final long TOLERATED_IMBALANCE_BYTES = 256L << 20;

  /** The sizes of the undivided collections. */
  private final Map<Namespace, Long> sizes = new HashMap<>();

  /** The size of each range. */
  private final List<Long> ranges = new ArrayList<>();

  /** The collections that must stay in the last task. */
  private final Set<Namespace> together;

  CollectionSpread(Map<Namespace, Long> bytes, DividedCollections divided) {
    this(bytes, divided, Set.of());
  }

  /**
   * @param bytes the size of each collection; negative if unknown
   * @param together undivided collections that must stay in the last task, which also gets new ones
   */
  CollectionSpread(
      Map<Namespace, Long> bytes, DividedCollections divided, Set<Namespace> together) {
    this.together = together;
    bytes.forEach((name, size) -> sizes.put(name, Math.max(0, size) + OVERHEAD_BYTES));
    for (CollectionRange each : divided.ranges()) {
      Namespace name = each.namespace();
      ranges.add(size(name) / (divided.boundaries().getOrDefault(name, List.of()).size() + 1));
    }
    sizes.keySet().removeAll(divided.names());
    if (!together.isEmpty()) {
      // The first of these collections stands for them all.
      long all = together.stream().mapToLong(this::size).sum();
      sizes.keySet().removeAll(together);
      sizes.put(Collections.min(together), all);
    }
  }

  /**
   * Returns the number of ranges for each collection, so that a range is about one task's share.
   */
  static Map<Namespace, Integer> rangeCounts(Map<Namespace, Long> bytes, int tasks) {
    double all = bytes.values().stream().mapToLong(size -> Math.max(0, size)).sum();
    Map<Namespace, Integer> parts = new HashMap<>();
    bytes.forEach((name, size) ->
        parts.put(name, all == 0 ? 1 : (int) Math.max(1, Math.round(size / all * tasks))));
    return parts;
  }

  /**
   * Returns the collections of each task. The last task follows all unassigned collections.
   *
   * @param tasks the maximum number of tasks
   * @param before the previous assignment, without the last task
   */
  List<TaskCollections> assign(int tasks, List<Set<Namespace>> before) {
    int wanted = Math.max(1, Math.min(tasks, sizes.size() + ranges.size()));
    int least = Math.max(1, wanted - ranges.size());
    int maxGroups = Math.max(1, Math.min(wanted, sizes.size()));
    List<Set<Namespace>> best = spread(least);
    for (int groups = least + 1; groups <= maxGroups; groups++) {
      List<Set<Namespace>> other = spread(groups);
      best = maxLoad(other, wanted) < maxLoad(best, wanted) ? other : best;
    }
    boolean keepsPrevious =
        before.size() >= least - 1
            && before.size() < wanted
            && before.stream().allMatch(group -> Collections.disjoint(group, together))
            && maxLoad(before, wanted) <= maxLoad(best, wanted) / 2 * 3 + TOLERATED_IMBALANCE_BYTES;
    List<Set<Namespace>> chosen = ordered(keepsPrevious ? before : best);
    List<TaskCollections> all =
        new ArrayList<>(
            Collections.nCopies(
                Math.min(ranges.size(), wanted - 1 - chosen.size()), TaskCollections.NONE));
    Set<Namespace> named = new HashSet<>();
    for (Set<Namespace> each : chosen) {
      all.add(new TaskCollections(false, each));
      named.addAll(each);
    }
    all.add(new TaskCollections(true, named));
    return all;
  }

  /** Sorts the groups reproducibly, because the worker compares configurations task by task. */
  private static List<Set<Namespace>> ordered(List<Set<Namespace>> groups) {
    return groups.stream()
        .filter(each -> !each.isEmpty())
        .sorted(Comparator.comparing(Collections::min))
        .toList();
  }

  /**
   * Assigns each collection, largest first, to the least loaded task. Omits the group that the last
   * task gets implicitly: that of {@link #together}, or else the smallest.
   */
  private List<Set<Namespace>> spread(int tasks) {
    List<Set<Namespace>> groups = new ArrayList<>();
    for (int i = 0; i < tasks; i++) {
      groups.add(new HashSet<>());
    }
    long[] loads = new long[tasks];
    sizes.keySet().stream()
        .sorted(
            Comparator.comparingLong((Namespace name) -> -size(name)).thenComparing(name -> name))
        .forEach(name -> {
          int least = leastLoaded(loads);
          groups.get(least).add(name);
          loads[least] += size(name);
        });
    if (!groups.removeIf(group -> !Collections.disjoint(group, together))) {
      groups.remove(leastLoaded(loads));
    }
    return groups;
  }

  private static int leastLoaded(long[] loads) {
    int least = 0;
    for (int i = 1; i < loads.length; i++) {
      least = loads[i] < loads[least] ? i : least;
    }
    return least;
  }

  /**
   * Returns the bytes of the busiest task, including its ranges. {@code groups} omits the last
   * task, which gets all undivided collections that are in no group.
   */
  private long maxLoad(List<Set<Namespace>> groups, int tasks) {
    long[] loads = new long[tasks];
    for (int i = 0; i < ranges.size(); i++) {
      loads[i % tasks] += ranges.get(i);
    }
    long others = sizes.values().stream().mapToLong(each -> each).sum();
    List<Set<Namespace>> last = ordered(groups);
    int task = tasks - 1 - last.size();
    for (Set<Namespace> group : last) {
      long load = group.stream().mapToLong(this::size).sum();
      others -= load;
      loads[task++] += load;
    }
    loads[tasks - 1] += others;
    return Arrays.stream(loads).max().orElse(0);
  }

  /** Returns the bytes of a collection, with overhead; 0 if it is not in {@code sizes}. */
  private long size(Namespace name) {
    return sizes.getOrDefault(name, 0L);
  }
}
