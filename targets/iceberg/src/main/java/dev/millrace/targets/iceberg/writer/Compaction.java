package dev.millrace.targets.iceberg.writer;

import dev.millrace.targets.iceberg.catalog.CheckedOperations;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.CallingThread;
import dev.millrace.targets.iceberg.table.DeleteFiles;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.RowOrder;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.StrandedFiles;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.util.BinPacking;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.StructLikeWrapper;

/**
 * Rewrites files with many deleted rows, and merges small files. Only files of similar size are
 * merged, so a row is rewritten a few times on its way to a full file, not at each commit.
 */
final class Compaction {
  /** So many files of one size class make a file of the next. */
  private static final int MERGE_FACTOR = 4;

  private static final long SMALLEST_CLASS_BYTES = 512 << 10;
  private static final double MAX_DELETED_SHARE = 0.2;
  private static final int MAX_FILES = 200;

  private Compaction() {}

  private record SizeClass(int specId, StructLikeWrapper partition, int size) {}

  /** Rewrites at least one group of files, if any needs it, and commits once. */
  static void run(Table table, BooleanSupplier hasTime) {
    StrandedFiles.replace(table);
    if (mayHaveWork(table)) {
      rewriteGroups(table, groups(table).iterator(), hasTime);
    }
  }

  /** Uses the snapshot's optional totals, which spares reading the manifests. */
  private static boolean mayHaveWork(Table table) {
    Snapshot current = table.currentSnapshot();
    return current != null
        && (!"0".equals(current.summary().get(SnapshotSummary.TOTAL_DELETE_FILES_PROP))
            || PropertyUtil.propertyAsLong(
                    current.summary(), SnapshotSummary.TOTAL_DATA_FILES_PROP, MERGE_FACTOR)
                >= MERGE_FACTOR);
  }

  /**
   * As {@link #run}, for the files up to a sequence number that have any deleted row. The oldest
   * come first, so that restarts do not keep a file from its turn.
   *
   * @return false if there were none
   */
  static boolean removeDeletedRows(Table table, long lastSequence, BooleanSupplier hasTime) {
    List<List<FileScanTask>> groups =
        Snapshots.files(table).values().stream()
            .filter(it -> !it.deletes().isEmpty() && it.file().dataSequenceNumber() <= lastSequence)
            .sorted(Comparator.comparing(it -> it.file().dataSequenceNumber()))
            .map(List::of)
            .toList();
    rewriteGroups(table, groups.iterator(), hasTime);
    return !groups.isEmpty();
  }

  private static void rewriteGroups(
      Table table, Iterator<List<FileScanTask>> groups, BooleanSupplier hasTime) {
    if (!groups.hasNext()) {
      return;
    }
    long base = Snapshots.currentId(table);
    RewriteFiles rewrite =
        CallingThread.runs(TableLabel.withSameRows(table.newRewrite(), table))
            .validateFromSnapshot(base)
            .validateWith(Snapshots.directlyAfter(base));
    do {
      rewrite(table, groups.next(), rewrite);
    } while (groups.hasNext() && hasTime.getAsBoolean());
    try {
      rewrite.commit();
    } catch (ValidationException | CheckedOperations.UnconfirmedCommitException e) {
      // If another program has compacted the table meanwhile, the work is done.
      if (!Snapshots.hasMovedFrom(table, base)) {
        throw e;
      }
    }
  }

  /** Each group becomes one file. Those that remove the most files come first. */
  private static List<List<FileScanTask>> groups(Table table) {
    Map<SizeClass, List<FileScanTask>> classes =
        Snapshots.files(table).values().stream()
            .filter(
                it -> hasManyDeletes(it) || liveBytes(it) < ParquetFiles.FULL_BYTES / MERGE_FACTOR)
            .sorted(Comparator.comparing(it -> it.file().dataSequenceNumber()))
            .collect(Collectors.groupingBy(Compaction::sizeClass));
    return classes.values().stream()
        .flatMap(files ->
            new BinPacking.ListPacker<FileScanTask>(ParquetFiles.FULL_BYTES, 1, false, MAX_FILES)
                .pack(files, Compaction::liveBytes).stream())
        .filter(group ->
            group.size() >= MERGE_FACTOR || group.stream().anyMatch(Compaction::hasManyDeletes))
        .sorted(Comparator.comparingInt(group -> -group.size()))
        .toList();
  }

  private static SizeClass sizeClass(FileScanTask task) {
    int size = 0;
    for (long limit = SMALLEST_CLASS_BYTES; liveBytes(task) >= limit; limit *= MERGE_FACTOR) {
      size++;
    }
    return new SizeClass(
        task.file().specId(),
        StructLikeWrapper.forType(task.spec().partitionType()).set(task.file().partition()),
        size);
  }

  private static boolean hasManyDeletes(FileScanTask task) {
    return deletedShare(task) >= MAX_DELETED_SHARE;
  }

  private static double deletedShare(FileScanTask task) {
    return Math.min(
        1,
        (double) DeleteFiles.exclusive(task).stream().mapToLong(DeleteFile::recordCount).sum()
            / Math.max(1, task.file().recordCount()));
  }

  private static long liveBytes(FileScanTask task) {
    return Math.round(task.file().fileSizeInBytes() * (1 - deletedShare(task)));
  }

  private static void rewrite(Table table, List<FileScanTask> group, RewriteFiles rewrite) {
    // In v3 a moved row keeps its row id, so that incremental readers see no change.
    Schema schema =
        TableUtil.supportsRowLineage(table)
            ? MetadataColumns.schemaWithRowLineage(table.schema())
            : table.schema();
    DataWriter<Record> writer =
        ParquetFiles.newWriter(
            table, schema, group.getFirst().spec(), group.getFirst().file().partition());
    try {
      new RowOrder(table, schema)
          .copy(
              rows -> group.forEach(task -> ParquetFiles.readLive(table, task, schema, rows)),
              writer::write);
    } finally {
      Unchecked.close(writer);
    }
    for (FileScanTask task : group) {
      rewrite.deleteFile(task.file());
      DeleteFiles.exclusive(task).forEach(rewrite::deleteFile);
    }
    if (writer.toDataFile().recordCount() > 0) {
      rewrite.addFile(writer.toDataFile());
    }
  }
}
