package dev.millrace.sql.catalog;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sorts a graph that may have cycles, with Kosaraju's algorithm. It uses no recursion, because
 * thousands of rows can form one chain.
 */
public final class DependencyOrder {
  private DependencyOrder() {}

  private record Visit<T>(T node, Iterator<T> next) {}

  /**
   * Returns groups, each after the groups that it needs. Nodes share a group if they need each
   * other, also indirectly. Without any edges, the nodes keep their order.
   */
  public static <T> List<List<T>> of(List<T> nodes, Map<T, Set<T>> needs) {
    Map<T, Set<T>> neededBy = new HashMap<>();
    needs.forEach((node, others) -> others.forEach(other -> link(neededBy, other, node)));
    List<T> finished = new ArrayList<>();
    Set<T> seen = new HashSet<>();
    nodes.reversed().forEach(node -> finished.addAll(reach(node, neededBy, seen)));
    seen.clear();
    List<List<T>> groups = new ArrayList<>();
    for (T node : finished.reversed()) {
      if (!seen.contains(node)) {
        groups.add(reach(node, needs, seen));
      }
    }
    return groups;
  }

  public static <T> void link(Map<T, Set<T>> edges, T from, T to) {
    edges.computeIfAbsent(from, any -> new LinkedHashSet<>()).add(to);
  }

  /** Returns the unseen nodes that can be reached from this one, in post-order. */
  static <T> List<T> reach(T start, Map<T, Set<T>> edges, Set<T> seen) {
    List<T> reached = new ArrayList<>();
    Deque<Visit<T>> path = new ArrayDeque<>();
    Consumer<T> enter =
        node -> {
          if (seen.add(node)) {
            path.push(new Visit<>(node, edges.getOrDefault(node, Set.of()).iterator()));
          }
        };
    enter.accept(start);
    while (!path.isEmpty()) {
      Iterator<T> next = path.getFirst().next();
      if (next.hasNext()) {
        enter.accept(next.next());
      } else {
        reached.add(path.pop().node());
      }
    }
    return reached;
  }
}
