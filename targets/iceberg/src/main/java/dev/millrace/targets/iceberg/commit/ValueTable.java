package dev.millrace.targets.iceberg.commit;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.targets.iceberg.catalog.CheckedOperations;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.table.CallingThread;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.Retention;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.StoredJson;
import dev.millrace.targets.iceberg.table.TableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.types.Types;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One value in an Iceberg table of one row, with atomic updates. It is not a table property,
 * because a REST catalog detects concurrent changes only if they add a snapshot. Thread-safe.
 */
public final class ValueTable<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ValueTable.class);
  private static final Schema SCHEMA =
      new Schema(Types.NestedField.required(1, RowFormat.DOCUMENT, Types.StringType.get()));
  private static final int ATTEMPTS = 20;

  /** Enough for a reader to finish while the value changes. */
  private static final int KEPT_SNAPSHOTS = 20;

  private final Lake lake;
  private final String name;
  private final Class<T> type;
  private final T empty;
  private final WarnOnce warnings = new WarnOnce(ValueTable.class);
  private long cachedSnapshot = Snapshots.NONE;
  private T cached;

  ValueTable(Lake lake, String purpose, Class<T> type, T empty) {
    this.lake = lake;
    this.name = IcebergNames.ownTable(purpose, lake.pipeline());
    this.type = type;
    this.empty = empty;
    this.cached = empty;
  }

  public Optional<Table> table() {
    Optional<Table> table = lake.find(name);
    if (table.isPresent() && !lake.isOwn(name, table.get())) {
      throw TableException.foreign(name);
    }
    return table;
  }

  public synchronized T read() {
    return table().map(this::read).orElse(empty);
  }

  private T read(Table table) {
    long snapshot = Snapshots.currentId(table);
    if (snapshot == Snapshots.NONE) {
      return empty;
    }
    if (snapshot != cachedSnapshot) {
      List<String> rows = new ArrayList<>();
      Snapshots.files(table)
          .values()
          .forEach(task ->
              ParquetFiles.read(
                  table,
                  task.file(),
                  SCHEMA,
                  (row, position) -> rows.add(row.get(0, String.class))));
      if (rows.size() != 1) {
        throw StoredJson.unreadable(name);
      }
      cached = StoredJson.read(rows.getFirst(), type, name);
      cachedSnapshot = snapshot;
    }
    return cached;
  }

  /**
   * Changes the value, and returns the new one. After an exception, the change may still happen.
   *
   * @param change is called again if another writer was faster
   */
  public synchronized T update(UnaryOperator<T> change) {
    for (int attempt = 1; ; attempt++) {
      Optional<Table> table = table();
      T before = table.map(this::read).orElse(empty);
      T after = change.apply(before);
      try {
        if (!after.equals(before)) {
          replace(
              table.orElseGet(() -> lake.create(name, IcebergNames.randomId(), SCHEMA, 2)),
              table.map(Snapshots::currentId).orElse(Snapshots.NONE),
              after);
        }
        return after;
      } catch (RuntimeException e) {
        boolean wasOvertaken =
            e instanceof ValidationException
                || e instanceof AlreadyExistsException
                || IcebergFailures.isConflict(e);
        if (!wasOvertaken || attempt == ATTEMPTS) {
          throw e;
        }
        LOG.debug("another writer has changed table {}", name);
      }
    }
  }

  private void replace(Table table, long expectedSnapshot, T value) {
    Record row = GenericRecord.create(SCHEMA);
    row.set(0, StoredJson.write(value));
    DataWriter<Record> writer = ParquetFiles.newWriter(table, SCHEMA, table.spec(), null);
    writer.write(row);
    Transaction transaction = CheckedOperations.onLoadedSnapshot(table);
    CallingThread.runs(transaction.newOverwrite())
        .overwriteByRowFilter(Expressions.alwaysTrue())
        .addFile(ParquetFiles.finish(writer))
        .validateWith(Snapshots.directlyAfter(expectedSnapshot))
        .commit();
    Snapshot written = transaction.table().currentSnapshot();
    transaction.commitTransaction();
    cached = value;
    cachedSnapshot = written.snapshotId();
    if (written.sequenceNumber() % KEPT_SNAPSHOTS == 0) {
      try {
        Cleanup.expire(
            table, Snapshots.currentTime(table), new Retention(Duration.ZERO, KEPT_SNAPSHOTS));
      } catch (RuntimeException e) {
        warnings.warn(
            Warning.of(
                "MR-ICEBERG-MAINTENANCE",
                "cannot expire the snapshots of table {table}: {}",
                name,
                lake.failures().reason(e)));
      }
    }
  }
}
