package dev.millrace.http;

import dev.millrace.api.SnapshotInfo;
import dev.millrace.checkpoint.internal.age.TableAge;
import dev.millrace.engine.CollectionActivity;
import dev.millrace.engine.CopyView;
import dev.millrace.model.CollectionCopy.Status;
import dev.millrace.model.Namespace;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The collections of a pipeline, each with its snapshot, its age, its changes and its dead letters.
 */
final class CollectionRows {
  private final Map<Namespace, CopyView.Collection> snapshots = new HashMap<>();
  private final Map<Namespace, CollectionActivity> activity;
  private final Map<Namespace, TableAge> ages;
  private final Optional<Map<Namespace, Long>> deadLetters;
  private final Function<Namespace, List<String>> followedBy;

  /** The sort order. Ties are sorted by name. */
  enum Order {
    TROUBLE(Comparator.comparingInt(Row::severityRank)),
    NAME(Comparator.comparing(Row::name)),
    AGE(Comparator.comparingLong((Row it) -> it.age().seconds()).reversed()),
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
      String name,
      CopyView.@Nullable Collection snapshot,
      @Nullable CollectionActivity activity,
      TableAge age,
      long deadLetters) {
    long changes() {
      return activity == null ? 0 : activity.changes();
    }

    int severityRank() {
      if (snapshot != null && (snapshot.suspended() || snapshot.status().isBlocked())) {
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
   * @param followedBy names the pipelines that replicate what this one leaves out, such as a view
   */
  CollectionRows(
      CopyView copy,
      Map<Namespace, CollectionActivity> activity,
      Map<Namespace, TableAge> ages,
      Optional<Map<Namespace, Long>> deadLetters,
      Function<Namespace, List<String>> followedBy) {
    copy.collections().forEach(it -> snapshots.put(it.namespace(), it));
    this.activity = activity;
    this.ages = ages;
    this.deadLetters = deadLetters;
    this.followedBy = followedBy;
  }

  /**
   * Returns one page of the collections.
   *
   * @param search text that their names must contain, ignoring case
   */
  SnapshotInfo.Page page(String search, Order order, int from, int limit, Disclosure shown) {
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
    return new SnapshotInfo.Page(
        all.size(),
        matching.size(),
        Math.min(from, matching.size()),
        matching.stream().skip(from).limit(limit).map(it -> view(it, shown)).toList());
  }

  private Row row(Namespace collection) {
    return new Row(
        collection.toString(),
        snapshots.get(collection),
        activity.get(collection),
        ages.getOrDefault(collection, TableAge.UNKNOWN),
        deadLetters.orElse(Map.of()).getOrDefault(collection, 0L));
  }

  private SnapshotInfo.Row view(Row row, Disclosure shown) {
    CopyView.Collection snapshot = row.snapshot();
    return new SnapshotInfo.Row(
        snapshot == null
            ? CopyViews.withoutSnapshot(row.name())
            : CopyViews.collection(snapshot, row.age(), shown),
        row.changes(),
        Optional.ofNullable(row.activity()).map(it -> Views.toSecond(it.last())),
        deadLetters.map(known -> row.deadLetters()),
        snapshot != null && snapshot.status() == Status.NOT_COPYABLE
            ? followedBy.apply(snapshot.namespace())
            : List.of());
  }
}
