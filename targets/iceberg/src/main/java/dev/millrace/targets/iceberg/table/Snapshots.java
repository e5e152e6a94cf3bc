package dev.millrace.targets.iceberg.table;

import dev.millrace.targets.iceberg.storage.Unchecked;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotAncestryValidator;
import org.apache.iceberg.Table;

/** Reads the current Iceberg snapshot of a table, and makes commits depend on it. */
public final class Snapshots {
  /** The id for a table without a snapshot. */
  public static final long NONE = -1;

  private Snapshots() {}

  public static long currentId(Table table) {
    Snapshot current = table.currentSnapshot();
    return current == null ? NONE : current.snapshotId();
  }

  /** When the current snapshot was committed. The table must have one. */
  public static Instant currentTime(Table table) {
    return Instant.ofEpochMilli(table.currentSnapshot().timestampMillis());
  }

  /** The data files with their deletes, by location. */
  public static Map<String, FileScanTask> files(Table table) {
    Map<String, FileScanTask> files = new HashMap<>();
    Unchecked.forEach(
        table.newScan().planWith(CallingThread.EXECUTOR).planFiles(),
        task -> files.put(task.file().location(), task));
    return files;
  }

  /** Makes a commit fail after any other one. By default, the library would repeat it on top. */
  public static SnapshotAncestryValidator directlyAfter(long snapshotId) {
    return ancestors -> {
      Iterator<Snapshot> newestFirst = ancestors.iterator();
      return snapshotId == (newestFirst.hasNext() ? newestFirst.next().snapshotId() : NONE);
    };
  }

  /** Whether the catalog has another current snapshot than this one. */
  public static boolean hasMovedFrom(Table table, long snapshotId) {
    table.refresh();
    return currentId(table) != snapshotId;
  }
}
