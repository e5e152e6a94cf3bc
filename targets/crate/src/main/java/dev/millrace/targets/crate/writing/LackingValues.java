package dev.millrace.targets.crate.writing;

import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingValues;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the values that a sink has left out of {@code data}, and warns once for each field.
 * Thread-safe.
 */
public final class LackingValues {
  private static final Logger LOG = LoggerFactory.getLogger(LackingValues.class);

  private final MissingValues byField = new MissingValues();
  private final MissingValues warned = new MissingValues();
  private final AtomicLong total = new AtomicLong();

  /** Counts the fields that a written row lacks, in place of those of its last write. */
  void written(Namespace namespace, String table, String oid, List<String> fields) {
    total.addAndGet(fields.size());
    byField.replace(namespace, oid, fields);
    for (String field : fields) {
      if (warned.add(namespace, field, 1)) {
        LOG.warn(
            "MR-CRATE-MISMATCH: queries of table {} miss values of field {}, because `data` cannot hold them exactly. `data_misfit` has these documents. {}",
            table,
            MissingValues.inSentence(field),
            ColumnAdvice.retyping(namespace, field));
      }
    }
  }

  /** Resets the counts of a collection whose rows are removed. */
  void forget(Namespace namespace) {
    byField.forget(namespace);
    warned.forget(namespace);
  }

  public Map<Namespace, Map<String, Long>> byField() {
    return byField.counts();
  }

  public long total() {
    return total.get();
  }
}
