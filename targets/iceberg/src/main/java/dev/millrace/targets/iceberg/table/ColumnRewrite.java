package dev.millrace.targets.iceberg.table;

import dev.millrace.json.JsonMode;
import dev.millrace.table.ColumnType;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.writer.columns.FieldColumn;
import dev.millrace.writer.columns.FieldValues;
import dev.millrace.writer.columns.TableShape;
import dev.millrace.writer.columns.TextValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the names and types of columns within one Iceberg transaction. Iceberg cannot make most
 * type changes in place, such as {@code long} to {@code double}. So a new column takes the name and
 * place of the old one, and all data files are written again. Readers see either the old column or
 * the complete new one. The columns {@code id} and {@code version} keep their values, so the
 * checksum that Millrace computes from them stays valid.
 */
public final class ColumnRewrite {
  private static final Logger LOG = LoggerFactory.getLogger(ColumnRewrite.class);

  private final Transaction transaction;

  /**
   * The table with the transaction's changes. It is a separate object, because the Iceberg library
   * cannot scan {@code transaction.table()}.
   */
  private final Table table;

  /** The table's columns before the changes. */
  private final RowFormat before;

  /** Reads fields from the MongoDB document that each row stores as JSON. */
  private final StoredDocument document;

  public ColumnRewrite(Transaction transaction, JsonMode json) {
    this.transaction = transaction;
    this.table =
        new BaseTable(
            ((HasTableOperations) transaction.table()).operations(), transaction.table().name());
    this.before = new RowFormat(table);
    this.document = new StoredDocument(json);
  }

  /**
   * Changes number columns to types that can hold newly arrived numbers. Each column gets the first
   * candidate type that also holds all its existing values, and stays unchanged if there is none.
   *
   * @param typesByField the candidate Iceberg types for each document field, in order of preference
   */
  public void widen(Map<String, List<String>> typesByField) {
    List<ColumnChange> changes = new ArrayList<>();
    for (RowFormat.Column column : before.columns()) {
      List<String> types = typesByField.get(column.field());
      if (types != null
          && column.widens()
          && before.exists(column)
          && !Arrangement.partitionsUse(table, column.id())) {
        NumberSurvey.firstHoldingAll(
                types.stream().<Type>map(Types::fromPrimitiveString).toList(), table, column.id())
            .ifPresent(type ->
                changes.add(
                    new ColumnChange(
                        column,
                        column,
                        before.describe(column).name(),
                        type,
                        /* readsTexts= */ false)));
      }
    }
    changes.forEach(it ->
        LOG.info(
            "column {} of table {} becomes {} to hold new numbers. Delivery waits while Millrace rewrites the table",
            it.name(),
            TableLabel.NAME.of(table),
            it.type()));
    apply(changes);
  }

  /**
   * Applies the changes, and rewrites the data files if values change. Call it at most once for
   * each instance.
   */
  public void apply(List<ColumnChange> changes) {
    if (changes.isEmpty()) {
      return;
    }
    List<ColumnChange> replaced =
        changes.stream().filter(it -> it.changesValues(before.schema())).toList();
    Collection<FileScanTask> files =
        replaced.isEmpty() ? List.of() : Snapshots.files(table).values();
    changeSchema(changes, replaced);
    if (files.isEmpty()) {
      return;
    }
    long base = Snapshots.currentId(table);
    RowDelta delta =
        CallingThread.runs(transaction.newRowDelta())
            .validateFromSnapshot(base)
            .validateWith(Snapshots.directlyAfter(base));
    for (FileScanTask task : files) {
      DataFile written = rewrite(task, replaced);
      delta.removeRows(task.file());
      DeleteFiles.exclusive(task).forEach(delta::removeDeletes);
      if (written.recordCount() > 0) {
        delta.addRows(written);
      }
    }
    // Copy Millrace's commit id from the summary of the current Iceberg snapshot to the new
    // snapshot. If another program wrote the current snapshot, the id is empty. It must stay
    // empty, so that Millrace's next commit still checks whether that program has changed rows.
    TableLabel.withSameRows(delta, table).commit();
  }

