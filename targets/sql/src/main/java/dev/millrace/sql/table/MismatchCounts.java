package dev.millrace.sql.table;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import dev.millrace.table.Row;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableColumns;
import java.util.ArrayList;
import java.util.HashMap;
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

  public Map<Namespace, Map<MissingField, Long>> byField() {
    return counts.counts();
  }

  /** Counts the values that these rows lack in one table, in place of those of earlier writes. */
  void written(TableColumns table, FieldValues values, Map<String, Row> rows) {
    long count = values.takeMissing();
    Namespace namespace = table.namespace();
    if (count == 0 && pending.isEmpty() && counts.of(namespace).isEmpty()) {
      return;
    }
    FieldValues again = values.uncounted();
    Map<String, List<MissingField>> lacking = new HashMap<>();
    rows.forEach((id, row) -> {
      String key = table.path("") + "\0" + id;
      lacking.put(
          key,
          row instanceof Row.Put put && (count > 0 || counts.hasRow(namespace, key))
              ? table
                  .rowsOf(put.fields())
                  .flatMap(cells -> again.of(cells).missingFields().stream())
                  .map(field -> field.at(table.path(field.path())))
                  .toList()
              : List.of());
    });
    pending.add(
        new Pending(
            namespace,
            () -> {
              lacking.forEach((key, fields) -> counts.replace(namespace, key, fields));
              total.add(count);
            }));
  }

  /** Resets the counts, because all rows of the collection are removed or will be written again. */
  public void cleared(Namespace namespace) {
    pending.add(new Pending(namespace, () -> counts.forget(namespace)));
  }

  /** Resets the count of a field whose column has got another type. */
  public void retyped(Namespace namespace, String path) {
    pending.add(new Pending(namespace, () -> counts.forget(namespace, path)));
  }

  public void renamed(Namespace from, Namespace to) {
    pending.add(new Pending(from, () -> counts.rename(from, to)));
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
