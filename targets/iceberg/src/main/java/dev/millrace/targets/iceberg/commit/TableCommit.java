package dev.millrace.targets.iceberg.commit;

import dev.millrace.json.JsonMode;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.targets.iceberg.catalog.CheckedOperations;
import dev.millrace.targets.iceberg.table.CallingThread;
import dev.millrace.targets.iceberg.table.ColumnRewrite;
import dev.millrace.targets.iceberg.table.DataFileSequence;
import dev.millrace.targets.iceberg.table.DeleteFiles;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.RowBatches;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.util.ContentFileUtil;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Applies the changes of one table in one Iceberg snapshot: adds rows, and deletes those that they
 * replace.
 */
final class TableCommit {

  private final Table table;
  private final RowIndex index;
  private final PendingCommit.TableChange change;
  private final long changedAt;
  private final JsonMode documents;
  private final Object rewriting;
  private final Map<String, DataFile> added = new LinkedHashMap<>();
  private @Nullable Map<String, FileScanTask> existing;

  /**
   * @param changedAt for the rows that are marked as deleted, in microseconds
   * @param rewriting the lock for reading and writing whole rows, which takes much memory
   */
  TableCommit(
      Table table,
      RowIndex index,
      PendingCommit.TableChange change,
      long changedAt,
      JsonMode documents,
      Object rewriting) {
    this.table = table;
    this.index = index;
    this.change = change;
    this.changedAt = changedAt;
    this.documents = documents;
    this.rewriting = rewriting;
  }

  /**
   * Fails if the table has another current snapshot than this one.
   *
   * @param through the checkpoint of the commit
   */
  void commitAfter(long base, Set<String> spared, SweepCheck check, Checkpoint through) {
    change.dataFiles(table).forEach(this::add);
    delete(index.find(change.deletes().keySet()));
    if (!change.sweep().isEmpty()) {
      Map<String, RoaringBitmap> stale = sweptRows(index.find(spared));
      delete(change.sweepEndsSnapshot() == null ? stale : confirmed(stale, check, through));
    }

    Transaction transaction = CheckedOperations.onLoadedSnapshot(table);
    RowDelta delta =
        CallingThread.runs(transaction.newRowDelta()).validateWith(Snapshots.directlyAfter(base));
    if (base != Snapshots.NONE) {
      delta.validateFromSnapshot(base);
    }
    addDeletes(delta);
    added.values().forEach(delta::addRows);
    Contents.Entry entry = change.table();
    delta.set(TableLabel.COMMIT.key(), entry.commit()).commit();
    UpdateProperties properties =
        transaction
            .updateProperties()
            .set(TableLabel.COMMIT.key(), entry.commit())
            .set(TableLabel.CHECKSUM.key(), Long.toString(index.checksum()))
            .set(TableLabel.COLLECTION.key(), entry.collection().toString())
            .set(TableLabel.NAME.key(), entry.name());
    if (change.beginsSnapshot()) {
      properties.remove(TableLabel.UNFILLED.key());
    }
    properties.commit();
    index.save(Snapshots.currentId(transaction.table()));
    if (!change.widerTypes().isEmpty()) {
      synchronized (rewriting) {
        new ColumnRewrite(transaction, documents).widen(change.widerTypes());
      }
    }
    transaction.commitTransaction();
  }

  private void add(DataFile file) {
    added.put(file.location(), file);
    index.upsert(file);
  }

  /** The rows that a complete snapshot has not written again, by file, without the spared. */
  private Map<String, RoaringBitmap> sweptRows(Map<String, RoaringBitmap> spared) {
    Map<String, RoaringBitmap> swept = new HashMap<>();
    Schema versions = table.schema().select(RowFormat.VERSION);
    for (String location : index.files()) {
      RoaringBitmap live =
          RoaringBitmap.andNot(
              index.positions(location), spared.getOrDefault(location, new RoaringBitmap()));
      if (!live.isEmpty()) {
        ParquetFiles.read(
            table,
            file(location),
            versions,
            (row, position) -> {
              if (live.contains(position)
                  && Objects.toString(row.get(0), "").compareTo(change.sweep()) < 0) {
                swept.computeIfAbsent(location, any -> new RoaringBitmap()).add(position);
              }
            });
      }
    }
    return swept;
  }

