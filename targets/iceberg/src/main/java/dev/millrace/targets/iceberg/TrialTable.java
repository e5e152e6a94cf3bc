package dev.millrace.targets.iceberg;

import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.CatalogVendor;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.settings.TableLayout;
import dev.millrace.targets.iceberg.table.CallingThread;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.DeleteFiles;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.Retention;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.writer.columns.TableShape;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.types.Types;
import org.roaringbitmap.RoaringBitmap;

/** Tries what a pipeline asks of catalog and storage, on tables that it then drops. */
final class TrialTable {
  private final IcebergSettings settings;
  private final Lake lake;
  private final List<Finding> findings = new ArrayList<>();
  private final String id = IcebergNames.randomId();
  private final String name = IcebergNames.RESERVED_PREFIX + "check_" + id;
  private final String otherName = name + "_renamed";

  private TrialTable(IcebergSettings settings, Lake lake) {
    this.settings = settings;
    this.lake = lake;
  }

  /** Returns the problems of a collection's table, and of one like the pipeline's state table. */
  static List<Finding> run(IcebergSettings settings, Lake lake) {
    TrialTable rows = new TrialTable(settings, lake);
    rows.with(settings.lake().formatVersion(), rows::tryAsCollection);
    TrialTable state = new TrialTable(settings, lake);
    if (rows.findings.stream().noneMatch(it -> it.level() == Finding.Level.FAULT)) {
      state.with(2, state::tryAsState);
    }
    return Stream.concat(rows.findings.stream(), state.findings.stream()).toList();
  }

  private void with(int formatVersion, Consumer<Table> steps) {
    require(
        "create a table of format version " + formatVersion,
        () -> {
          Table table = lake.create(name, id, RowFormat.OWN_COLUMNS, formatVersion);
          steps.accept(table);
          prefer(
              TableException.CODE,
              "dropped collections will leave empty tables, because Millrace cannot drop tables",
              "Grant that, and drop the trial table whose name begins with " + name,
              this::drop);
        });
  }

  private void tryAsCollection(Table table) {
    boolean works =
        require("list the tables", lake::tableNames)
            && require(
                "add a column",
                () -> table.updateSchema().addColumn("trial", Types.LongType.get()).commit())
            && require(
                "write rows",
                () -> CallingThread.runs(table.newAppend()).appendFile(twoRows(table)).commit())
            && require(
                "delete a row with `format_version: %d`".formatted(settings.lake().formatVersion()),
                () -> deleteRow(table))
            && require("read its rows and properties", this::readAgain);
    if (!works) {
      return;
    }
    tryPartitions(table);
    if (settings.lake().maintenance()) {
      prefer(
          "MR-ICEBERG-MAINTENANCE",
          "unused files will stay, because Millrace cannot expire snapshots, or list and delete files",
          "Grant that, or set `sink.maintenance: false` if the catalog maintains its tables",
          () -> {
            Cleanup.expire(table, Snapshots.currentTime(table), Retention.NONE);
            Cleanup.removeOrphans(table, Instant.now());
          });
    }
    // Glue has no rename, so a pipeline asks for none.
    if (settings.catalog().vendor() != CatalogVendor.GLUE) {
      prefer(
          TableException.CODE,
          "Millrace will copy the rows of a renamed collection, because it cannot rename tables",
          "Grant that, if the catalog offers it",
          () -> lake.rename(name, otherName));
    }
  }

  private void tryAsState(Table table) {
    require(
        "replace the rows of a table",
        () ->
            CallingThread.runs(table.newOverwrite())
                .overwriteByRowFilter(Expressions.alwaysTrue())
                .addFile(twoRows(table))
                .commit());
  }

  private static DataFile twoRows(Table table) {
    DataWriter<Record> writer = ParquetFiles.newWriter(table, table.schema(), table.spec(), null);
    Record empty = GenericRecord.create(table.schema());
    writer.write(empty.copy(RowFormat.ID, "deleted"));
    writer.write(empty.copy(RowFormat.ID, "kept"));
    return ParquetFiles.finish(writer);
  }

  private void deleteRow(Table table) {
    List<DeleteFiles.Deleted> firstRows =
        Snapshots.files(table).values().stream()
            .map(it -> new DeleteFiles.Deleted(it.file(), RoaringBitmap.bitmapOf(0)))
            .toList();
    Transaction transaction = table.newTransaction();
    RowDelta delta = CallingThread.runs(transaction.newRowDelta());
    DeleteFiles.write(table, firstRows).forEach(delta::addDeletes);
    delta.commit();
    transaction.updateProperties().set(TableLabel.COMMIT.key(), id).commit();
    transaction.commitTransaction();
  }

  /** Reads the table through a new connection, so that no file comes from a cache. */
  private void readAgain() {
    try (Lake reader = new Lake(settings.catalog(), lake.pipeline())) {
      Table table = reader.find(name).orElseThrow(() -> TableException.missing(name));
      List<Object> ids = new ArrayList<>();
      for (FileScanTask task : Snapshots.files(table).values()) {
        ParquetFiles.readLive(
            table, task, table.schema(), row -> ids.add(row.getField(RowFormat.ID)));
      }
      if (!ids.equals(List.of("kept")) || !TableLabel.COMMIT.of(table).equals(id)) {
        throw new TableException(
            "the catalog has not stored the last commit to table %s. Use a catalog that keeps snapshots and table properties"
                .formatted(name));
      }
    }
  }

  private void tryPartitions(Table table) {
    settings.lake().layouts().values().stream()
        .flatMap(it -> it.partitionBy().stream())
        .map(TableLayout.Partition::transform)
        .distinct()
        .forEach(it ->
            require(
                "partition by %s, as `sink.layout` asks".formatted(it),
                () -> partition(table, it)));
  }

  private static void partition(Table table, String transform) {
    String column = transform.matches("year|month|day|hour") ? TableShape.CHANGED_AT : RowFormat.ID;
    UpdatePartitionSpec update = table.updateSpec();
    table.spec().fields().forEach(it -> update.removeField(it.name()));
    update.addField(Expressions.transform(column, Transforms.fromString(transform))).commit();
  }

  private void drop() {
    lake.drop(name, id);
    lake.drop(otherName, id);
  }

  /** Returns whether the step has succeeded. */
  private boolean require(String action, Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException e) {
      Failure failure = lake.failures().of(e).failure();
      findings.add(
          Finding.fault(failure.code(), "cannot %s: %s".formatted(action, failure.message())));
      return false;
    }
  }

  private void prefer(String code, String consequence, String remedy, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      findings.add(
          Finding.warning(
              code, "%s: %s. %s".formatted(consequence, lake.failures().reason(e), remedy)));
    }
  }
}
