package dev.millrace.targets.iceberg.commit;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.Arrangement;
import dev.millrace.targets.iceberg.table.CallingThread;
import dev.millrace.targets.iceberg.table.DataFileSequence;
import dev.millrace.targets.iceberg.table.DeclaredRetention;
import dev.millrace.targets.iceberg.table.IcebergValues;
import dev.millrace.targets.iceberg.table.Mismatches;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.RefillColumns;
import dev.millrace.targets.iceberg.table.RowBatches;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.SchemaEvolution;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.StoredDocument;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.TextIds;
import dev.millrace.writer.columns.TextValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.OverwriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Types;

/**
 * Replaces all rows of a destination table with the rows of a source table, in one commit. Millrace
 * does this in place of a rename, for example if a table with the new name exists.
 *
 * <p>The destination keeps its grants, properties and history. Only Millrace's own table properties
 * that describe the rows (<em>labels</em>, see {@link TableLabel}) are taken from the source. The
 * data files are written again, because the source's files use the source's column ids and lie in
 * the source's folder.
 */
final class Refill {
  private final IcebergSettings settings;
  private final WarnOnce warnings;

  Refill(IcebergSettings settings, WarnOnce warnings) {
    this.settings = settings;
    this.warnings = warnings;
  }

  /**
   * Copies the rows of {@code source} into {@code table}. Fails if another commit has changed the
   * rows of {@code table} since it was loaded.
   *
   * @param step the rename that this copy carries out
   * @param changedAt a time in microseconds. If the column {@code changed_at} of a row has an
   *     earlier time, it is raised to this time
   */
  void run(PendingCommit.Rename step, Table source, Table table, long changedAt) {
    long baseSnapshotId = Snapshots.currentId(table);
    FieldRules rules = settings.tables().columns().rules().of(step.collection());
    Collection<FileScanTask> tasks = Snapshots.files(source).values();
    Transaction transaction = table.newTransaction();
    // Adapt the destination's columns to the source. For each column whose values are copied
    // unchanged, the result maps its id in the destination to its id in the source.
    Map<Integer, Integer> copied =
        new RefillColumns(transaction, source, rules).apply(!IcebergNames.isTemporary(step.from()));
    boolean isNew =
        TableLabel.COLLECTION.of(table).isEmpty() && TableLabel.DROPPED.of(table).isEmpty();
    if (isNew && !IcebergNames.isTemporary(step.to())) {
      copyOtherEnginesSettings(source, transaction, copied);
    }
    if (!tasks.isEmpty() && !IcebergNames.isTemporary(step.to())) {
      new SchemaEvolution(settings, warnings).partition(transaction.table(), step.collection());
    }
    // withSameRows gives the new Iceberg snapshot the Millrace commit id of the source's snapshot.
    OverwriteFiles overwrite =
        CallingThread.runs(TableLabel.withSameRows(transaction.newOverwrite(), source))
            .overwriteByRowFilter(Expressions.alwaysTrue())
            .validateWith(Snapshots.directlyAfter(baseSnapshotId));
    try (DataFileSequence files = new DataFileSequence()) {
      RowCopier copier = new RowCopier(source.schema(), transaction.table(), copied, rules, files);
      tasks.forEach(task ->
          ParquetFiles.readLive(source, task, source.schema(), row -> copier.add(row, changedAt)));
      copier.flush();
      files.finish().forEach(overwrite::addFile);
    }
    overwrite.commit();

    UpdateProperties labels =
        transaction
            .updateProperties()
            .remove(TableLabel.DROPPED.key())
            .set(TableLabel.FIRST_ID.key(), TableLabel.firstId(table))
            .set(TableLabel.NAME.key(), step.to())
            .set(TableLabel.COLLECTION.key(), step.collection().toString());
    for (TableLabel label :
        List.of(TableLabel.ID, TableLabel.COMMIT, TableLabel.CHECKSUM, TableLabel.UNFILLED)) {
      if (label.of(source).isEmpty()) {
        labels.remove(label.key());
      } else {
        labels.set(label.key(), label.of(source));
      }
    }
    labels.commit();
    transaction.commitTransaction();
  }

  /** A new table stands in for a renamed one, which would have kept these settings. */
  private static void copyOtherEnginesSettings(
      Table source, Transaction transaction, Map<Integer, Integer> copied) {
    Map<Integer, Integer> idsBySource = new HashMap<>();
    copied.forEach((id, sourceId) -> idsBySource.put(sourceId, id));
    Arrangement.copy(source, transaction.table(), idsBySource);
    UpdateProperties properties = transaction.updateProperties();
    new DeclaredRetention(source).copyTo(properties);
    properties.commit();
  }

