package dev.millrace.owner.internal;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The collections whose tables a pipeline was refused. A pipeline with a filter stores them in its
 * {@link WriterDetails}, because the refusal must still count after the pipeline and the owner have
 * both been down.
 */
public final class Refusals {
  private final Set<Namespace> collections = new HashSet<>();

  /** The latest reason for each refusal since the start. */
  private final Map<Namespace, Succession.Obstacle> obstacles = new HashMap<>();

  Refusals(Set<Namespace> earlier) {
    collections.addAll(earlier);
  }

  /**
   * Returns the refusals of the pipeline's earlier starts.
   *
   * @param stored the progress in the checkpoint that the pipeline resumes from
   */
  public static Set<Namespace> stored(Owners owners, CopyState stored) {
    WriterDetails last = owners.self().details();
    Set<Namespace> refused = new HashSet<>(last.refused());
    if (!last.hasFilters()) {
      // The last start has stored no refusals. But its snapshot of a refused table is still due.
      stored
          .collections()
          .forEach((name, it) -> {
            if (it.isPending()) {
              refused.add(name);
            }
          });
    }
    refused.removeIf(it -> !owners.isForeign(it));
    return refused;
  }

  /** Returns whether the reason is another than at the last refusal of this table. */
  boolean add(Namespace name, Succession.Obstacle obstacle) {
    if (!PrivateFields.isTemporary(name)) {
      collections.add(name);
    }
    return obstacles.put(name, obstacle) != obstacle;
  }

  /** Empty if the table was not refused since the start, or since the end of its collection. */
  Optional<Succession.Obstacle> obstacleOf(Namespace name) {
    return Optional.ofNullable(obstacles.get(name));
  }

  /** Notes a drop or rename. The refusal still counts for the next collection of that name. */
  void collectionEnded(Namespace name) {
    obstacles.remove(name);
  }

  /** Forgets the refusals of tables that are free, or that the pipeline has got. */
  void retainForeign(Owners owners) {
    collections.removeIf(it -> !owners.isForeign(it));
  }

  Set<Namespace> collections() {
    return collections;
  }
}
