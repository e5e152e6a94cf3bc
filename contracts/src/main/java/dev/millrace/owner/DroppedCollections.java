package dev.millrace.owner;

import dev.millrace.model.Namespace;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Limits the claims of collections that no longer exist. The newest stay, because an import or a
 * restore may be replacing these collections.
 */
final class DroppedCollections {
  static final int KEPT_ALONE = 10;

  /**
   * A running pipeline could take the tables, so this must cover the restore of a whole database.
   */
  private static final int KEPT_WITH_NEIGHBOURS = 1_000;

  /** Before a claim is deleted, a request looks for its table, which delays the next batch. */
  private static final int MOST_AT_ONCE = 200;

  private final SequencedSet<Namespace> oldestFirst = new LinkedHashSet<>();

  void add(Namespace name) {
    oldestFirst.addLast(name);
  }

  void remove(Namespace name) {
    oldestFirst.remove(name);
  }

  /** True only well above the limit, so that one transaction deletes several claims. */
  boolean areTooMany(Owners owners) {
    return oldestFirst.size() >= limit(owners) + KEPT_ALONE;
  }

  List<Namespace> takeSurplus(Owners owners) {
    List<Namespace> surplus =
        oldestFirst.stream()
            .limit(Math.clamp((long) oldestFirst.size() - limit(owners), 0, MOST_AT_ONCE))
            .toList();
    surplus.forEach(oldestFirst::remove);
    return surplus;
  }

  private static int limit(Owners owners) {
    return owners.neighbours().stream().allMatch(it -> it.run().isEmpty())
        ? KEPT_ALONE
        : KEPT_WITH_NEIGHBOURS;
  }
}
