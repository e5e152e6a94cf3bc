package dev.millrace.targets.iceberg.catalog;

import java.util.List;
import org.apache.iceberg.MetadataUpdate;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.CommitFailedException;

/**
 * Commits a transaction one snapshot at a time, for Unity, which takes no more in one request. Each
 * part must leave a right table. If a transaction adds rows and widens columns, its first part is a
 * complete commit, whose rows name the numbers that their columns lack in {@code _mismatches}.
 */
final class SplitCommit {
  private SplitCommit() {}

  static void commit(TableOperations table, TableMetadata base, TableMetadata next) {
    try {
      table.commit(base, next);
    } catch (CommitFailedException | BadRequestException e) {
      if (!String.valueOf(e.getMessage()).contains("multiple snapshots")) {
        throw e;
      }
      commitInParts(table, base, next.changes());
    }
  }

  private static void commitInParts(
      TableOperations table, TableMetadata first, List<MetadataUpdate> updates) {
    TableMetadata base = first;
    TableMetadata.Builder part = TableMetadata.buildFrom(base);
    Snapshot added = null;
    for (MetadataUpdate update : updates) {
      // A new schema belongs to the snapshot that fills its columns.
      if (added != null
          && (update instanceof MetadataUpdate.AddSchema
              || update instanceof MetadataUpdate.AddSnapshot)) {
        table.commit(base, part.build());
        base = table.current();
        if (base.currentSnapshot().snapshotId() != added.snapshotId()) {
          throw new CommitFailedException("another program has committed meanwhile");
        }
        part = TableMetadata.buildFrom(base);
        added = null;
      }
      update.applyTo(part);
      if (update instanceof MetadataUpdate.AddSnapshot it) {
        added = it.snapshot();
      }
    }
    table.commit(base, part.build());
  }
}
