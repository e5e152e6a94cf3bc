package dev.millrace.writer.rows;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import dev.millrace.writer.storage.RowBatch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts missing values: values of written documents that queries will not find, for example
 * because they do not fit their column's type. Thread-safe.
 */
public final class MissingValueCounts {
  /** The current counts. Writing a row again replaces that row's share of them. */
  private final MissingValues byField = new MissingValues();

  /**
   * The fields that {@code written} has already returned. Adding a field returns true only the
   * first time.
   */
  private final MissingValues reportedFields = new MissingValues();

  private final AtomicLong total = new AtomicLong();

  /**
   * Records the fields in which a row that was just written has missing values. This replaces what
   * was recorded for the row's previous write.
   *
   * @return the fields that have a missing value for the first time in this collection, so that the
   *     caller of {@link RowBatch#reportMissingFields} warns only once about each field
   */
  List<MissingField> written(Namespace collection, String key, List<MissingField> fields) {
    total.addAndGet(fields.size());
    byField.replace(collection, key, fields);
    return fields.stream().filter(it -> reportedFields.add(collection, it, 1)).toList();
  }

  /** Resets the counts of a collection whose rows are removed. */
  public void forget(Namespace collection) {
    byField.forget(collection);
    reportedFields.forget(collection);
  }

  public Map<Namespace, Map<MissingField, Long>> byField() {
    return byField.counts();
  }

  /**
   * Returns the number of missing values in all writes so far. Unlike the counts by field, it never
   * decreases, and a row that is written twice counts twice.
   */
  public long total() {
    return total.get();
  }
}
