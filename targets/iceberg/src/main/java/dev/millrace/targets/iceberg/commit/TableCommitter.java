package dev.millrace.targets.iceberg.commit;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.StrandedFiles;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.Set;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.PropertyUtil;

/**
 * Commits to single tables beside other programs, and notices if one of them has changed rows.
 * Thread-safe.
 */
public final class TableCommitter {
  private static final int ATTEMPTS = 10;

  private final IcebergSettings settings;
  private final WriterIndex indexes;
  private final WarnOnce warnings;
  private final Object rewriting = new Object();
  private volatile SweepCheck sweepCheck = SweepCheck.NONE;

  public TableCommitter(IcebergSettings settings, WriterIndex indexes, WarnOnce warnings) {
    this.settings = settings;
    this.indexes = indexes;
    this.warnings = warnings;
  }

  public void checkSweepsWith(SweepCheck check) {
    sweepCheck = check;
  }

  /**
   * Does nothing if the table has the change. Starts again if another program commits meanwhile.
   *
   * @param spared the ids whose rows a sweep keeps, because their documents were rejected
   * @param through the checkpoint of the commit
   */
  void apply(
      Table table,
      PendingCommit.TableChange change,
      Set<String> spared,
      long changedAt,
      Checkpoint through) {
    if (!change.widerTypes().isEmpty()) {
      // Another engine may have set a sort order or partitions on a column that is about to go.
      table.refresh();
    }
    long added = change.dataFiles(table).stream().mapToLong(DataFile::recordCount).sum();
    indexes.use(
        change.table().id(),
        rows(table) + added,
        file -> apply(table, change, spared, changedAt, through, file));
  }

  private void apply(
      Table table,
      PendingCommit.TableChange change,
      Set<String> spared,
      long changedAt,
      Checkpoint through,
      IndexFile file) {
    for (int attempt = 1; !TableLabel.COMMIT.of(table).equals(change.table().commit()); attempt++) {
      long base = Snapshots.currentId(table);
      long sequence = lastSequence(table);
      try {
        requireCommit(table, change.previousCommit());
        if (replaceStrandedFiles(table)) {
          continue;
        }
        RowIndex index = index(table, file);
        if (!change.beginsSnapshot()) {
          checkRows(table, index);
        }
        file.inTransaction(() ->
            new TableCommit(table, index, change, changedAt, settings.json(), rewriting)
                .commitAfter(base, spared, sweepCheck, through));
        return;
      } catch (RuntimeException e) {
        if (e instanceof MillraceException
            || !(IcebergFailures.isConflict(e)
                || Snapshots.hasMovedFrom(table, base)
                || lastSequence(table) != sequence)) {
          throw e;
        }
        if (attempt >= ATTEMPTS) {
          throw IcebergFailures.retry(
              "other programs commit to table %s all the time".formatted(change.table().name()));
        }
      }
    }
  }

  private boolean replaceStrandedFiles(Table table) {
    if (!StrandedFiles.exist(table)) {
      return false;
    }
    synchronized (rewriting) {
      StrandedFiles.replace(table);
    }
    return true;
  }

  TableMoves moves(Lake lake, PendingCommit commit, Runnable requireFence) {
    return new TableMoves(settings, warnings, lake, commit, requireFence);
  }

  /** Checks that the table has exactly the rows that this commit left in it, in whatever files. */
  public void checkUnchanged(Table table, String commit) {
    requireCommit(table, commit);
    Snapshot current = table.currentSnapshot();
    if (!commit.equals(current == null ? "" : current.summary().get(TableLabel.COMMIT.key()))) {
      indexes.use(
          TableLabel.ID.of(table), rows(table), file -> checkRows(table, index(table, file)));
    }
  }

  /** The table's newest sequence number, which also shows commits to other branches. */
  private static long lastSequence(Table table) {
    return ((BaseTable) table).operations().current().lastSequenceNumber();
  }

  /** The number of rows in the data files, including deleted ones. */
  private static long rows(Table table) {
    Snapshot current = table.currentSnapshot();
    return current == null
        ? 0
        : PropertyUtil.propertyAsLong(current.summary(), SnapshotSummary.TOTAL_RECORDS_PROP, 0);
  }

  private static RowIndex index(Table table, IndexFile file) {
    return RowIndex.of(file, table, RowHasher.ofVersions(table));
  }

  private static void requireCommit(Table table, String commit) {
    if (!TableLabel.COMMIT.of(table).equals(commit)) {
      throw TableException.changed(TableLabel.NAME.of(table));
    }
  }

  private void checkRows(Table table, RowIndex index) {
    if (table
        .properties()
        .getOrDefault(TableLabel.CHECKSUM.key(), "0")
        .equals(Long.toString(index.checksum()))) {
      return;
    }
    String name = TableLabel.NAME.of(table);
    // Users prune archives. A suspension would discard this commit, whose documents may be gone.
    if (!settings.keepsRowsOfDeletedDocuments()) {
      throw TableException.changed(name);
    }
    warnings.warn(
        Warning.of(
                "MR-ICEBERG-CHANGED",
                "table {table} can differ from {collection}, because another program rolled it back or changed its rows (Iceberg snapshot {id})",
                name,
                TableLabel.COLLECTION.of(table),
                Snapshots.currentId(table))
            .advice(
                "Run `millrace verify --repair`. Only the table's older Iceberg snapshots can restore rows that `on_drop: keep` or `operations` kept")
            .about(TableLabel.collectionOf(table)));
  }
}
