package dev.millrace.targets.iceberg.table;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.iceberg.Schema;
import org.apache.iceberg.SortOrder;
import org.apache.iceberg.SortOrderComparators;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.transforms.UnknownTransform;
import org.jspecify.annotations.Nullable;

/**
 * Sorts rows by the order that another engine has set on their table, as many at a time as fit in
 * memory. A file can have several such runs. So no file claims to be sorted, because a reader could
 * rely on that. Not thread-safe.
 */
public final class RowOrder {
  /** Null if the rows keep the order in which they arrive. */
  private final @Nullable Comparator<StructLike> comparator;

  /**
   * @param schema that of the rows, which has at least the table's columns
   */
  public RowOrder(Table table, Schema schema) {
    SortOrder order = table.sortOrder();
    // Iceberg lets a writer ignore the order, so one that the library cannot compute is no error.
    boolean isKnown =
        order.fields().stream().noneMatch(it -> it.transform() instanceof UnknownTransform);
    comparator = order.isSorted() && isKnown ? SortOrderComparators.forSchema(schema, order) : null;
  }

  List<Record> sorted(List<Record> rows) {
    return comparator == null ? rows : rows.stream().sorted(comparator).toList();
  }

  /** Passes the rows that {@code source} reads on to {@code target}, in sorted runs. */
  public void copy(Consumer<Consumer<Record>> source, Consumer<Record> target) {
    if (comparator == null) {
      source.accept(target);
      return;
    }
    RowBatches batches = new RowBatches(rows -> sorted(rows).forEach(target));
    source.accept(batches::add);
    batches.flush();
  }
}
