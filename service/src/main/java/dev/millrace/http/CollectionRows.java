package dev.millrace.http;

import dev.millrace.engine.CollectionActivity;
import dev.millrace.engine.CopyView;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Namespace;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The collections of a pipeline, each with its snapshot, its changes and its dead letters. */
final class CollectionRows {
  private final Map<Namespace, CopyView.Collection> snapshots = new HashMap<>();
  private final Map<Namespace, CollectionActivity> activity;
  private final Optional<Map<Namespace, Long>> deadLetters;

  /** The sort order. Ties are sorted by name. */
  enum Order {
    TROUBLE(Comparator.comparingInt(Row::severityRank)),
    NAME(Comparator.comparing(Row::name)),
    CHANGES(Comparator.comparingLong(Row::changes).reversed()),
    DEAD_LETTERS(Comparator.comparingLong(Row::deadLetters).reversed());

    @SuppressWarnings("ImmutableEnumChecker") // The comparators have no state.
    private final Comparator<Row> comparator;

    Order(Comparator<Row> first) {
      this.comparator = first.thenComparing(Row::name);
    }

    static Optional<Order> named(String word) {
      return List.of(values()).stream().filter(it -> it.name().equalsIgnoreCase(word)).findFirst();
    }
  }

  /**
   * @param snapshot null if the pipeline takes no snapshot of this collection
   * @param activity null until the collection has had its first change
   */
  private record Row(
      Namespace namespace,
      String name,
      CopyView.@Nullable Collection snapshot,
      @Nullable CollectionActivity activity,
      long deadLetters) {
    long changes() {
      return activity == null ? 0 : activity.changes();
    }

    int severityRank() {
      if (snapshot != null && (snapshot.suspended() || snapshot.status() == Status.UNREADABLE)) {
        return 0;
      }
      if (deadLetters > 0) {
        return 1;
      }
      return snapshot != null && snapshot.status() == Status.PENDING ? 2 : 3;
    }
  }

  /**
   * @param deadLetters empty if they are not known
   */
  CollectionRows(
      CopyView copy,
      Map<Namespace, CollectionActivity> activity,
      Optional<Map<Namespace, Long>> deadLetters) {
    copy.collections().forEach(it -> snapshots.put(it.namespace(), it));
    this.activity = activity;
    this.deadLetters = deadLetters;
  }

  /**
   * Returns one page of the collections, as a map that becomes JSON.
   *
   * @param search text that their names must contain, ignoring case
   */
  Map<String, Object> page(String search, Order order, int from, int limit) {
    Set<Namespace> all = new HashSet<>(snapshots.keySet());
    all.addAll(activity.keySet());
    deadLetters.ifPresent(counts -> all.addAll(counts.keySet()));
    String part = search.strip().toLowerCase(Locale.ROOT);
    List<Row> matching =
        all.stream()
            .map(this::row)
            .filter(it -> it.name().toLowerCase(Locale.ROOT).contains(part))
            .sorted(order.comparator)
            .toList();
    Map<String, Object> view = new LinkedHashMap<>();
    view.put("total", all.size());
    view.put("matching", matching.size());
    view.put("from", Math.min(from, matching.size()));
    view.put("collections", matching.stream().skip(from).limit(limit).map(this::view).toList());
    return view;
  }

  private Row row(Namespace collection) {
    return new Row(
        collection,
        collection.toString(),
        snapshots.get(collection),
        activity.get(collection),
        deadLetters.orElse(Map.of()).getOrDefault(collection, 0L));
  }

  private Map<String, @Nullable Object> view(Row row) {
    CopyView.Collection snapshot = row.snapshot();
    Map<String, @Nullable Object> view =
        snapshot == null
            ? CopyViews.withoutSnapshot(row.namespace())
            : CopyViews.collection(snapshot);
    CollectionActivity changed = row.activity();
    view.put("changes", row.changes());
    view.put(
        "last_change",
        changed == null ? null : changed.last().truncatedTo(ChronoUnit.SECONDS).toString());
    view.put("dead_letters", deadLetters.isPresent() ? row.deadLetters() : null);
    return view;
  }
}
