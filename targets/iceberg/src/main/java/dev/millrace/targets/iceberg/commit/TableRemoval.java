package dev.millrace.targets.iceberg.commit;

import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import dev.millrace.targets.iceberg.table.Customization;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.stream.StreamSupport;
import org.apache.iceberg.Table;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a table that has lost its collection, in two steps. A catalog's drop deletes the history
 * too, so the first step only commits an empty table. That is a {@linkplain VacantTables#isDropped
 * dropped} table. The second step follows when the history has expired. Thread-safe.
 */
public final class TableRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(TableRemoval.class);

  private final LakeOptions options;
  private final Lake lake;
  private final Runnable requireWriter;

  /**
   * @param requireWriter throws if another writer has taken over the pipeline
   */
  public TableRemoval(LakeOptions options, Lake lake, Runnable requireWriter) {
    this.options = options;
    this.lake = lake;
    this.requireWriter = requireWriter;
  }

  /**
   * Empties a table, if it still has the rows of this id. It removes the table at once if readers
   * have never used it.
   */
  void begin(String name, String id) {
    Table table = lake.find(name, id).orElse(null);
    if (table == null) {
      return;
    }
    // A table of readers has a temporary name during a swap, so it can have tags even then.
    if (table.currentSnapshot() == null
        || (IcebergNames.isTemporary(name) && !Customization.hasTagOrBranch(table))) {
      remove(name, table);
      return;
    }
    requireWriter.run();
    VacantTables.markDropped(lake, name, table);
    LOG.info(
        "table {} is now empty, because its collection was dropped or renamed. Its Iceberg snapshots stay until they expire",
        name);
  }

  /** Removes a dropped table if it has no history left, and no other program has customized it. */
  public void completeIfExpired(String name, Table table) {
    boolean hasHistory = StreamSupport.stream(table.snapshots().spliterator(), false).count() > 1;
    if (!hasHistory && VacantTables.isDropped(lake, name, table) && !Customization.exists(table)) {
      LOG.info("removing the empty table {}, because its Iceberg snapshots have expired", name);
      remove(name, table);
    }
  }

  private void remove(String name, Table table) {
    String id = TableLabel.ID.of(table);
    requireWriter.run();
    if (options.eraseWithin().isPresent()) {
      // The settings limit how long deleted data may remain, so delete the files now. The catalog
      // may do so late or never, and Millrace cannot find them after the drop.
      VacantTables.removeRows(lake, name, table);
    }
    if (!new RefusableRequests(lake, requireWriter)
        .isAccepted(
            "drop table " + name, () -> lake.drop(name, id), () -> lake.find(name, id).isEmpty())) {
      VacantTables.vacate(
          lake, name, lake.findRecent(name, id).orElseThrow(() -> TableException.missing(name)));
      LOG.info("table {} stays without rows. Millrace uses it again if needed", name);
    }
  }
}
