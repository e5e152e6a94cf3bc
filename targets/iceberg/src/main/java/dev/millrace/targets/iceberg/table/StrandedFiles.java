package dev.millrace.targets.iceberg.table;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data files that are partitioned by a column which another engine has dropped. The library
 * writes null for such a partition into each new manifest. A data file and its deletes then differ
 * in their partition, and the library refuses to read the table. So these files must be replaced
 * before any other commit.
 */
public final class StrandedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(StrandedFiles.class);

  private StrandedFiles() {}

  public static boolean exist(Table table) {
    Set<Integer> specs = specsWithoutColumn(table);
    Snapshot current = table.currentSnapshot();
    return !specs.isEmpty()
        && current != null
        && current.dataManifests(table.io()).stream()
            .filter(it -> it.hasAddedFiles() || it.hasExistingFiles())
            .anyMatch(it -> specs.contains(it.partitionSpecId()));
  }

  /** Moves the rows of such files, if any, into the table's present partitions, in one commit. */
  public static void replace(Table table) {
    if (!exist(table)) {
      return;
    }
    Set<Integer> specs = specsWithoutColumn(table);
    long base = Snapshots.currentId(table);
    LOG.info(
        "table {} has files that are partitioned by a dropped column. Delivery waits while Millrace rewrites them",
        TableLabel.NAME.of(table));
    List<FileScanTask> stranded =
        Snapshots.files(table).values().stream()
            .filter(it -> specs.contains(it.file().specId()))
            .toList();
    RowDelta delta =
        CallingThread.runs(TableLabel.withSameRows(table.newRowDelta(), table))
            .validateFromSnapshot(base)
            .validateWith(Snapshots.directlyAfter(base));
    for (FileScanTask task : stranded) {
      delta.removeRows(task.file());
      DeleteFiles.exclusive(task).forEach(delta::removeDeletes);
    }
    try (DataFileSequence files = new DataFileSequence()) {
      copy(table, stranded, files);
      files.finish().forEach(delta::addRows);
    }
    delta.commit();
  }

  private static Set<Integer> specsWithoutColumn(Table table) {
    return table.specs().values().stream()
        .filter(spec ->
            spec.fields().stream().anyMatch(it -> table.schema().findField(it.sourceId()) == null))
        .map(PartitionSpec::specId)
        .collect(Collectors.toSet());
  }

  private static void copy(Table table, List<FileScanTask> stranded, DataFileSequence files) {
    RowFormat format = new RowFormat(table);
    RowBatches batches = new RowBatches(rows -> files.write(table, format, rows));
    stranded.forEach(task -> ParquetFiles.readLive(table, task, format.schema(), batches::add));
    batches.flush();
  }
}
