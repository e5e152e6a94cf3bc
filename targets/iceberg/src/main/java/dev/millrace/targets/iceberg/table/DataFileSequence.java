package dev.millrace.targets.iceberg.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.PartitionKey;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.DataWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes rows into data files, of which at most one is open. So the files keep the order of the
 * calls of {@link #write}.
 */
public final class DataFileSequence implements AutoCloseable {
  /** The memory for rows that are collected before they are written. */
  public static final long BUFFER_BYTES =
      Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 10);

  private static final Logger LOG = LoggerFactory.getLogger(DataFileSequence.class);
  private static final int ROWS_BETWEEN_SIZE_CHECKS = 64;

  private final List<DataFile> finished = new ArrayList<>();
  private @Nullable OpenFile open;
  private long rows;

  /**
   * It holds the table, because a REST catalog closes the storage of a table without references.
   */
  private record OpenFile(
      DataWriter<Record> writer, Table table, int schemaId, int specId, PartitionKey partition) {}

  /** Writes rows of different ids, one partition after the other, in the table's sort order. */
  public void write(Table table, RowFormat format, List<Record> records) {
    new RowOrder(table, format.schema())
        .sorted(records).stream()
            .collect(
                Collectors.groupingBy(format::partitionOf, LinkedHashMap::new, Collectors.toList()))
            .forEach((partition, group) ->
                group.forEach(row -> write(table, format, partition, row, group)));
  }

  private void write(
      Table table, RowFormat format, PartitionKey partition, Record row, List<Record> sample) {
    OpenFile file = open;
    if (file == null
        || file.schemaId() != format.schema().schemaId()
        || file.specId() != format.spec().specId()
        || !file.partition().equals(partition)) {
      endFile();
      file =
          new OpenFile(
              ParquetFiles.newWriter(table, format.schema(), format.spec(), partition, sample),
              table,
              format.schema().schemaId(),
              format.spec().specId(),
              partition);
      open = file;
    }
    file.writer().write(row);
    if (++rows % ROWS_BETWEEN_SIZE_CHECKS == 0
        && file.writer().length() >= ParquetFiles.FULL_BYTES) {
      endFile();
    }
  }

  /** Completes the open file, which frees its memory. */
  public void endFile() {
    OpenFile file = open;
    open = null;
    if (file != null) {
      finished.add(ParquetFiles.finish(file.writer()));
    }
  }

  public boolean isEmpty() {
    return open == null && finished.isEmpty();
  }

  public int finishedFiles() {
    return finished.size();
  }

  /** Returns the files since the last call. */
  public List<DataFile> finish() {
    endFile();
    List<DataFile> all = List.copyOf(finished);
    finished.clear();
    return all;
  }

  /** Abandons the files that {@link #finish} has not returned. They are removed as orphans. */
  @Override
  public void close() {
    try {
      endFile();
    } catch (RuntimeException e) {
      LOG.debug("cannot close an abandoned data file: {}", e.getClass());
    }
    finished.clear();
  }
}
