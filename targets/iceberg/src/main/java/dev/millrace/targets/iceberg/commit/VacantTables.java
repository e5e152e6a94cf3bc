package dev.millrace.targets.iceberg.commit;

import dev.millrace.internal.log.Warning;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.catalog.TableErrors;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.table.CallingThread;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.RetiredColumns;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.iceberg.DeleteFiles;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.expressions.Expressions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Own tables without rows and without a collection. Drops leave them, and so do crashes. Millrace
 * uses them again. Thread-safe.
 */
public final class VacantTables {
  private static final Logger LOG = LoggerFactory.getLogger(VacantTables.class);

  private final Lake lake;

  /** The names handed out since the last commit. Their tables still look vacant. */
  private final Set<String> claimed = new HashSet<>();

  public VacantTables(Lake lake) {
    this.lake = lake;
  }

  public static boolean isVacant(Lake lake, String name, Table table) {
    return lake.isOwn(name, table)
        && TableLabel.COLLECTION.of(table).isEmpty()
        && Snapshots.files(table).isEmpty();
  }

  /**
   * Whether a table is vacant because it has lost its collection. Unlike other vacant tables, it
   * still has its columns and history; see {@link TableRemoval}.
   */
  public static boolean isDropped(Lake lake, String name, Table table) {
    return TableLabel.hasLostCollection(table) && isVacant(lake, name, table);
  }

  /** Returns the names of the dropped tables among these. */
  public static List<String> findDropped(Lake lake, Collection<String> names) {
    return names.stream().filter(name -> is(lake, name, it -> isDropped(lake, name, it))).toList();
  }

  /**
   * Returns a temporary name: that of a vacant table, so that these do not pile up, or a new one.
   */
  public synchronized String claimTemporary(String tableId, Predicate<String> isOccupied) {
    String name =
        lake.tableNames().stream()
            .filter(
                it -> IcebergNames.isTemporary(it) && !claimed.contains(it) && !isOccupied.test(it))
            .filter(it -> is(lake, it, table -> isVacant(lake, it, table)))
            .findFirst()
            .orElse(IcebergNames.temporary(tableId));
    claimed.add(name);
    return name;
  }

  /** False for a table that cannot be read, such as one of another team. */
  private static boolean is(Lake lake, String name, Predicate<Table> condition) {
    try {
      return lake.find(name).filter(condition).isPresent();
    } catch (RuntimeException e) {
      LOG.debug("cannot read table {}: {}", name, lake.failures().reason(e));
      return false;
    }
  }

  /** Makes a table vacant if it is another pipeline's. That pipeline notices the new id. */
  public void seize(String name) {
    lake.findOfOtherPipeline(name)
        .ifPresent(table -> {
          LOG.info(
              "pipeline {} takes over table {} from pipeline {}",
              lake.pipeline(),
              name,
              TableLabel.PIPELINE.of(table));
          vacate(lake, name, table);
        });
  }

  public synchronized void committed() {
    claimed.clear();
  }

  /**
   * Deletes all rows and changes the id, in one commit. It adds a snapshot even to an empty table,
   * so the retention counts from the drop.
   */
  static void markDropped(Lake lake, String name, Table table) {
    Transaction transaction = table.newTransaction();
    deleteAll(transaction.newDelete(), table);
    withoutCollection(transaction, lake, name).set(TableLabel.DROPPED.key(), "true").commit();
    transaction.commitTransaction();
  }

  private static void deleteAll(DeleteFiles delete, Table table) {
    CallingThread.runs(delete)
        .deleteFromRowFilter(Expressions.alwaysTrue())
        .validateWith(Snapshots.directlyAfter(Snapshots.currentId(table)))
        .commit();
  }

  /** Deletes all rows of a table, and their files too, as a drop would. */
  static void removeRows(Lake lake, String name, Table table) {
    if (!Snapshots.files(table).isEmpty()) {
      deleteAll(table.newDelete(), table);
    }
    try {
      if (table.currentSnapshot() != null) {
        Cleanup.forgetRemovedFiles(table);
        Cleanup.expireReplaced(table, Snapshots.currentTime(table), Duration.ZERO);
      }
    } catch (RuntimeException e) {
      if (TableErrors.concernsAllTables(e)) {
        throw e;
      }
      Warning.of(
              "MR-ICEBERG-MAINTENANCE",
              "the old files of the emptied table {table} remain in {}: {}",
              name,
              table.location(),
              lake.failures().reason(e))
          .log(VacantTables.class);
    }
  }

  /** Removes the rows and the columns of fields. The id changes last, so a crash repeats it. */
  static void vacate(Lake lake, String name, Table table) {
    removeRows(lake, name, table);
    RowFormat format = new RowFormat(table);
    Transaction transaction = table.newTransaction();
    new RetiredColumns(transaction)
        .retire(format.columns().stream().filter(format::exists).toList());
    withoutCollection(transaction, lake, name)
        .remove(TableLabel.COLUMNS.key())
        .remove(TableLabel.DROPPED.key())
        .commit();
    transaction.commitTransaction();
  }

  private static UpdateProperties withoutCollection(
      Transaction transaction, Lake lake, String name) {
    UpdateProperties labels =
        TableLabel.handOver(transaction.updateProperties(), transaction.table(), lake.pipeline())
            .set(TableLabel.NAME.key(), name);
    Stream.of(TableLabel.COLLECTION, TableLabel.UNFILLED, TableLabel.COMMIT, TableLabel.CHECKSUM)
        .forEach(it -> labels.remove(it.key()));
    return labels;
  }
}
