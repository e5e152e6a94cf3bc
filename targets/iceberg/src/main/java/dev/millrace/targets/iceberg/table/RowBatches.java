package dev.millrace.targets.iceberg.table;

import dev.millrace.table.TableStep;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.iceberg.data.Record;

/**
 * Collects rows that are read from files, and passes them on in batches that fit in memory. Each
 * batch can then be sorted, and divided among partitions.
 */
public final class RowBatches {
  private final Consumer<List<Record>> target;
  private final List<Record> rows = new ArrayList<>();
  private long bytes;

  /**
   * @param target must not keep the list
   */
  public RowBatches(Consumer<List<Record>> target) {
    this.target = target;
  }

  public void add(Record row) {
    rows.add(row);
    bytes +=
        TableStep.ROW_BYTES
            + 8L * row.size()
            + 4L * String.valueOf(row.getField(RowFormat.DOCUMENT)).length();
    if (bytes >= DataFileSequence.BUFFER_BYTES) {
      flush();
    }
  }

  /** Passes on the rows that are waiting. Call it after the last row. */
  public void flush() {
    target.accept(rows);
    rows.clear();
    bytes = 0;
  }
}
