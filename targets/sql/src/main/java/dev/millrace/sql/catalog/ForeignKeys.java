package dev.millrace.sql.catalog;

import dev.millrace.model.Namespace;
import dev.millrace.sql.database.SqlConstraints.ForeignKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The foreign keys between collections, at the time when they were read. A key of a child table or
 * a history counts for its collection.
 */
public final class ForeignKeys {
  private final List<ForeignKey> all;
  private final Map<Namespace, Set<Namespace>> parents = new HashMap<>();
  private final Map<Namespace, Set<Namespace>> cascades = new HashMap<>();
  private final Map<Namespace, Integer> levels = new HashMap<>();
  private final Set<Namespace> referenced = new HashSet<>();

  /**
   * @param owners the collection of each table
   */
  ForeignKeys(List<ForeignKey> all, Map<String, Namespace> owners) {
    this.all = all;
    for (ForeignKey key : all) {
      Namespace child = owners.get(key.table());
      Namespace parent = owners.get(key.referenced());
      if (parent != null) {
        referenced.add(parent);
      }
      if (parent != null && child != null) {
        DependencyOrder.link(parents, child, parent);
        if (key.cascades()) {
          DependencyOrder.link(cascades, parent, child);
        }
      }
    }
    for (List<Namespace> cycle : DependencyOrder.of(List.copyOf(referenced), parents)) {
      cycle.forEach(
          it -> cycle.forEach(parents.computeIfAbsent(it, any -> new HashSet<>())::remove));
      int level =
          cycle.stream()
              .flatMap(it -> parents.getOrDefault(it, Set.of()).stream())
              .mapToInt(it -> level(it) + 1)
              .max()
              .orElse(0);
      cycle.forEach(it -> levels.put(it, level));
    }
  }

  public List<ForeignKey> all() {
    return all;
  }

  /**
   * Returns the collections that each collection refers to. Leaves out foreign keys that form
   * cycles.
   */
  public Map<Namespace, Set<Namespace>> parents() {
    return parents;
  }

  /**
   * Returns a referenced collection's rank in the order of writes: higher than that of all its
   * {@link #parents}.
   */
  public int level(Namespace collection) {
    return levels.getOrDefault(collection, 0);
  }

  /** Whether a foreign key refers to the collection, even from another program's table. */
  public boolean isReferenced(Namespace collection) {
    return referenced.contains(collection);
  }

  /** Whether deletes in the collection cascade to replicated rows. */
  public boolean cascades(Namespace collection) {
    return cascades.containsKey(collection);
  }

  /** Returns the collections to which deletes in this one can cascade, directly or indirectly. */
  public Set<Namespace> reachedByDeletes(Namespace collection) {
    Set<Namespace> reached = new HashSet<>();
    cascades
        .getOrDefault(collection, Set.of())
        .forEach(it -> DependencyOrder.reach(it, cascades, reached));
    return reached;
  }
}
