package dev.millrace.views.query;

import dev.millrace.json.CanonicalKey;
import dev.millrace.views.plan.Input;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Finds out which rows of a view must be computed again after some documents have changed. It
 * follows the view's joins backwards to the {@linkplain Input root}, and returns ids of root
 * documents. For example, if a view on orders joins customers, a changed customer leads to the ids
 * of that customer's orders.
 *
 * <p>The search is depth first, and holds only one page of documents for each join. So its memory
 * is limited even if one change affects millions of rows.
 */
final class AffectedRows {
  /**
   * Limits the ids that are remembered to avoid duplicates. A forgotten id may be returned again,
   * which only makes the caller compute its rows twice.
   */
  private static final int MAX_REMEMBERED = 100_000;

  private final KeyReads reads;
  private final long after;
  private final ViewRules rules;
  private final Deque<PendingDocuments> stack = new ArrayDeque<>();
  private final Set<String> returnedIds = new HashSet<>();

  /**
   * Documents of one input that must still be followed back to the root. Either they have changed
   * themselves, or the view joins a changed document to them.
   */
  private record PendingDocuments(Input input, Iterator<BsonDocument> documents) {}

  /**
   * @param changed for each changed document, the former or present values of the fields by which
   *     the view joins it
   * @param after the cluster time of the last change event; all queries read at or after it
   */
  AffectedRows(List<KeyChanges.Key> changed, KeyReads reads, long after, ViewRules rules) {
    this.rules = rules;
    this.reads = reads;
    this.after = after;
    Map<Input, List<BsonDocument>> byInput = new LinkedHashMap<>();
    changed.forEach(
        it -> byInput.computeIfAbsent(it.input(), any -> new ArrayList<>()).add(it.fields()));
    byInput.forEach((input, keys) -> stack.add(new PendingDocuments(input, keys.iterator())));
  }

  boolean isDone() {
    return stack.isEmpty();
  }

  /**
   * Returns up to {@code count} further ids of affected root documents.
   *
   * @throws AffectedRowsUnknownException if no query can follow a join backwards, so that the
   *     caller must read the whole view
   */
  List<BsonValue> next(int count) {
    return nextDocuments(count).stream().map(it -> Objects.requireNonNull(it.get("_id"))).toList();
  }

  /** As {@link #next}, but returns the key fields of each root document too. */
  List<BsonDocument> nextDocuments(int count) {
    List<BsonDocument> roots = new ArrayList<>();
    if (returnedIds.size() >= MAX_REMEMBERED) {
      returnedIds.clear();
    }
    while (roots.size() < count && !stack.isEmpty()) {
      PendingDocuments pending = stack.getFirst();
      Input.Link link = pending.input().link;
      if (!pending.documents().hasNext()) {
        stack.removeFirst();
      } else if (link == null) {
        // The input has no link to a parent, so it is the root.
        BsonDocument root = pending.documents().next();
        if (returnedIds.add(CanonicalKey.of(Objects.requireNonNull(root.get("_id"))))) {
          roots.add(root);
        }
      } else {
        // Go back one join: find the parents of these documents.
        ParentQuery query = new ParentQuery(pending.input(), link, rules);
        while (!query.isFull() && pending.documents().hasNext()) {
          query.add(pending.documents().next());
        }
        stack.addFirst(
            new PendingDocuments(
                link.parent(),
                reads.present(link.parent(), link.parent().narrowed(query.filter()), after)));
      }
    }
    return roots;
  }
}
