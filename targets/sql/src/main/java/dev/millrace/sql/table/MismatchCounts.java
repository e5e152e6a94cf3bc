package dev.millrace.sql.table;

import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the written values that did not fit their columns. Those of a transaction count after its
 * commit, so a retry adds none. Any thread may read the counts.
 */
public final class MismatchCounts {
  private final MissingValues counts = new MissingValues();
  private final LongAdder total = new LongAdder();
  private List<Pending> pending = new ArrayList<>();

  private record Pending(Namespace namespace, Runnable change) {}

  public long total() {
    return total.sum();
  }

  public Map<Namespace, Map<String, Long>> byField() {
    return counts.counts();
  }

  void written(Namespace namespace, String field, long count) {
    pending.add(
        new Pending(
            namespace,
            () -> {
              counts.add(namespace, field, count);
              total.add(count);
            }));
  }

  /** Resets the counts, because all rows of the collection are removed or will be written again. */
  public void cleared(Namespace namespace) {
    pending.add(new Pending(namespace, () -> counts.forget(namespace)));
  }

  public void renamed(Namespace from, Namespace to) {
    pending.add(
        new Pending(
            from,
            () -> {
              counts.set(to, counts.of(from));
              counts.forget(from);
            }));
  }

  public void committed() {
    pending.forEach(it -> it.change().run());
    pending.clear();
  }

  /** Call it at a savepoint, and run the result after a rollback to it. */
  public Runnable prepareUndo() {
    List<Pending> earlier = List.copyOf(pending);
    return () -> pending = new ArrayList<>(earlier);
  }

  public void rolledBack(Set<Namespace> names) {
    pending.removeIf(it -> names.contains(it.namespace()));
  }

  public void rolledBack() {
    pending.clear();
  }
}