  /**
   * Returns the stale rows that the sweep may delete. A refusal rejects the table's whole change,
   * so that an instance that completes this commit after a crash comes to the same result.
   */
  private Map<String, RoaringBitmap> confirmed(
      Map<String, RoaringBitmap> stale, SweepCheck check, Checkpoint through) {
    Verdict verdict =
        check.review(change.table().collection(), through, keys -> readIds(stale, keys));
    return switch (verdict) {
      case Verdict.All all -> stale;
      case Verdict.NothingStale nothing -> Map.of();
      case Verdict.Only(Set<String> keys) -> index.find(keys);
      // CommitSteps stores this message as the reason of the suspension.
      case Verdict.Refused(Reason reason) -> throw new TableException(reason.encoded());
    };
  }

  /** Leaves out the rows that are already marked as deleted. */
  private void readIds(Map<String, RoaringBitmap> rows, Consumer<String> ids) {
    boolean marks = change.softDeletes() && table.schema().findField(RowFormat.DELETED_AT) != null;
    Schema columns =
        marks
            ? table.schema().select(RowFormat.ID, RowFormat.DELETED_AT)
            : table.schema().select(RowFormat.ID);
    rows.forEach((location, positions) ->
        ParquetFiles.readAt(
            table,
            file(location),
            columns,
            positions,
            (row, position) -> {
              if (!marks || row.getField(RowFormat.DELETED_AT) == null) {
                ids.accept(row.getField(RowFormat.ID).toString());
              }
            }));
  }

  private void delete(Map<String, RoaringBitmap> rows) {
    if (!change.softDeletes()) {
      rows.forEach(index::remove);
    } else if (!rows.isEmpty()) {
      synchronized (rewriting) {
        markDeleted(rows);
      }
    }
  }

  private void markDeleted(Map<String, RoaringBitmap> rows) {
    RowFormat format = new RowFormat(table);
    try (DataFileSequence marked = new DataFileSequence()) {
      RowBatches batches = new RowBatches(batch -> marked.write(table, format, batch));
      rows.forEach((location, positions) ->
          ParquetFiles.readAt(
              table,
              file(location),
              format.schema(),
              positions,
              (row, position) -> {
                format.markDeleted(
                    row,
                    change
                        .deletes()
                        .getOrDefault(row.getField(RowFormat.ID).toString(), change.sweep()),
                    changedAt);
                batches.add(row);
              }));
      batches.flush();
      marked.finish().forEach(this::add);
    }
  }

  /**
   * A data file may have only one deletion vector, so the new one replaces and includes the old.
   */
  private void addDeletes(RowDelta delta) {
    List<DeleteFiles.Deleted> partly = new ArrayList<>();
    index
        .changedDeletes()
        .forEach((location, positions) -> {
          DataFile file = file(location);
          if (!added.containsKey(location)) {
            DeleteFiles.exclusive(existing(location)).forEach(delta::removeDeletes);
          }
          if (positions.getLongCardinality() < file.recordCount()) {
            partly.add(new DeleteFiles.Deleted(file, positions));
            return;
          }
          index.removeFile(location);
          if (added.remove(location) == null) {
            delta.removeRows(file);
          }
        });
    for (DeleteFile written : DeleteFiles.write(table, partly)) {
      delta.addDeletes(written);
      index.saveDeletes(ContentFileUtil.referencedDataFileLocation(written), List.of(written));
    }
  }

  private DataFile file(String location) {
    DataFile file = added.get(location);
    return file != null ? file : existing(location).file();
  }

  /** Reads the manifests only if needed, which a commit of new rows avoids. */
  private FileScanTask existing(String location) {
    if (existing == null) {
      existing = Snapshots.files(table);
    }
    return Objects.requireNonNull(existing.get(location), location);
  }
}