  private void changeSchema(List<ColumnChange> changes, List<ColumnChange> replaced) {
    UpdateSchema renames = transaction.updateSchema();
    for (ColumnChange it : changes) {
      renames.renameColumn(formerName(it), replaced.contains(it) ? retiredName(it) : it.name());
    }
    renames.commit();

    UpdateSchema additions = transaction.updateSchema();
    for (ColumnChange it : replaced) {
      additions
          .addColumn(it.name(), it.type(), before.schema().findField(it.column().id()).doc())
          .moveBefore(it.name(), retiredName(it));
    }
    additions.commit();

    List<RowFormat.Column> columns = new ArrayList<>(before.columns());
    for (ColumnChange it : changes) {
      columns.set(
          columns.indexOf(it.column()),
          it.next().withId(table.schema().findField(it.name()).fieldId()));
    }
    transaction
        .updateProperties()
        .set(TableLabel.COLUMNS.key(), StoredJson.write(new RowFormat.Columns(columns)))
        .commit();
    new RetiredColumns(transaction)
        .moveToSuccessors(
            replaced.stream()
                .map(it ->
                    new RetiredColumns.Retired(
                        it.column().id(), it.column().field(), formerName(it), false))
                .toList());
  }

  private String formerName(ColumnChange change) {
    return before.describe(change.column()).name();
  }

  /** The name that a replaced column gets, to free its name for the new column. */
  private String retiredName(ColumnChange change) {
    return RetiredColumns.retiredName(formerName(change), change.column().id());
  }

  private DataFile rewrite(FileScanTask task, List<ColumnChange> replaced) {
    Schema from = withRowIds(before.schema());
    Schema to = withRowIds(table.schema());
    List<Integer> oldIds = from.columns().stream().map(Types.NestedField::fieldId).toList();
    int[] oldIndexes = to.columns().stream().mapToInt(it -> oldIds.indexOf(it.fieldId())).toArray();
    GenericRecord empty = GenericRecord.create(to);
    DataWriter<Record> writer =
        ParquetFiles.newWriter(table, to, task.spec(), task.file().partition());
    try {
      ParquetFiles.readLive(
          table,
          task,
          from,
          old -> {
            Record row = empty.copy();
            for (int i = 0; i < oldIndexes.length; i++) {
              row.set(i, oldIndexes[i] < 0 ? null : old.get(oldIndexes[i]));
            }
            fill(row, old, replaced);
            writer.write(row);
          });
    } finally {
      Unchecked.close(writer);
    }
    return writer.toDataFile();
  }

  /**
   * Adds Iceberg's own column {@code _row_id}, if the table has it (Iceberg format 3). Rewritten
   * rows then keep their {@code _row_id}, so incremental readers see them as updated instead of
   * new.
   */
  private Schema withRowIds(Schema schema) {
    return TableUtil.supportsRowLineage(table)
        ? TypeUtil.join(schema, new Schema(MetadataColumns.ROW_ID))
        : schema;
  }

  /**
   * Sets the new columns of {@code row} from the document in the {@code old} row. Also updates the
   * column {@code _mismatches}, which lists the fields whose values do not fit their columns.
   */
  private void fill(Record row, Record old, List<ColumnChange> replaced) {
    List<String> missingFields = new ArrayList<>(Mismatches.of(old));
    document.read(
        old,
        Stream.concat(missingFields.stream(), replaced.stream().map(it -> it.column().field()))
            .toList());
    for (ColumnChange change : replaced) {
      String field = change.column().field();
      Object oldValue = old.getField(before.schema().findColumnName(change.column().id()));
      // Fill the new column only if the old column had a value, or the field was listed as a
      // mismatch. Any other null may be deliberate: the user may have configured Millrace to hide
      // the field. An old row's document can still have the real value, which must not appear in
      // the new column.
      if (missingFields.removeIf(field::equals) || oldValue != null) {
        Object value = newValue(change, oldValue);
        row.setField(change.name(), value);
        if (value == null) {
          missingFields.add(field);
        }
      }
    }
    missingFields.sort(document.order());
    row.setField(
        TableShape.MISMATCHES, missingFields.isEmpty() ? null : FieldValues.array(missingFields));
  }

  private @Nullable Object newValue(ColumnChange change, @Nullable Object oldValue) {
    ColumnType type = change.next().type();
    String field = change.column().field();
    return document
        .cell(field, change.likelyType(oldValue != null))
        .map(it -> TextValues.fitted(new FieldColumn(field, change.name(), type), it))
        // Fall back on the old column's value. The document of an old row may be unreadable here,
        // because earlier settings chose another JSON format.
        .or(() -> Optional.ofNullable(type == change.column().type() ? oldValue : null))
        .map(it -> IcebergValues.stored(change.type(), it))
        .orElse(null);
  }
}