  /**
   * Converts source rows to the destination's columns and writes them. It buffers the rows of a
   * partitioned table, so that each partition gets a few large files instead of many small ones. It
   * also buffers the rows of a table with a sort order.
   */
  private final class RowCopier {
    private final Table table;
    private final RowFormat format;
    private final FieldRules rules;
    private final GenericRecord empty;
    private final boolean idColumnTakesAllIds;

    /** For each destination column, its index in the source's rows; -1 if it is not copied. */
    private final int[] sourceIndexes;

    /**
     * The columns that cannot be copied from a source column. Their values are derived from the
     * row's column {@code document}, which holds the MongoDB document as JSON.
     */
    private final List<RowFormat.Column> derived;

    private final StoredDocument document = new StoredDocument(settings.json());
    private final RowBatches batches;

    RowCopier(
        Schema source,
        Table table,
        Map<Integer, Integer> copied,
        FieldRules rules,
        DataFileSequence files) {
      this.table = table;
      this.format = new RowFormat(table);
      this.rules = rules;
      this.batches = new RowBatches(rows -> files.write(table, format, rows));
      this.empty = GenericRecord.create(format.schema());
      this.idColumnTakesAllIds =
          TextIds.belongInFirstColumn(
              format.columns().stream().filter(format::exists).map(format::describe).toList());
      List<Integer> ids = source.columns().stream().map(Types.NestedField::fieldId).toList();
      this.sourceIndexes =
          format.schema().columns().stream()
              .mapToInt(it -> ids.indexOf(copied.getOrDefault(it.fieldId(), -1)))
              .toArray();
      this.derived =
          format.columns().stream()
              .filter(it ->
                  format.exists(it) && !copied.containsKey(it.id()) && rules.hasColumn(pathOf(it)))
              .toList();
    }

    void add(Record old, long changedAt) {
      Record row = empty.copy();
      for (int i = 0; i < sourceIndexes.length; i++) {
        row.set(i, sourceIndexes[i] < 0 ? null : old.get(sourceIndexes[i]));
      }
      if (row.getField(TableShape.CHANGED_AT) instanceof Long rowTime && rowTime < changedAt) {
        row.setField(TableShape.CHANGED_AT, changedAt);
      }
      if (!derived.isEmpty()) {
        derive(row);
      }
      batches.add(row);
      if (format.spec().isUnpartitioned() && table.sortOrder().isUnsorted()) {
        flush();
      }
    }

    /**
     * Fills the {@code derived} columns of a row. Also updates its column {@code _mismatches},
     * which lists the fields whose values do not fit their columns.
     */
    private void derive(Record row) {
      List<String> missingFields = new ArrayList<>(Mismatches.of(row));
      document.read(
          row,
          Stream.concat(missingFields.stream(), derived.stream().map(RowCopier::pathOf)).toList());
      for (RowFormat.Column column : derived) {
        missingFields.remove(column.field());
        Cell cell = document.cell(pathOf(column), column.type()).orElse(null);
        if (cell == null || isStoredInOtherColumns(column, cell)) {
          continue;
        }
        Types.NestedField field = format.schema().findField(column.id());
        Object fitted = TextValues.fitted(format.describe(column), cell);
        Object value = fitted == null ? null : IcebergValues.stored(field.type(), fitted);
        row.setField(field.name(), value);
        if (value == null && !column.field().equals(FieldRules.ID_AS_TEXT)) {
          missingFields.add(column.field());
        }
      }
      missingFields.sort(document.order());
      row.setField(
          TableShape.MISMATCHES, missingFields.isEmpty() ? null : FieldValues.array(missingFields));
    }

    /**
     * Whether other columns store this value, so that it does not count as a mismatch if this
     * column stays null. {@link TextIds} decides for an id that is text or an ObjectId. A flattened
     * object has a column for each of its fields.
     */
    private boolean isStoredInOtherColumns(RowFormat.Column column, Cell cell) {
      if (column.field().equals(FieldRules.ID)
          && (cell.type() == ColumnType.TEXT || cell.type() == ColumnType.OBJECT_ID)) {
        return !idColumnTakesAllIds || !TextIds.isTextOfSource(cell);
      }
      return cell.type() == ColumnType.JSON
          && cell.value() instanceof byte[] json
          && json[0] == '{'
          && !column.map()
          && rules.flattens(column.field());
    }

    /**
     * Returns the path of the column's field in the document. {@code ID_AS_TEXT} is not a real
     * path: it stands for {@code _id} converted to text.
     */
    private static String pathOf(RowFormat.Column column) {
      return column.field().equals(FieldRules.ID_AS_TEXT) ? FieldRules.ID : column.field();
    }

    void flush() {
      batches.flush();
    }
  }
}
